/** Session guarantees (Terry et al., 1994) and bounded staleness, checked on the responses that clients receive. */
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { Kind } from "#world"
import { type At, calls, type Events, everything, merge } from "./events.ts"
import { always, type InvariantSpec, type Watch } from "./invariant.ts"

/** The version of a key: a number, or a tuple that is compared lexicographically, such as `[epoch, lsn]`. */
export type Position = number | readonly number[]

/** The versions of a key that one operation wrote and read. If it did both, the write counts as first. */
export interface Access {
  readonly key: string | number
  readonly wrote?: Position | undefined
  readonly read?: Position | undefined
}

interface VersionAt {
  readonly version: Position
  readonly at: At
}

const isOlder = (a: Position, b: Position): boolean => {
  if (typeof a === "number" && typeof b === "number") return a < b
  const [left, right] = [[a].flat(), [b].flat()] as [number[], number[]]
  const at = left.findIndex((part, nth) => part !== right[nth])
  return at >= 0 && (left[at] as number) < (right[at] as number)
}

const formatVersion = (version: Position): string => [version].flat().join("/")

/**
 * Checks that a client never reads a version older than the newest one that it wrote or read, as `remembers` selects.
 */
const sessionGuarantee = (description: string, accesses: Events<Access>, remembers: "wrote" | "read"): InvariantSpec =>
  always(description, ({ on, check }) => {
    const latest = new Map<string, VersionAt>()
    const asked = new Map<string, At>()
    on(everything(Kind.call), (_, at) => void asked.set(at.node, at))
    const verb = remembers === "wrote" ? "writes" : "reads"
    on(accesses, (access, at) => {
      const place = `${at.node} ${access.key}`
      for (const what of ["wrote", "read"] as const) {
        const version = access[what]
        if (version === undefined) continue
        const known = latest.get(place)
        if (what === "read" && known !== undefined) {
          const before = `${at.node} ${verb} ${access.key} at ${formatVersion(known.version)}`
          check(!isOlder(version, known.version), () => ({
            because: `${before}, and then reads ${formatVersion(version)}`,
            steps: [
              [known.at, before],
              [asked.get(at.node), `${at.node} sends another request`],
              [at, `${at.node} reads ${formatVersion(version)}`],
            ],
          }))
        }
        if (what === remembers && (known === undefined || isOlder(known.version, version)))
          latest.set(place, { version, at })
      }
    })
  })

/** Read-your-writes: a client never reads a version of a key older than its own acknowledged write. */
export const readYourWrites = (accesses: Events<Access>): InvariantSpec =>
  sessionGuarantee("A client never reads a version of a key older than its own acknowledged write.", accesses, "wrote")

/** Monotonic reads: a client never reads a version of a key older than one that it has already read. */
export const monotonicReads = (accesses: Events<Access>): InvariantSpec =>
  sessionGuarantee("A client never reads a version of a key older than one that it has already read.", accesses, "read")

/** A read and its staleness. */
export interface Staleness {
  readonly key: Access["key"]
  readonly read: Position
  /**
   * How long before the read began a newer version was acknowledged, in milliseconds. It is 0 if the read was fresh.
   */
  readonly age: number
  readonly asked: At
  /** The earliest acknowledged write that the read missed. */
  readonly missed: VersionAt | undefined
}

/** The latest call of each client, and the acknowledged writes of each key. */
interface Acknowledged {
  readonly asked: Map<string, At>
  readonly writes: Map<Access["key"], readonly VersionAt[]>
}

/** Emits each read with its staleness (`age`), in milliseconds. */
export const staleness = <R extends Rpc.Any>(
  group: RpcGroup.RpcGroup<R>,
  accesses: Events<Access>,
): Events<Staleness> =>
  merge(
    calls(group).map(() => null),
    accesses,
  ).mapAccum<Acknowledged, Staleness>(
    () => ({ asked: new Map(), writes: new Map() }),
    (known, access, at) => {
      if (access === null) {
        known.asked.set(at.node, at)
        return [known, []]
      }
      const { key, read, wrote } = access
      const writes = known.writes.get(key) ?? []
      if (wrote !== undefined) known.writes.set(key, [...writes, { version: wrote, at }])
      if (read === undefined) return [known, []]
      const asked = known.asked.get(at.node) ?? at
      const missed = writes.find((write) => write.at.time < asked.time && isOlder(read, write.version))
      return [known, [{ key, read, asked, missed, age: missed === undefined ? 0 : asked.time - missed.at.time }]]
    },
  )

/**
 * Bounded staleness: a read reflects every write that was acknowledged more than `limit` milliseconds before it began.
 */
export const boundedStaleness = <R extends Rpc.Any>(
  group: RpcGroup.RpcGroup<R>,
  accesses: Events<Access>,
  limit: (watch: Watch) => number,
): InvariantSpec =>
  always(
    "A read returns every write that was acknowledged more than the staleness bound before it began, or a later write.",
    (watch) => {
      const max = limit(watch)
      watch.on(staleness(group, accesses), ({ key, read, age, asked, missed }, at) =>
        watch.check(age <= max, () => ({
          because: `${key} was written ${Math.round(age)} ms before ${at.node} requested it, but the read returns version ${formatVersion(read)}`,
          steps: [
            [
              missed?.at,
              `${missed?.at.node} receives the acknowledgement for version ${formatVersion(missed?.version ?? 0)} of ${key}`,
            ],
            [asked, `${at.node} requests ${key}`],
            [at, `${at.node} reads version ${formatVersion(read)}`],
          ],
        })),
      )
    },
  )
