/** A cluster for the golden scripts. Its disks are in memory, and only commands move its messages and its clock. */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { CallTimeout, Network } from "#simulator/world"
import type { Host } from "../../../src/systems/dynamo/algorithm/host.ts"
import { type Hint, NodeRpcs } from "../../../src/systems/dynamo/algorithm/messages.ts"
import type { Row, VersionVector } from "../../../src/systems/dynamo/algorithm/versions.ts"
import type { Context } from "../../../src/systems/dynamo/designs/choices.ts"
import { type DynamoNode, handlersOf, startNode } from "../../../src/systems/dynamo/nodes.ts"

interface Disk {
  readonly rows: Map<string, Row | null>
  readonly hints: Map<string, Hint>
  horizon: VersionVector
}

export interface Message {
  readonly from: string
  readonly to: string
  readonly request: { readonly _tag: string; readonly payload: unknown }
}

type Work<A> = Effect.Effect<A, unknown, Network>

const fileOf = <A>(rows: Map<string, A>) => ({
  entries: () => rows.entries(),
  set: (key: string, row: A) => Effect.sync(() => void rows.set(key, row)),
  update: (key: string, change: (row: A | undefined) => A) =>
    Effect.sync(() => rows.set(key, change(rows.get(key))).get(key) as A),
})

/** The nodes call each other through `Host.peer`, so they never use the service. */
const fork = (work: Work<unknown>): void =>
  void Effect.runFork(Effect.provideService(work, Network, {} as Network["Service"]))

export class Cluster {
  readonly ids: readonly string[]
  readonly #parameters: Context["parameters"]
  readonly #design: Context["design"]
  readonly #nodes = new Map<string, { readonly node: DynamoNode; readonly disk: Disk }>()
  readonly #inFlight: (() => void)[] = []
  /** In milliseconds. */
  now = 0
  /** The links that lose requests, and those that hold them back, as `from to`. */
  readonly cut = new Set<string>()
  readonly slow = new Set<string>()
  readonly delayed: Message[] = []
  /** Receives each request with its response, or with undefined if it is lost. */
  onExchange = (_message: Message, _response: unknown): void => {}

  constructor(parameters: Context["parameters"], design: Context["design"]) {
    this.#parameters = parameters
    this.#design = design
    this.ids = Array.from({ length: parameters.nodes }, (_, nth) => `n${nth + 1}`)
    for (const id of this.ids) this.start(id, { rows: new Map(), hints: new Map(), horizon: {} })
  }

  get(id: string) {
    const found = this.#nodes.get(id)
    if (found === undefined) throw new Error(`There is no node ${id}.`)
    return found
  }

  start(id: string, disk: Disk): void {
    const requestsTo = (to: string) =>
      [...NodeRpcs.requests.keys()].map((_tag) => [
        _tag,
        (payload: unknown) => this.#call({ from: id, to, request: { _tag, payload } }),
      ])
    const host: Host = {
      id,
      nodes: this.ids,
      parameters: this.#parameters,
      clock: {
        currentTimeMillisUnsafe: () => this.now,
        monotonicTimeNanosUnsafe: () => BigInt(this.now) * 1_000_000n,
      } as Clock.Clock,
      rows: fileOf(disk.rows),
      hints: fileOf(disk.hints),
      horizon: {
        get value() {
          return disk.horizon
        },
        set: (horizon) => Effect.sync(() => void Object.assign(disk, { horizon })),
      },
      synced: new Map(),
      peer: (to) => Object.fromEntries(requestsTo(to)),
      record: () => {},
    }
    this.#nodes.set(id, { node: startNode(this.#design, host, this.#parameters.archived), disk })
  }

  /** Runs some work and all messages that it causes. The result is undefined if the work fails. */
  run<A>(work: Work<A>): { readonly value: A } | undefined {
    const results: { readonly value: A }[] = []
    fork(Effect.map(work, (value) => results.push({ value })))
    for (let next = this.#inFlight.shift(); next !== undefined; next = this.#inFlight.shift()) next()
    return results[0]
  }

  handle(message: Message): Work<unknown> {
    const { from, to, request } = message
    const handlers = handlersOf(this.get(to).node) as unknown as Record<string, (...args: unknown[]) => Work<unknown>>
    return handlers[request._tag]?.(request.payload, { from, id: "" }) ?? Effect.die(`no handler for ${request._tag}`)
  }

  /** A request that is lost or held back times out at once. */
  #call(message: Message): Effect.Effect<unknown, CallTimeout> {
    return Effect.callback((resume) => {
      const link = `${message.from} ${message.to}`
      const end = (response: unknown) => {
        this.onExchange(message, response)
        resume(
          response === undefined
            ? Effect.fail(new CallTimeout({ to: message.to, millis: 0 }))
            : Effect.succeed(response),
        )
      }
      this.#inFlight.push(() => {
        if (this.slow.has(link)) this.delayed.push(message)
        if (this.slow.has(link) || this.cut.has(link)) return end(undefined)
        fork(
          Effect.match(this.handle(message), {
            onSuccess: (response) => end(response ?? "ok"),
            onFailure: () => end(undefined),
          }),
        )
      })
    })
  }
}
