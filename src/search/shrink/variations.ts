/**
 * A random search around a local minimum. Faults that cannot be removed one by one often only arrange the timing for the others. So a
 * variation omits some faults, changes a few other things, and adds calls, which give the remaining faults more chances.
 *
 * The draws depend only on the input's seed, so every process tries the same variations.
 */
import { Prng } from "#simulator/kernel"
import type { Input, Operation } from "#simulator/run"
import {
  endOf,
  type Fault,
  type FaultKind,
  faultShape,
  hasMessageDelay,
  messageDelayOf,
  targetsOneMessage,
} from "#simulator/world"
import { removeOperationsInPlace, removeUnneeded } from "./delta-debugging.ts"
import { affectedNodes, type ClusterShape, clusterOf } from "./measures.ts"
import { linesOf } from "./order.ts"
import type { ShrinkState } from "./shrink-state.ts"

/** What all variations of one local minimum share. Times are in microseconds. */
interface Neighbourhood {
  readonly prng: Prng
  readonly minimum: Input
  readonly cluster: ClusterShape
  /** Nothing is moved before this time. */
  readonly earliest: number
  /** About how long the faults take to cause the violation. Every random time is a share of it. */
  readonly span: number
}

/** One kind of random change to an input. */
type Change = (input: Input, around: Neighbourhood) => Input

const replacementKinds: readonly FaultKind[] = ["crash", "bounce", "pause", "isolate", "cut", "clog", "latency"]
const scaleFactors = [0.5, 0.8, 1.3, 2, 4]
const maxAddedCalls = 16

const drawOffset = ({ prng, span }: Neighbourhood): number => prng.pick([-1, 1]) * prng.logUniform(span / 128, span / 2)

const moved = <A extends Fault | Operation>(one: A, around: Neighbourhood, by = drawOffset(around)): A => ({
  ...one,
  at: Math.max(around.earliest, one.at + by),
})

/** How long a fault has an effect. An instant fault gets a random length. */
const lengthOf = (fault: Fault, { prng, minimum, span }: Neighbourhood): number => {
  const length = endOf(fault, minimum.calmAt) - fault.at + messageDelayOf(fault)
  return length === 0 ? prng.logUniform(span / 32, span) : length
}

/** The names in a fault's target at the even indexes, and their separators at the odd ones. */
const partsOf = ({ target }: Fault): readonly string[] => target.split(/(->|[|+#])/)

/** A fault of another kind with the same start and length, on the same link or on one of the same nodes. */
const withKind = (fault: Fault, kind: FaultKind, around: Neighbourhood): Fault => {
  const { prng, cluster } = around
  const { targetKind, instant, unit } = faultShape(kind)
  const node = prng.pick(affectedNodes(fault, cluster)) ?? prng.pick(cluster.nodes)
  const link = fault.target.includes("->") ? fault.target.replace(/#.*/, "") : prng.pick([`${node}->*`, `*->${node}`])
  const length = lengthOf(fault, around)
  const amounts = {
    ...(!instant && { for: length }),
    ...(unit === "micros" && { value: prng.logUniform(length / 8, length) }),
  }
  return { id: fault.id, kind, target: targetKind === "node" ? node : link, at: fault.at, ...amounts }
}

const withOneFault = (input: Input, { prng }: Neighbourhood, change: (fault: Fault) => Fault): Input => {
  const chosen = prng.pick(input.faults)
  return { ...input, faults: input.faults.map((each) => (each === chosen ? change(each) : each)) }
}

const withOneCall = (input: Input, { prng }: Neighbourhood, change: (operation: Operation) => Operation): Input => {
  const chosen = prng.pick(input.operations)
  return { ...input, operations: input.operations.map((each) => (each === chosen ? change(each) : each)) }
}

/** Moves one fault to an earlier or a later time. */
const moveFault: Change = (input, around) => withOneFault(input, around, (fault) => moved(fault, around))

/** Scales the delay or the duration of one fault. A fault that has neither is moved instead. */
const scaleFault: Change = (input, around) =>
  withOneFault(input, around, (fault) => {
    const { unit, instant } = faultShape(fault.kind)
    const factor = around.prng.pick(scaleFactors)
    const scalesDelay = instant ? hasMessageDelay(fault) : unit === "micros" && around.prng.chance(0.5)
    if (scalesDelay) return { ...fault, value: Math.ceil(factor * (fault.value ?? 0)) }
    return instant ? moved(fault, around) : { ...fault, for: Math.ceil(factor * lengthOf(fault, around)) }
  })

/** Replaces one name in the target of one fault. */
const retargetFault: Change = (input, around) =>
  withOneFault(input, around, (fault) => {
    const { prng, cluster } = around
    const parts = partsOf(fault)
    const names = faultShape(fault.kind).targetKind === "link" ? [...cluster.nodes, "*"] : cluster.nodes
    const index = 2 * prng.below((parts.length + 1) / 2)
    return { ...fault, target: parts.with(index, prng.pick(names)).join("") }
  })

/** Gives one fault another kind. `ShrinkState` rejects the variation if the user has excluded that kind. */
const changeFaultKind: Change = (input, around) =>
  withOneFault(input, around, (fault) => withKind(fault, around.prng.pick(replacementKinds), around))

/** Moves one call to an earlier or a later time. */
const moveCall: Change = (input, around) => withOneCall(input, around, (operation) => moved(operation, around))

/** Gives one call to a random client. */
const changeClient: Change = (input, around) =>
  withOneCall(input, around, (operation) => ({ ...operation, client: around.prng.pick(around.cluster.clients) }))

/** Swaps two nodes in all faults. An omitted fault may only have decided which node leads. */
const swapNodes: Change = (input, { prng, cluster }) => {
  const pair = prng.shuffle(cluster.nodes).slice(0, 2)
  const swap = (name: string) => (pair.includes(name) ? (pair.find((other) => other !== name) ?? name) : name)
  return { ...input, faults: input.faults.map((fault) => ({ ...fault, target: partsOf(fault).map(swap).join("") })) }
}

/** Moves one fault or call together with all that follow it. An omitted fault may only have postponed them. */
const shiftSuffix: Change = (input, around) => {
  const { faults, operations } = input
  const from = around.prng.pick([...faults, ...operations])?.at ?? 0
  const by = drawOffset(around)
  const shift = <A extends Fault | Operation>(one: A) => (one.at < from ? one : moved(one, around, by))
  return { ...input, faults: faults.map(shift), operations: operations.map(shift) }
}

const smallChanges: readonly Change[] = [
  moveFault,
  scaleFault,
  retargetFault,
  changeFaultKind,
  moveCall,
  changeClient,
  swapNodes,
  shiftSuffix,
]

/** Omits at least one fault. */
const omitFaults: Change = (input, { prng }) => {
  const shuffled = prng.shuffle(input.faults)
  const omitted = shuffled.slice(0, prng.chance(0.4) ? 1 : 1 + prng.below(shuffled.length))
  return { ...input, faults: input.faults.filter((fault) => !omitted.includes(fault)) }
}

/**
 * Lets the faults keep their effect under other changes. Almost any change gives a message another key, so most faults of one message
 * become faults of its link. A longer run would lengthen a fault that has no duration, so it gets one.
 */
const makeFaultsMovable: Change = (input, around) => {
  const movable = (fault: Fault): Fault => {
    if (targetsOneMessage(fault.kind) && around.prng.chance(0.7))
      return withKind(fault, fault.kind === "late" ? "clog" : "cut", around)
    return faultShape(fault.kind).instant ? fault : { ...fault, for: lengthOf(fault, around) }
  }
  return { ...input, faults: input.faults.map(movable) }
}

/** Makes about 2 small changes on average, and sometimes none. */
const makeSmallChanges: Change = (input, around) => {
  const { prng } = around
  let changed = input
  for (let more = prng.chance(0.8); more; more = prng.chance(0.65)) changed = prng.pick(smallChanges)(changed, around)
  return changed
}

/** Usually adds copies of calls, from random clients at random times. Their ids look like those of a search, so a report numbers them. */
const addCalls: Change = (input, { prng, minimum, cluster, earliest, span }) => {
  const length = minimum.operations.length > 0 && prng.chance(0.7) ? prng.logUniform(1, maxAddedCalls) : 0
  const added = Array.from({ length }, () => ({
    ...prng.pick(minimum.operations),
    id: `o${prng.below(2 ** 24).toString(36)}`,
    client: prng.pick(cluster.clients),
    at: earliest + prng.below(span),
  }))
  return { ...input, operations: [...input.operations, ...added].sort((a, b) => a.at - b.at) }
}

/** The changes that make a variation, in order. */
const changes: readonly Change[] = [omitFaults, makeFaultsMovable, makeSmallChanges, addCalls]

/** Leaves time for a later violation. One in the recovery phase depends on when that phase starts, so the start stays. */
const horizonOf = ({ smallest, violatedAt, isEventual }: ShrinkState, span: number): Partial<Input> => {
  if (isEventual || violatedAt >= smallest.calmAt) return {}
  const end = Math.ceil(1.5 * span) + 200_000
  return { calmAt: end, until: end }
}

/** Returns a function that draws a variation of an input, with fewer faults. */
const variationsOf = (state: ShrinkState): ((input: Input) => Input) => {
  const { smallest: minimum, violatedAt, earliest } = state
  const span = Math.min(minimum.calmAt, violatedAt) + 1000
  const around = { prng: new Prng(minimum.seed), minimum, cluster: clusterOf(state), earliest, span }
  const horizon = horizonOf(state, span)
  return (input) => changes.reduce((varied, change) => change(varied, around), { ...input, ...horizon })
}

/** A run has a fixed cost besides its events, so the number of candidates has a limit too. It grows with the faults to be gained. */
const maxCandidatesFor = ({ faults }: Input): number => 160 * Math.min(faults.length, 5)

/** Whether an input has fewer faults than another, and has not traded them for a greater number of operations. */
export const hasFewerFaults = (input: Input, other: Input): boolean =>
  input.faults.length < other.faults.length && linesOf(input) <= linesOf(other)

/** Searches for an input with fewer faults, and continues from the best one. It passes through larger inputs, so it is not a pass. */
export const tryVariations = (state: ShrinkState): void => {
  const variationOf = variationsOf(state)
  let best = state.smallest
  const maxCandidates = maxCandidatesFor(best)
  // A variation that is rejected without a run does not count as tried, so the draws are counted too.
  const mayDraw = (drawn: number) => Math.max(drawn, state.tried) < maxCandidates && state.hasBudget
  for (let drawn = 0; mayDraw(drawn) && best.faults.length > 1; drawn++) {
    if (!state.restartFrom(variationOf(best))) continue
    removeUnneeded(state, "faults")
    removeOperationsInPlace(state)
    if (hasFewerFaults(state.smallest, best)) best = state.smallest
  }
  if (state.smallest !== best) state.restartFrom(best)
}
