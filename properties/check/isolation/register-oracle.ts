/**
 * Generates small histories of register transactions, and decides them by trying every version order against Adya's
 * definitions. It shares no code with the checker.
 */
import * as fc from "fast-check"
import type { RegisterTransactionHistory } from "#check"

/** A transaction. A version is identified by its writer's index, and the initial version is null. */
export interface Toy {
  readonly session: number
  readonly called: number
  returned: number
  readonly reads: Map<string, number | null>
  readonly writes: Set<string>
}

export type ToyLevel = "read-committed" | "snapshot-isolation" | "serializable"
export type Time = "" | "strong-session-" | "strong-"

const keys = ["x", "y"]

/** Each transaction reads from a snapshot or from the latest commit, and commits without conflict detection. */
export const toys: fc.Arbitrary<readonly Toy[]> = fc
  .array(fc.nat(59), { minLength: 60, maxLength: 60 })
  .map((numbers) => {
    let thrown = 0
    const random = (below: number): number => (numbers[thrown++ % numbers.length] as number) % below
    const size = 3 + random(3)
    const isSnapshot = random(2) === 0
    const committed = new Map<string, number>()
    const old = new Map<string, number>()
    const open: { toy: Toy; from: ReadonlyMap<string, number> }[] = []
    const all: Toy[] = []
    let begun = 0
    for (let now = 0; all.length < size && now < 200; now++) {
      if (begun < size && (open.length === 0 || (open.length < 3 && random(2) === 0))) {
        const free = [0, 1, 2].filter((session) => open.every(({ toy }) => toy.session !== session))
        const toy = {
          session: free[random(free.length)] ?? 0,
          called: now,
          returned: 0,
          reads: new Map(),
          writes: new Set<string>(),
        }
        open.push({ toy, from: new Map(random(6) === 0 ? old : committed) })
        begun++
        continue
      }
      const { toy, from } = open[random(open.length)] as (typeof open)[number]
      const { reads, writes } = toy
      if (reads.size + writes.size === 0 || random(3) > 0) {
        const key = keys[random(2)] as string
        if (random(2) === 0) writes.add(key)
        else if (!writes.has(key) && !reads.has(key)) reads.set(key, (isSnapshot ? from : committed).get(key) ?? null)
        continue
      }
      toy.returned = now
      const by = all.push(toy) - 1
      for (const [key, version] of committed) old.set(key, version)
      for (const key of writes) committed.set(key, by)
      open.splice(
        open.findIndex((each) => each.toy === toy),
        1,
      )
    }
    // Sometimes redirect a read to an arbitrary writer.
    if (random(3) === 0) {
      for (const toy of all) {
        for (const key of toy.reads.keys()) {
          const by = random(all.length)
          if (random(3) === 0 && all[by] !== toy && all[by]?.writes.has(key)) toy.reads.set(key, by)
        }
      }
    }
    return all
  })

export const historyOf = (toys: readonly Toy[]): RegisterTransactionHistory =>
  toys
    .map(({ session, called, returned, reads, writes }, place) => {
      const value = [
        ...Array.from(reads, ([key, saw]) => ({ _tag: "read" as const, key, saw })),
        ...Array.from(writes, (key) => ({ _tag: "write" as const, key, value: place })),
      ]
      const outcome = { _tag: "ok" as const, value }
      return { id: `t${place}`, process: `c${session}`, calledAt: called, returnedAt: returned, input: value, outcome }
    })
    .sort((a, b) => a.calledAt - b.calledAt)

type Order = readonly (readonly [key: string, earlier: number, later: number])[]

/**
 * Whether this version order creates a cycle. For snapshot isolation, the nodes are begins (2n) and commits (2n + 1).
 */
const isCyclic = (all: readonly Toy[], level: ToyLevel, time: Time, order: Order): boolean => {
  const isSplit = level === "snapshot-isolation"
  const to = new Int32Array(all.length * (isSplit ? 2 : 1))
  const link = (from: number, target: number) => {
    to[from] = (to[from] as number) | (1 << target)
  }
  const before = (a: number, b: number) => a !== b && link(isSplit ? 2 * a + 1 : a, isSplit ? 2 * b : b)
  const missed = (a: number, b: number) =>
    a !== b && level !== "read-committed" && link(isSplit ? 2 * a : a, isSplit ? 2 * b + 1 : b)
  for (const [i, { reads, called, session }] of all.entries()) {
    if (isSplit) link(2 * i, 2 * i + 1)
    for (const [key, version] of reads) {
      if (version !== null) before(version, i)
      for (const [j, { writes }] of all.entries()) if (version === null && writes.has(key)) missed(i, j)
    }
    for (const [j, other] of all.entries()) {
      if (time !== "" && other.returned < called && (time === "strong-" || other.session === session)) before(j, i)
    }
  }
  for (const [key, a, b] of order) {
    before(a, b)
    for (const [i, { reads }] of all.entries()) if (reads.get(key) === a) missed(i, b)
  }
  for (let left = (1 << to.length) - 1; left !== 0; ) {
    let ends = 0
    for (let i = 0; i < to.length; i++) if (left & (1 << i) && ((to[i] as number) & left) === 0) ends |= 1 << i
    if (ends === 0) return true
    left &= ~ends
  }
  return false
}

/** Whether some total version order of each key creates no cycle. */
export const isPossible = (all: readonly Toy[], level: ToyLevel, time: Time): boolean => {
  const extend = (nth: number, order: Order): boolean => {
    const key = keys[nth]
    if (key === undefined) return !isCyclic(all, level, time, order)
    const place = (left: readonly number[], placed: readonly number[]): boolean =>
      left.length === 0
        ? extend(nth + 1, [...order, ...placed.flatMap((b, i) => placed.slice(0, i).map((a) => [key, a, b] as const))])
        : left.some((next) =>
            place(
              left.filter((other) => other !== next),
              [...placed, next],
            ),
          )
    return place(
      [...all.keys()].filter((i) => all[i]?.writes.has(key)),
      [],
    )
  }
  return extend(0, [])
}
