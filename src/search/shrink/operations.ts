/** Shrinking passes that merge operations and simplify their calls. */
import type * as fc from "fast-check"
import { drawValues, type Input, type Operation, realServersOf, resolveSetup } from "#simulator/run"
import type { ShrinkState } from "./shrink-state.ts"

/** The number of sample calls of each kind that are tried as replacements. */
const callsPerKind = 3

/** A few sample calls of each kind that the system accepts. */
export const callsOf = (state: ShrinkState, input: Input): readonly Operation["call"][] => {
  const { system, parameters, clients } = resolveSetup(state.scenario, input)
  if (clients.length === 0) return []
  const kinds = new Map<string, Map<string, Operation["call"]>>()
  const drawn = drawValues(system.calls(parameters) as fc.Arbitrary<Operation["call"]>, {
    seed: 1,
    numRuns: 50,
  })
  for (const call of drawn) {
    const kind = (call as { readonly _tag?: string })._tag ?? ""
    const known = kinds.get(kind) ?? new Map()
    if (known.size < callsPerKind) kinds.set(kind, known.set(JSON.stringify(call), call))
  }
  return [...kinds.values()].flatMap((known) => [...known.values()])
}

/** Above this many operations there are too many pairs to try removing. */
const maxForPairs = 12

/** Removes two operations at once, because one may undo the other: two leader transfers, or adding and removing a node. */
export const removeOperationPairs = (state: ShrinkState): void => {
  const once = (): boolean => {
    const input = state.smallest
    return input.operations.some((one, nth) =>
      input.operations.slice(nth + 1).some((other) =>
        state.tryCandidate({
          ...input,
          operations: input.operations.filter((each) => each !== one && each !== other),
        }),
      ),
    )
  }
  while (state.smallest.operations.length <= maxForPairs && once());
}

/** Above this many operations there are too many pairs to try merging. */
const fewOperations = 6
/** Sample calls are tried as replacements only if the input has fewer operations than this. */
const manyOperations = 4

/** Replaces two operations by one, which takes the other's time, client or call, or a sample call. */
export const mergeOperations = (state: ShrinkState): void => {
  const others = (kept: Operation, gone: Operation): readonly Operation[] => [
    { ...kept, at: gone.at },
    { ...kept, client: gone.client },
    { ...kept, call: gone.call, client: gone.client },
    ...(state.smallest.operations.length < manyOperations
      ? callsOf(state, state.smallest).map((call) => ({ ...kept, call }))
      : []),
  ]
  const once = (): boolean => {
    const { operations } = state.smallest
    return operations.some((kept, i) =>
      operations.some(
        (gone, j) =>
          i !== j &&
          others(kept, gone).some((other) =>
            state.tryCandidate({
              ...state.smallest,
              operations: operations.with(i, other).filter((_, nth) => nth !== j),
            }),
          ),
      ),
    )
  }
  while (state.smallest.operations.length > 1 && state.smallest.operations.length <= fewOperations && once());
}

/** Replaces a call by a sample call that is shorter to write, such as a plain write for one that also reads the value back. */
export const shortenCalls = (state: ShrinkState): void => {
  const { operations: all } = state.smallest
  if (all.length >= manyOperations) return
  const lengthOf = (call: Operation["call"]) => JSON.stringify(call).length
  const samples = callsOf(state, state.smallest).toSorted((a, b) => lengthOf(a) - lengthOf(b))
  for (const [nth, operation] of all.entries())
    for (const call of samples.filter((each) => lengthOf(each) < lengthOf(operation.call))) {
      const { smallest } = state
      if (state.tryCandidate({ ...smallest, operations: smallest.operations.with(nth, { ...operation, call }) })) break
    }
}

/** Simplifies calls with the shrinker of the system's arbitrary, and moves them to the first client. */
export const simplifyCalls = (state: ShrinkState): void => {
  const { system, parameters, clients } = resolveSetup(state.scenario, state.smallest)
  const first = clients[0]?.id
  if (first === undefined) return
  const arbitrary: fc.Arbitrary<unknown> = system.calls(parameters)
  for (let i = 0; i < state.smallest.operations.length; i++) {
    for (let simpler = true; simpler; ) {
      simpler = false
      const { operations } = state.smallest
      const operation = operations[i] as Operation
      if (!arbitrary.canShrinkWithoutContext(operation.call)) continue
      for (const { value } of arbitrary.shrink(operation.call, undefined)) {
        const call = value as Operation["call"]
        simpler = state.tryCandidate({
          ...state.smallest,
          operations: operations.with(i, { ...operation, call }),
        })
        if (simpler) break
      }
    }
    const { operations } = state.smallest
    const operation = operations[i] as Operation
    if (operation.client !== first) {
      state.tryCandidate({ ...state.smallest, operations: operations.with(i, { ...operation, client: first }) })
    }
  }
}

/** The limit on operations for `raceTwoOperations`, and the head starts that it tries, in microseconds. Links differ in latency. */
const maxForRace = 5
const headStarts = [0, 10_000, -10_000, 20_000, -20_000]

/**
 * Keeps only two calls of different clients, and starts them at about the same time. With a database, an earlier call is often needed
 * only because it opens a connection, which changes the timing of the two calls that race.
 */
export const raceTwoOperations = (state: ShrinkState): void => {
  const input = state.smallest
  const { operations } = input
  if (realServersOf(state.scenario).length === 0 || operations.length < 3 || operations.length > maxForRace) return
  const race = (one: Operation, other: Operation, headStart: number): boolean => {
    const pair = [
      { ...one, at: Math.max(0, -headStart) },
      { ...other, at: Math.max(0, headStart) },
    ]
    return one.client !== other.client && state.tryCandidate({ ...input, operations: pair })
  }
  headStarts.some((headStart) =>
    operations.some((one, nth) => operations.slice(nth + 1).some((other) => race(one, other, headStart))),
  )
}
