/**
 * Shrinking passes that lower parameters (nodes, clients, keys), heal all nodes and remove forced yields. Only
 * parameters that vary between random runs change.
 */
import { type Input, resolveSetup, targetsOf } from "#simulator/run"
import { parametersOf, type VariedParameter, valueIn } from "./measures.ts"
import type { Reduction } from "./shrink-state.ts"

/** Sets a parameter of an input. A value that equals the scenario's default is left out of the input. */
const sized = (input: Input, { name, defaultValue }: VariedParameter, value: number): Input => {
  const { [name]: _, ...others } = input.size
  return { ...input, size: defaultValue === value ? others : { ...others, [name]: value } }
}

/** The parameters for which smaller values are simpler. */
const amountsOf = (reduction: Reduction): readonly VariedParameter[] =>
  parametersOf(reduction).filter(({ isInterval }) => !isInterval)

/** The input with every parameter but the intervals at its minimum. It may no longer violate the invariant. */
export const withMinParameters = (reduction: Reduction, input: Input): Input =>
  amountsOf(reduction).reduce((lower, parameter) => sized(lower, parameter, parameter.min), input)

/** Lowers each parameter as far as the violation allows. An interval is lowered only if the violation needs a short one. */
export const lowerSize = (reduction: Reduction): void => {
  for (const parameter of parametersOf(reduction)) {
    const { isInterval, defaultValue } = parameter
    if (isInterval && valueIn(reduction.smallest, parameter) === defaultValue) continue
    if (isInterval && reduction.tryCandidate(sized(reduction.smallest, parameter, defaultValue))) continue
    for (let value = parameter.min; value < valueIn(reduction.smallest, parameter); ) {
      if (reduction.tryCandidate(sized(reduction.smallest, parameter, value))) break
      value += Math.max(1, (valueIn(reduction.smallest, parameter) - value) >> 1)
    }
  }
}

/** Above this many faults and operations, parameters are only raised all together. */
const fewLines = 6

/**
 * The parameters that do not change the number of nodes or clients, so raising them does not enlarge the
 * counterexample.
 */
const neutralParameters = (reduction: Reduction, input: Input): readonly VariedParameter[] => {
  const cast = ({ size }: Input) => {
    const { nodes, clients } = resolveSetup(reduction.scenario, { size })
    return nodes.length + clients.length
  }
  return amountsOf(reduction).filter(
    (parameter) => cast(sized(input, parameter, parameter.min)) === cast(sized(input, parameter, parameter.max)),
  )
}

const withMaxParameters = (input: Input, parameters: readonly VariedParameter[]): Input =>
  parameters.reduce((higher, parameter) => sized(higher, parameter, parameter.max), input)

/** The input with the fewest nodes and clients, and every other parameter at 25 % of its range. */
export const withRaisedParameters = (reduction: Reduction, input: Input): Input =>
  neutralParameters(reduction, input).reduce(
    (higher, parameter) => sized(higher, parameter, parameter.min + ((parameter.max - parameter.min) >> 2)),
    withMinParameters(reduction, input),
  )

/**
 * Removes a fault or an operation by raising parameters. For example, a slower disk can replace a second write. Single parameters are
 * raised only in inputs of up to `maxLines` faults and operations.
 */
export const tradeForParameters = (reduction: Reduction, maxLines = fewLines): void => {
  const parameters = neutralParameters(reduction, reduction.smallest)
  const once = (list: "faults" | "operations"): boolean => {
    const { faults, operations } = reduction.smallest
    const choices =
      faults.length + operations.length > maxLines
        ? [parameters]
        : [parameters, ...parameters.map((parameter) => [parameter])]
    return reduction.smallest[list].some((_, gone) =>
      choices.some((some) => {
        const input = reduction.smallest
        return reduction.tryCandidate({
          ...withMaxParameters(input, some),
          [list]: input[list].filter((_, i) => i !== gone),
        })
      }),
    )
  }
  while (once("faults") || once("operations"));
}

/** Tries to heal all nodes in the recovery phase, and to use the `fifo` scheduler. */
export const simplifyRest = (reduction: Reduction): void => {
  const { nodes } = targetsOf(reduction.scenario, reduction.smallest)
  if (reduction.smallest.core.length < nodes.length) reduction.tryCandidate({ ...reduction.smallest, core: nodes })
  if (reduction.smallest.strategy !== "fifo") reduction.tryCandidate({ ...reduction.smallest, strategy: "fifo" })
}
