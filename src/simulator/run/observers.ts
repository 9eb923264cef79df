/** Passes each trace entry to the consumers in its node's system: the checkers, the metrics, and the references of calls. */
import type { Entry } from "#simulator/kernel"
import type { CallResolver, Metric, MetricsCollector } from "#simulator/kit"
import type { World } from "#simulator/world"
import type { Checkers, Subscriptions } from "./checkers.ts"
import type { ResolvedPart } from "./resolve.ts"
import type { NodeInfo } from "./result.ts"

interface PartObservers {
  readonly subscriptions: Subscriptions
  readonly resolver: CallResolver<unknown> | undefined
  readonly meter: MetricsCollector | undefined
  readonly unrecorded: ReturnType<NonNullable<ResolvedPart["system"]["collectUnrecorded"]>> | undefined
}

interface ObservedRun {
  readonly world: World
  readonly parts: readonly ResolvedPart[]
  readonly nodes: readonly NodeInfo[]
  readonly core: readonly string[]
  readonly hasMetrics: boolean
}

export class Observers {
  readonly resolvers = new Map<ResolvedPart, CallResolver<unknown>>()
  readonly #checkers: Checkers
  readonly #byPart = new Map<string, PartObservers>()
  /** The observers of each node, by node index. */
  readonly #byNode: readonly (PartObservers | undefined)[]

  constructor(checkers: Checkers, { world, parts, nodes, core, hasMetrics }: ObservedRun) {
    this.#checkers = checkers
    const name = (node: number) => world.nodes[node]?.id ?? "no node"
    for (const part of parts) {
      const { system, parameters } = part
      const subscriptions = checkers.add(part, {
        name,
        nodes: nodes.filter((node) => node.part === part.as),
        core: core.filter((id) => part.nodes.some((node) => node.id === id)),
        parameters,
        design: part.design,
        longestSync: part.topology.sync[1],
        now: () => world.simulation.now,
        operation: () => world.transport.operation,
      })
      const meter = hasMetrics ? system.collectMetrics({ name, parameters }) : undefined
      const resolver = system.resolver?.(name)
      if (resolver !== undefined) this.resolvers.set(part, resolver)
      this.#byPart.set(part.as, { subscriptions, meter, resolver, unrecorded: system.collectUnrecorded?.() })
    }
    this.#byNode = nodes.map(({ part }) => this.#byPart.get(part))
  }

  /** An entry that belongs to no node goes to every system. */
  see(entry: Entry): void {
    if (entry.node < 0) {
      for (const observers of this.#byPart.values()) this.#show(entry, observers)
      return
    }
    const observers = this.#byNode[entry.node]
    if (observers !== undefined) this.#show(entry, observers)
  }

  #show(entry: Entry, observers: PartObservers): void {
    observers.meter?.see(entry)
    observers.resolver?.see(entry)
    observers.unrecorded?.see(entry)
    this.#checkers.see(entry, observers.subscriptions)
  }

  get metrics(): readonly Metric[] {
    return [...this.#byPart].flatMap(([as, { meter }]) =>
      (meter?.metrics() ?? []).map((metric) => ({
        ...metric,
        name: as === "" ? metric.name : `${as}: ${metric.name}`,
      })),
    )
  }

  get unrecordedFacts(): readonly string[] {
    return [...this.#byPart.values()].flatMap(({ unrecorded }) => unrecorded?.names() ?? [])
  }
}
