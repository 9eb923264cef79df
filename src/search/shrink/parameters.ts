/**
 * Shrinking passes that lower parameters (nodes, clients, keys), heal all nodes and remove forced yields. Only
 * parameters that vary between random runs change.
 */
import { type Input, resolveSetup, targetsOf } from "#simulator/run"
import { parametersOf, type VariedParameter, valueIn } from "./measures.ts"
import type { ShrinkState } from "./shrink-state.ts"

/** Sets a parameter of an input. A value that equals the scenario's default is left out of the input. */
const sized = (input: Input, { name, defaultValue }: VariedParameter, value: number): Input => {
  const { [name]: _, ...others } = input.size
  return { ...input, size: defaultValue === value ? others : { ...others, [name]: value } }
}

/** The parameters for which smaller values are simpler. */
const amountsOf = (state: ShrinkState): readonly VariedParameter[] =>
  parametersOf(state).filter(({ isInterval }) => !isInterval)

/** The input with every parameter but the intervals at its minimum. It may no longer violate the invariant. */
export const withMinParameters = (state: ShrinkState, input: Input): Input =>
  amountsOf(state).reduce((lower, parameter) => sized(lower, parameter, parameter.min), input)

/** Lowers each parameter as far as the violation allows. An interval is lowered only if the violation needs a short one. */
export const lowerSize = (state: ShrinkState): void => {
  for (const parameter of parametersOf(state)) {
    const { isInterval, defaultValue } = parameter
    if (isInterval && valueIn(state.smallest, parameter) === defaultValue) continue
    if (isInterval && state.tryCandidate(sized(state.smallest, parameter, defaultValue))) continue
    for (let value = parameter.min; value < valueIn(state.smallest, parameter); ) {
      if (state.tryCandidate(sized(state.smallest, parameter, value))) break
      value += Math.max(1, (valueIn(state.smallest, parameter) - value) >> 1)
    }
  }
}

/** Above this many faults and operations, parameters are only raised all together. */
const fewLines = 6

/**
 * The parameters that do not change the number of nodes or clients, so raising them does not enlarge the
 * counterexample.
 */
const neutralParameters = (state: ShrinkState, input: Input): readonly VariedParameter[] => {
  const cast = ({ size }: Input) => {
    const { nodes, clients } = resolveSetup(state.scenario, { size })
    return nodes.length + clients.length
  }
  return amountsOf(state).filter(
    (parameter) => cast(sized(input, parameter, parameter.min)) === cast(sized(input, parameter, parameter.max)),
  )
}

const withMaxParameters = (input: Input, parameters: readonly VariedParameter[]): Input =>
  parameters.reduce((higher, parameter) => sized(higher, parameter, parameter.max), input)

/** The input with the fewest nodes and clients, and every other parameter at 25 % of its range. */
export const withRaisedParameters = (state: ShrinkState, input: Input): Input =>
  neutralParameters(state, input).reduce(
    (higher, parameter) => sized(higher, parameter, parameter.min + ((parameter.max - parameter.min) >> 2)),
    withMinParameters(state, input),
  )

/**
 * Removes a fault or an operation by raising parameters. For example, a slower disk can replace a second write. Single parameters are
 * raised only in inputs of up to `maxLines` faults and operations.
 */
export const tradeForParameters = (state: ShrinkState, maxLines = fewLines): void => {
  const parameters = neutralParameters(state, state.smallest)
  const once = (list: "faults" | "operations"): boolean => {
    const { faults, operations } = state.smallest
    const choices =
      faults.length + operations.length > maxLines
        ? [parameters]
        : [parameters, ...parameters.map((parameter) => [parameter])]
    return state.smallest[list].some((_, gone) =>
      choices.some((some) => {
        const input = state.smallest
        return state.tryCandidate({
          ...withMaxParameters(input, some),
          [list]: input[list].filter((_, i) => i !== gone),
        })
      }),
    )
  }
  while (once("faults") || once("operations"));
}

/** Tries to heal all nodes in the recovery phase, and to use the `fifo` scheduler. */
export const simplifyRest = (state: ShrinkState): void => {
  const { nodes } = targetsOf(state.scenario, state.smallest)
  if (state.smallest.core.length < nodes.length) state.tryCandidate({ ...state.smallest, core: nodes })
  if (state.smallest.strategy !== "fifo") state.tryCandidate({ ...state.smallest, strategy: "fifo" })
}
