/**
 * What clients may count on who read and write versions of keys: session guarantees (Terry et al., 1994) and bounded staleness,
 * judged by what they were answered.
 */
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { Kind } from "#world"
import { type At, calls, type Events, everything, merge } from "./events.ts"
import { always, type Unnamed, type Watch } from "./invariant.ts"

/** A number that orders the versions of a key, or several of which the first counts most: an epoch and a position. */
export type Position = number | readonly number[]

/** What an answer says of a key: which version was written, then which was read. */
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

/** A client never reads a key older than what it remembers of it. */
const sessionGuarantee = (description: string, accesses: Events<Access>, remembers: "wrote" | "read"): Unnamed =>
  always(description, ({ on, check }) => {
    const latest = new Map<string, VersionAt>()
    const asked = new Map<string, At>()
    on(everything(Kind.call), (_, at) => void asked.set(at.node, at))
    const learnt = remembers === "wrote" ? "writes" : "reads"
    on(accesses, (access, at) => {
      const place = `${at.node} ${access.key}`
      for (const what of ["wrote", "read"] as const) {
        const version = access[what]
        if (version === undefined) continue
        const known = latest.get(place)
        if (what === "read" && known !== undefined) {
          const before = `${at.node} ${learnt} ${access.key} at ${formatVersion(known.version)}`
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

export const readYourWrites = (accesses: Events<Access>): Unnamed =>
  sessionGuarantee("A client never reads a version of a key older than its own acknowledged write.", accesses, "wrote")

export const monotonicReads = (accesses: Events<Access>): Unnamed =>
  sessionGuarantee("A client never reads a version of a key older than one that it has already read.", accesses, "read")

/** What a client has read, and how long it had been out of date. */
export interface Staleness {
  readonly key: Access["key"]
  readonly read: Position
  /** For how long a newer version had been acknowledged when the client asked, in milliseconds; 0 where there was none. */
  readonly age: number
  readonly asked: At
  /** The first of those. */
  readonly missed: VersionAt | undefined
}

/** When each client last asked, and the writes of each key that were acknowledged. */
interface Acknowledged {
  readonly asked: Map<string, At>
  readonly writes: Map<Access["key"], readonly VersionAt[]>
}

/** Each read, and how long it had been out of date. */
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

/** A read shows every write that was acknowledged so many milliseconds before it began, or a later one. */
export const boundedStaleness = <R extends Rpc.Any>(
  group: RpcGroup.RpcGroup<R>,
  accesses: Events<Access>,
  limit: (watch: Watch) => number,
): Unnamed =>
  always(
    "A read returns every write that was acknowledged more than the staleness bound before it began, or a later write.",
    (watch) => {
      const most = limit(watch)
      watch.on(staleness(group, accesses), ({ key, read, age, asked, missed }, at) =>
        watch.check(age <= most, () => ({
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
