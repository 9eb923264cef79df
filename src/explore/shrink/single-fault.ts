/**
 * The same broken invariant after one familiar fault. What took four faults to come about may need only the right one at the
 * right instant, and no leaving out gets there: each of the four is needed by the other three.
 */

import { type Input, resolve } from "#run"
import { Kind } from "#sim"
import { type Fault, type FaultKind, faultShape } from "#world"
import { clusterOf, affectedNodes } from "./faults.ts"
import { callsOf } from "./operations.ts"
import { withMinParameters, withRaisedParameters } from "./parameters.ts"
import type { Reduction } from "./reduction.ts"

/** How far apart the instants are at which a fault is tried, at least, in microseconds, and how many of them there are. */
const minMomentGap = 10_000
const maxMoments = 6
const maxResponses = 4

/** The same for what is tried right after a write, before it is durable. */
const minWriteGap = 1000
const maxWrites = 30

/** Above so many operations their number is not the point. */
const maxOperations = 4

/** How much longer than the smallest input a story with one fault may take, in microseconds. */
const extraTime = 2_000_000

/** How many ends of a fault are tried. */
const maxEnds = 3

/** An ordinary length of a fault, in microseconds. */
const defaultDuration = 1_000_000

/** Inputs without faults, with fewer lines than the smallest has, one fault included, and each as good as any other start. */
const faultFreeInputs = (reduction: Reduction): readonly Input[] => {
  const { smallest, isEventual } = reduction
  const { faults, operations } = smallest
  const until = isEventual ? smallest.until : smallest.until + extraTime
  const quiet: Input = { ...smallest, until, calmAt: isEventual ? smallest.calmAt : until, faults: [] }
  const silent = { ...quiet, operations: [] }
  const asked = (input: Input): readonly Input[] => {
    const [client] = resolve(reduction.scenario, input)[0]?.clients ?? []
    const [first] = operations
    return first === undefined || client === undefined
      ? []
      : callsOf(reduction, input).map((call) => ({
          ...input,
          operations: [{ ...first, at: 0, client: client.id, call }],
        }))
  }
  const one =
    operations.length + faults.length < 3
      ? []
      : [
          ...asked(withRaisedParameters(reduction, quiet)),
          ...asked(withMinParameters(reduction, quiet)),
          ...operations.map((each) => ({ ...quiet, operations: [each] })),
        ]
  const candidates = [
    ...(operations.length > 0 ? [withMinParameters(reduction, silent)] : []),
    ...one,
    ...(faults.length > 1 ? [quiet] : []),
  ]
  // An invariant that nobody puts to the test is not broken there either, unless it takes a fault to test it.
  const tested = candidates.filter((input) => reduction.exercises(input))
  return tested.length > 0 ? tested : candidates
}

/** An input without faults, and when one may befall it. */
interface Start {
  readonly input: Input
  readonly moments: readonly number[]
  readonly writes: readonly number[]
}

/**
 * The instants at which a fault may decide something, in a run without one: first those right after a client was answered, when
 * it believes what may be lost at once, then those right after something was asked or written. And those right after each write.
 */
const startOf = (reduction: Reduction, input: Input): Start => {
  const { trace, world } = reduction.replay(input)
  const answers: number[] = []
  const moments: number[] = []
  const writes: number[] = []
  let begun = input.operations.length === 0
  const note = (list: number[], at: number, gap: number): void => {
    if (at + 1 - (list.at(-1) ?? -gap) >= gap) list.push(at + 1)
  }
  for (const { kind, at, peer } of trace) {
    begun ||= kind === Kind.call
    if (!begun) continue
    if (kind === Kind.send && world.nodes[peer]?.client === true) note(answers, at, minWriteGap)
    if (kind === Kind.call || kind === Kind.return || kind === Kind.write) note(moments, at, minMomentGap)
    if (kind === Kind.write) note(writes, at, minWriteGap)
  }
  trace.release()
  return {
    input,
    moments: [...answers.slice(0, maxResponses), ...moments.slice(0, maxMoments)],
    writes: writes.slice(0, maxWrites),
  }
}

/**
 * When a fault might end: a second after it began, or right after it kept a client's message from its node, which then
 * finds the node as it was before.
 */
const endsOf = (reduction: Reduction, input: Input, begin: number): readonly number[] => {
  const { trace, world } = reduction.replay(input)
  const ends = new Set([begin + defaultDuration])
  for (const { kind, at, node, peer } of trace) {
    if (kind !== Kind.hold && kind !== Kind.drop) continue
    if (world.nodes[node]?.client !== true && world.nodes[peer]?.client !== true) continue
    if (at > begin && ends.size <= maxEnds) ends.add(at + 1)
  }
  trace.release()
  return [...ends]
}

/** What is torn hangs on the fault's id and its node, so a few of each are tried. */
const maxTorn = 3

/** A node that comes back at once may do harm at any instant while it is slow: so many are tried, so far apart. */
const restartAttempts = 100
const restartInterval = 12_500

/** Of the starts that ask for the same kinds of things, the first: others of a kind differ in little. */
const firstOfEachKind = (starts: readonly Start[]): readonly Start[] => {
  const kinds = ({ input }: Start) => input.operations.map(({ call }) => (call as { _tag?: string })._tag).join()
  return starts.filter((start, nth) => starts.findIndex((other) => kinds(other) === kinds(start)) === nth)
}

/** Looks for the same broken invariant after a single fault, with fewer lines than there are. Returns whether it found it. */
export const findSingleFault = (reduction: Reduction): boolean => {
  const { faults, operations } = reduction.smallest
  const lines = faults.length + operations.length
  if (lines < 2 || operations.length > maxOperations || (lines === 2 && faults.length === 0)) return false
  const cluster = clusterOf(reduction)
  const targets = [...new Set([...cluster.nodes.slice(0, 1), ...faults.flatMap((each) => affectedNodes(each, cluster))])]
  const ids = [...new Set([...faults.map(({ id }) => id), "f1", "f2", "f3"])].slice(0, maxTorn)
  const [id = "f1"] = ids
  const isTorn = faults.some(({ kind, mode }) => mode !== undefined || faultShape(kind).family === "disk")
  const starts = faultFreeInputs(reduction).map((input) => startOf(reduction, input))
  const one = (input: Input, fault: Fault): boolean => reduction.tryCandidate({ ...input, faults: [fault] })
  const tears = ({ input, writes }: Start): boolean =>
    isTorn &&
    cluster.nodes.slice(0, maxTorn).some((target) =>
      // Where nobody asks for anything a run is over soon, and more can be tried.
      ids
        .slice(0, input.operations.length === 0 ? maxTorn : 1)
        .some((each) => writes.some((at) => one(input, { id: each, kind: "bounce", mode: "torn", target, at }))),
    )
  const bounces = ({ input }: Start): boolean =>
    input.operations.length > 0 &&
    Array.from({ length: restartAttempts }, (_, nth) => (nth + 1) * restartInterval).some((at) =>
      one(input, { id, kind: "bounce", target: targets[0] as string, at }),
    )
  /** A fault that lasts, and, where that does not do, the same with an end. */
  const breaks = (kind: FaultKind): boolean =>
    starts.some(({ input, moments }) =>
      targets.slice(0, 2).some((target) =>
        moments.some((at) => {
          const fault: Fault = { id, kind, target, at }
          if (one(input, fault)) return true
          if (!reduction.hasBudget) return false
          const ends = kind === "crash" ? [at + defaultDuration] : endsOf(reduction, { ...input, faults: [fault] }, at)
          return ends.some((end) => one(input, { ...fault, for: end - at }))
        }),
      ),
    )
  const kinds = firstOfEachKind(starts)
  return kinds.some(tears) || kinds.some(bounces) || breaks("crash") || breaks("pause") || breaks("isolate")
}
