/** Stand-ins for tests of single classes of the sharded store: a configuration, and a log that commits at once. */
import * as Effect from "effect/Effect"
import { ring } from "#systems/ring"
import { allShards, coordinators, type Parameters } from "../../../src/systems/ring/algorithm/config.ts"
import { type Cluster, connect, type Host } from "../../../src/systems/ring/algorithm/host.ts"
import type { RingDesign } from "../../../src/systems/ring/designs/choices.ts"
import type { ExampleCluster } from "../../../src/systems/ring/nodes.ts"

const defaultsOf = (all: Readonly<Record<string, { readonly default: unknown }>>) =>
  Object.fromEntries(Object.entries(all).map(([name, { default: value }]) => [name, value]))

export const defaultDesign = defaultsOf(ring.designs) as RingDesign
export const defaultParameters = defaultsOf(ring.parameters) as Parameters

/** A cluster of 3 shards and 2 spare ones, unless `overrides` changes that. */
export const clusterOf = (overrides: Partial<Parameters> = {}): ExampleCluster => {
  const parameters = { ...defaultParameters, ...overrides }
  return { parameters, placement: "ring", ...connect({ shard: allShards(parameters), coordinator: coordinators }) }
}

/** A shard or coordinator on a log in memory. Like the real log, it applies a request once, and again after a restart. */
export class FakeNode<Command, State extends { apply(command: Command, request: string): void }> {
  readonly #entries = new Map<string, Command>()
  readonly #create: () => State
  state: State

  constructor(name: string, cluster: Cluster, create: (host: Host<Command>) => State, onFact = (_fact: object) => {}) {
    const write = (request: string, command: Command) =>
      Effect.sync(() => {
        if (!this.#entries.has(request)) {
          this.#entries.set(request, command)
          this.state.apply(command, request)
        }
        return { epoch: 1, lsn: this.#entries.size }
      })
    const log = { write, isPrimary: () => true, confirmed: Effect.succeed(true) }
    this.#create = () => create({ name, cluster, log, record: (_, fields) => onFact(fields) })
    this.state = this.#create()
  }

  restart(): void {
    this.state = this.#create()
    for (const [request, command] of this.#entries) this.state.apply(command, request)
  }
}
