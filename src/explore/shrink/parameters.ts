/** Fewer nodes, clients and keys; the whole core; no forced yields. What a scenario never draws of its size stays as it is. */
import { type Input, inPart, resolve } from "#run"
import type { Reduction } from "./reduction.ts"

/** The input with another size; what the scenario has by itself is left out. */
const sized = (input: Input, { name, defaultValue }: VariedParameter, value: number): Input => {
  const { [name]: _, ...others } = input.size
  return { ...input, size: defaultValue === value ? others : { ...others, [name]: value } }
}

interface VariedParameter {
  readonly name: string
  readonly min: number
  readonly max: number
  /** What the scenario has by itself. */
  readonly defaultValue: number
}

/** Every parameter that a scenario draws: with another changed, the story would be one of another system. */
const parametersOf = ({ scenario, parameters }: Reduction): readonly VariedParameter[] =>
  resolve(scenario, { design: {}, size: {} }).flatMap(({ as, system, parameters: size }) =>
    Object.entries(system.parameters)
      .map(([parameter, { min, max }]) => ({ name: inPart(as, parameter), min, max, ordinary: size[parameter] ?? min }))
      .filter(({ name }) => parameters.has(name)),
  )

const valueIn = ({ size }: Input, { name, defaultValue }: VariedParameter): number => size[name] ?? defaultValue

/** An input with every parameter at its least, whether or not it breaks anything then. */
export const withMinParameters = (reduction: Reduction, input: Input): Input =>
  parametersOf(reduction).reduce((lower, parameter) => sized(lower, parameter, parameter.min), input)

/** As little of everything as will do. */
export const lowerSize = (reduction: Reduction): void => {
  for (const parameter of parametersOf(reduction)) {
    for (let value = parameter.min; value < valueIn(reduction.smallest, parameter); ) {
      if (reduction.tryCandidate(sized(reduction.smallest, parameter, value))) break
      value += Math.max(1, (valueIn(reduction.smallest, parameter) - value) >> 1)
    }
  }
}

/** Above so many faults and operations, parameters are turned all together only. */
const fewLines = 6

/** The parameters that change no node and no client: more of either would be no smaller story. */
const neutralParameters = (reduction: Reduction, input: Input): readonly VariedParameter[] => {
  const cast = ({ size }: Input) =>
    resolve(reduction.scenario, { design: {}, size }).reduce(
      (sum, { nodes, clients }) => sum + nodes.length + clients.length,
      0,
    )
  return parametersOf(reduction).filter(
    (parameter) => cast(sized(input, parameter, parameter.min)) === cast(sized(input, parameter, parameter.max)),
  )
}

const withMaxParameters = (input: Input, parameters: readonly VariedParameter[]): Input =>
  parameters.reduce((higher, parameter) => sized(higher, parameter, parameter.max), input)

/** An input with as few nodes and clients as there may be, and with rather much of everything else: a quarter of the way up. */
export const withRaisedParameters = (reduction: Reduction, input: Input): Input =>
  neutralParameters(reduction, input).reduce(
    (higher, parameter) => sized(higher, parameter, parameter.min + ((parameter.max - parameter.min) >> 2)),
    withMinParameters(reduction, input),
  )

/** Leaves out a fault or an operation at the price of more of something: a slower disk does for a second write. */
export const tradeForParameters = (reduction: Reduction): void => {
  const parameters = neutralParameters(reduction, reduction.smallest)
  const once = (list: "faults" | "operations"): boolean => {
    const { faults, operations } = reduction.smallest
    const choices =
      faults.length + operations.length > fewLines
        ? [parameters]
        : [parameters, ...parameters.map((parameter) => [parameter])]
    return reduction.smallest[list].some((_, gone) =>
      choices.some((some) => {
        const input = reduction.smallest
        return reduction.tryCandidate({ ...withMaxParameters(input, some), [list]: input[list].filter((_, i) => i !== gone) })
      }),
    )
  }
  while (once("faults") || once("operations"));
}

export const simplifyRest = (reduction: Reduction): void => {
  const nodes = resolve(reduction.scenario, reduction.smallest).flatMap((part) => part.nodes.map(({ id }) => id))
  if (reduction.smallest.core.length < nodes.length) reduction.tryCandidate({ ...reduction.smallest, core: nodes })
  if (reduction.smallest.strategy !== "fifo") reduction.tryCandidate({ ...reduction.smallest, strategy: "fifo" })
}
