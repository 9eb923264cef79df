/**
 * The input of a run: plain data, and all there is to know. Same input, same trace.
 */
import * as Schema from "effect/Schema"
import { getCurrentVersion } from "effect/Version"
import { strategies } from "#sim"
import { Fault, Id, Micros } from "#world"

/** The format this version reads and writes. */
export const inputFormat = 1

/** No run lasts longer than a day, in microseconds. */
export const latest = 24 * 60 * 60 * 1_000_000

/** The release of Node that plays. */
export const nodeRelease = Number.parseInt(process.versions.node, 10)

export const Operation = Schema.Struct({
  /** Names its dice, and survives shrinking. */
  id: Id,
  /** The client's id. */
  client: Schema.String,
  /** The earliest instant, in microseconds: a client is sequential and may still be waiting. */
  at: Micros,
  /** In the words of the client's system. */
  call: Schema.Json,
})
export type Operation = typeof Operation.Type

export const Input = Schema.Struct({
  format: Schema.Literal(inputFormat),
  scenario: Schema.String,
  /** Names every die; an unsigned 32-bit number that is never shrunk. */
  seed: Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 0xffff_ffff })),
  /** Only what differs from the scenario's design; `part.choice` where there are several parts. */
  design: Schema.Record(Schema.String, Schema.String),
  /** Only what differs from the scenario's size; `part.parameter` where there are several parts. */
  size: Schema.Record(Schema.String, Schema.Int),
  strategy: Schema.Literals(strategies),
  operations: Schema.Array(Operation),
  faults: Schema.Array(Fault),
  /** When faults have stopped, in microseconds. */
  calmAt: Micros,
  /** The nodes that are healed then; the others stay away for good. */
  core: Schema.Array(Schema.String),
  /** When the run ends at the latest, in microseconds. */
  until: Micros,
  /** The release of Node in whose order programs went on that had waited for promises; absent where none had. It changes nothing of the run. */
  node: Schema.optionalKey(Schema.Int),
})
export type Input = typeof Input.Type

/** The versions that a run depends on: the same input may give another trace under other versions. */

export interface Versions {
  readonly snowglobe: string
  readonly effect: string
}

/** The versions in this process. A saved page has no package.json to read, so Snowglobe's is repeated here, and a test compares them. */
export const versions: Versions = { snowglobe: "0.1.0", effect: getCurrentVersion() }

/** Such as "recorded with Effect 4.1.2, replayed with Effect 4.2.1"; undefined if the versions are the same or were not recorded. */
export const describeVersionChange = (recorded: Versions | undefined): string | undefined => {
  if (recorded === undefined) return undefined
  const names = { snowglobe: "Snowglobe", effect: "Effect" }
  const changed = (["snowglobe", "effect"] as const).filter((key) => recorded[key] !== versions[key])
  const list = (of: Versions) => changed.map((key) => `${names[key]} ${of[key]}`).join(" and ")
  return changed.length === 0 ? undefined : `recorded with ${list(recorded)}, replayed with ${list(versions)}`
}
