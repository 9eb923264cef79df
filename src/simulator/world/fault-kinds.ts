/**
 * The fault model: the kinds of faults, their schema, and the syntax of their targets.
 *
 * A fault is plain data, whether it comes from a script, a random run or a key press. It describes an interval, so removing it
 * removes both its start and its end. Without `for` it lasts until the recovery phase, and `instant` kinds have no duration.
 * `faultKinds` is the only list of the kinds, their targets and their units.
 */
import * as Schema from "effect/Schema"

export type FaultFamily = "network" | "node" | "disk" | "clock" | "region"

/** The classes of faults. An invariant may assume a bound on each, and a design declares which ones it tolerates. */
type FaultClass = "absence" | "amnesia" | "damage" | "time"

/**
 * The type of a fault's target: a directed link `a->b` (`*` for any end), a node, a set of nodes `a+b` (`*` for all), two groups
 * `a+b|c`, one message `a->b#key`, or a region.
 */
export type TargetKind = "link" | "node" | "nodes" | "groups" | "message" | "region"

/** The unit of a fault's integer value: microseconds, thousandths, a factor, or parts per million. */
export type FaultUnit = "none" | "micros" | "signed micros" | "permille" | "factor" | "ppm"

interface Shape {
  readonly family: FaultFamily
  readonly class: FaultClass
  readonly targetKind: TargetKind
  readonly unit: FaultUnit
  /** Named variants, the default first. */
  readonly modes: readonly string[]
  /** Whether the fault happens at one point in time, and so has no duration. */
  readonly instant: boolean
  /** Whether the value may be omitted. */
  readonly optional: boolean
  readonly description: string
}

const shape = (
  family: FaultFamily,
  faultClass: FaultClass,
  targetKind: TargetKind,
  description: string,
  more: {
    readonly unit?: FaultUnit
    readonly modes?: readonly string[]
    readonly instant?: boolean
    readonly optional?: boolean
  } = {},
): Shape => ({
  family,
  class: faultClass,
  targetKind,
  description,
  unit: more.unit ?? "none",
  modes: more.modes ?? [],
  instant: more.instant ?? false,
  optional: more.optional ?? false,
})

/** For faults that follow a schedule. The optional value is the schedule's length, which defaults to the fault's duration. */
const planned = { unit: "micros", optional: true } as const

const powerLoss = ["lost", "torn", "scattered", "kept"]

/** Every kind of fault. */
export const faultKinds = {
  latency: shape("network", "absence", "link", "messages are delayed", {
    unit: "micros",
    modes: ["constant", "uniform", "exponential", "tailed", "pair"],
  }),
  loss: shape("network", "absence", "link", "messages are lost", { unit: "permille" }),
  duplicate: shape("network", "absence", "link", "messages arrive twice", { unit: "permille" }),
  reorder: shape("network", "absence", "link", "messages arrive out of order", { unit: "permille" }),
  corrupt: shape("network", "absence", "link", "messages fail their checksum", { unit: "permille" }),
  cut: shape("network", "absence", "link", "the link is down in one direction"),
  partition: shape("network", "absence", "groups", "two groups cannot reach each other"),
  isolate: shape("network", "absence", "node", "all its network links are down"),
  clog: shape("network", "absence", "link", "messages queue until the stall ends"),
  swizzle: shape("network", "absence", "nodes", "links stall and resume in random order", planned),
  reset: shape("network", "absence", "link", "TCP connections end while both processes live", {
    modes: ["both", "one-sided"],
    instant: true,
  }),
  drop: shape("network", "absence", "message", "one message is lost", { instant: true }),
  late: shape("network", "absence", "message", "one message is delayed", { unit: "micros", instant: true }),
  twice: shape("network", "absence", "message", "one message arrives twice", { instant: true }),
  crash: shape("node", "amnesia", "node", "power fails, unsynced data is lost", { modes: powerLoss }),
  bounce: shape("node", "amnesia", "node", "the node crashes and restarts at once", {
    modes: powerLoss,
    instant: true,
  }),
  kill: shape("node", "amnesia", "node", "only the process dies, files are kept", { modes: ["reset", "close"] }),
  pause: shape("node", "absence", "node", "the process freezes, like a GC pause"),
  stop: shape("node", "absence", "node", "the node stops cleanly, then restarts"),
  upgrade: shape("node", "absence", "nodes", "nodes restart one at a time", planned),
  "slow-cpu": shape("node", "absence", "node", "the CPU runs slower", { unit: "factor" }),
  evict: shape("node", "absence", "node", "a Redis server evicts keys", { modes: ["one", "all"], instant: true }),
  promote: shape("node", "amnesia", "node", "a Postgres replica replaces its primary", { instant: true }),
  wipe: shape("node", "damage", "node", "the node crashes and loses its disk"),
  lie: shape("disk", "damage", "node", "fsync succeeds but persists nothing"),
  rot: shape("disk", "damage", "node", "a bit on disk flips", { instant: true }),
  misdirect: shape("disk", "damage", "node", "a write lands at the wrong offset"),
  full: shape("disk", "absence", "node", "the disk has no space left"),
  slow: shape("disk", "absence", "node", "disk I/O takes longer", { unit: "factor" }),
  stall: shape("disk", "absence", "node", "disk I/O hangs until the stall ends"),
  skew: shape("clock", "time", "node", "the wall clock is ahead or behind", { unit: "signed micros" }),
  drift: shape("clock", "time", "node", "the clock runs fast or slow", { unit: "ppm" }),
  jump: shape("clock", "time", "node", "the wall clock jumps", { unit: "signed micros", instant: true }),
  power: shape("region", "amnesia", "region", "all nodes in the region crash", { modes: powerLoss }),
  sever: shape("region", "absence", "region", "the region cannot reach the others"),
  degrade: shape("region", "absence", "region", "cross-region messages are delayed", { unit: "micros" }),
} as const satisfies Record<string, Shape>

/** The name of a kind of fault, such as `crash` or `partition`. The guide's page on faults lists them all. */
export type FaultKind = keyof typeof faultKinds

export const faultShape = (kind: FaultKind): Shape => faultKinds[kind]

const kindsOf = (family: FaultFamily, ...more: readonly FaultKind[]): readonly FaultKind[] => [
  ...(Object.keys(faultKinds) as FaultKind[]).filter((kind) => faultShape(kind).family === family),
  ...more,
]

/** The names for several kinds, which a search can include or exclude together. They overlap. */
export const faultGroups = {
  network: kindsOf("network", "sever", "degrade"),
  node: kindsOf("node", "power"),
  disk: kindsOf("disk", "wipe"),
  clock: kindsOf("clock"),
  region: kindsOf("region"),
  "power-loss": ["crash", "bounce", "wipe", "power"],
  deploy: ["stop", "upgrade"],
} as const satisfies Record<string, readonly FaultKind[]>

/** A group of kinds of fault: `network`, `node`, `disk`, `clock`, `region`, `power-loss` or `deploy`. */
export type FaultGroup = keyof typeof faultGroups

/** Whether a kind targets one message, by a key from a trace. Such a fault can only be chosen during or after a run. */
export const targetsOneMessage = (kind: FaultKind): boolean => faultShape(kind).targetKind === "message"

/** A time since the start of the run, or a duration, in whole microseconds. */
export const Micros = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))

/** The id of a fault or an operation. Its characters are restricted, because reports print it and it may come from an untrusted token. */
export const Id = Schema.String.check(
  Schema.isPattern(/^[\p{L}\p{M}\p{N}_.:/-]+$/u, { expected: "an id of letters, digits and _ . : / -" }),
)

/** Converts non-empty text to an `Id` by replacing each invalid character with `_`. */
export const toId = (text: string): string => text.replace(/[^\p{L}\p{M}\p{N}_.:/-]/gu, "_")

/** One fault of an input, as plain data. */
export const Fault = Schema.Struct({
  /** The id seeds the fault's random draws. Shrinking preserves it. */
  id: Id,
  kind: Schema.Literals(Object.keys(faultKinds) as FaultKind[]),
  /** The target, such as a node `n1`, a link `n1->n2` or two groups `n1|n2+n3`, depending on the kind. */
  target: Schema.String,
  /** When it begins, in microseconds. */
  at: Micros,
  /** The duration in microseconds. The recovery phase ends every fault, and a fault without a duration lasts until then. */
  for: Schema.optionalKey(Micros),
  /** The magnitude of the fault, in the unit of its kind. */
  value: Schema.optionalKey(Schema.Int),
  /** One of the kind's modes. The default is the first. */
  mode: Schema.optionalKey(Schema.String),
})
export type Fault = typeof Fault.Type

/** The time at which a fault ends, in microseconds. `calmAt` is the start of the recovery phase. */
export const endOf = (fault: Fault, calmAt: number): number =>
  faultShape(fault.kind).instant ? fault.at : fault.for === undefined ? calmAt : fault.at + fault.for

/** How long a `late` fault delays its message, in microseconds; 0 for other kinds. It has no duration, but has an effect for that long. */
export const messageDelayOf = ({ kind, value = 0 }: Fault): number => (kind === "late" ? value : 0)

/**
 * The latest time that a fault's own numbers ask for, in microseconds: its start plus its duration, its schedule or its delay. A recovery
 * phase that begins earlier cuts the fault short.
 */
export const explicitEndOf = (fault: Fault): number =>
  fault.at + (fault.for ?? (faultShape(fault.kind).optional ? (fault.value ?? 0) : messageDelayOf(fault)))

/** Whether a recovery phase that begins at `calmAt` microseconds prevents a fault, or ends it early. */
export const isCutShort = (fault: Fault, calmAt: number): boolean => fault.at >= calmAt || explicitEndOf(fault) > calmAt

/**
 * The planned duration of a `swizzle` or `upgrade` fault, over which its steps are spread, in microseconds. Ending the fault early does
 * not change it.
 */
export const plannedLength = (fault: Fault, calmAt: number): number => fault.value ?? endOf(fault, calmAt) - fault.at

/** The ends of a link target, `a->b`; an end may be `*`. */
export const linkEnds = (target: string): readonly [from: string, to: string] | undefined => {
  const [from, to, ...rest] = target.split("->")
  return from && to && rest.length === 0 ? [from, to] : undefined
}

/** Parses a message target, `a->b#key`. */
export const parseMessageTarget = (
  target: string,
): { readonly from: string; readonly to: string; readonly key: string } | undefined => {
  const [link, key, ...rest] = target.split("#")
  const ends = link === undefined ? undefined : linkEnds(link)
  return ends && key && rest.length === 0 ? { from: ends[0], to: ends[1], key } : undefined
}

/** The two groups of a target, `a+b|c+d`. */
export const groupsOf = (target: string): readonly [readonly string[], readonly string[]] | undefined => {
  const [left, right, ...rest] = target.split("|")
  return left && right && rest.length === 0 ? [left.split("+"), right.split("+")] : undefined
}

/** The nodes of a set target, `a+b`; `*` is every node that is not a client. */
export const nodesOf = (target: string, all: readonly string[]): readonly string[] =>
  target === "*" ? all : target.split("+")

/** The slowdown of a disk or a CPU. The worst active fault counts, because multiplying factors could make one sync take a minute. */
export class Slowdown {
  factor = 1
  readonly #active: number[] = []

  /** Applies a slowdown factor until the returned function is called. */
  add(factor: number): () => void {
    this.#active.push(factor)
    this.#update()
    return () => {
      this.#active.splice(this.#active.indexOf(factor), 1)
      this.#update()
    }
  }

  #update(): void {
    this.factor = Math.max(1, ...this.#active)
  }
}
