/** The facts that brokers record, and a model of their logs that invariants and cards build from the trace. */
import * as Schema from "effect/Schema"
import { facts, merge, sentRequests, starts, stored } from "#simulator/kit"
import { ControllerApi, type LogWrite, LogWrites } from "./messages.ts"

const partition = Schema.Int
const offset = Schema.Int

/** A replica has learned of a new leader epoch. Its log ends at `end`. */
export const EpochBegan = Schema.TaggedStruct("EpochBegan", {
  partition,
  epoch: Schema.Int,
  leader: Schema.NullOr(Schema.String),
  end: offset,
})
/** A replica's high watermark has changed. */
export const HighWatermark = Schema.TaggedStruct("HighWatermark", { partition, offset })
/** The partitions were reassigned among these consumers. */
export const Rebalanced = Schema.TaggedStruct("Rebalanced", {
  generation: Schema.Int,
  readers: Schema.Array(Schema.String),
})
/** The group has processed all entries of a partition before `offset`. */
export const Committed = Schema.TaggedStruct("Committed", { partition, offset })

/** A broker begins to lead a partition. */
export const elections = facts(EpochBegan).filter(({ leader }, { node }) => leader === node)

/** Every write to a broker's log. They are all emitted again when the broker recovers them. */
export const logWrites = stored(LogWrites).map(({ value }) => value)

/** The events that `ObservedLogs` needs. A broker registers after its recovery, even if that has found nothing. */
export const logChanges = merge(
  starts.map(() => "start" as const),
  sentRequests(ControllerApi, "register").map(() => "register" as const),
  logWrites,
)

/** The ids of the entries on each broker's disk. A disk keeps its entries during a restart, until the recovery shows what is left. */
export class ObservedLogs {
  readonly #logs = new Map<string, Map<number, string[]>>()
  readonly #recovering = new Set<string>()

  update(node: string, change: "start" | "register" | LogWrite): void {
    if (change === "start") return void this.#recovering.add(node)
    if (this.#recovering.delete(node)) this.#logs.delete(node)
    if (change === "register") return
    const logs = this.#logs.get(node) ?? new Map<number, string[]>()
    const log = logs.get(change.partition) ?? []
    log.splice(change.offset, log.length, ...change.entries.map(({ id }) => id))
    this.#logs.set(node, logs.set(change.partition, log))
  }

  of(node: string, partition: number): readonly string[] {
    return this.#logs.get(node)?.get(partition) ?? []
  }

  /** The brokers that have an entry at this position. */
  holders(id: string, partition: number, offset: number): readonly string[] {
    return [...this.#logs.keys()].filter((node) => this.of(node, partition)[offset] === id).sort()
  }
}
