/** Measures of faults, parameters and times. The passes and the order on inputs share them, so they agree on what is simpler. */
import { type Input, resolveSetup, type Scenario } from "#simulator/run"
import { type Fault, type FaultKind, faultShape, groupsOf, linkEnds, nodesOf } from "#simulator/world"

/** What the measures need from a `ShrinkState`. */
export interface ShrinkContext {
  readonly scenario: Scenario
  readonly parameters: ReadonlySet<string>
  readonly earliest: number
  readonly smallest: Input
}

/** The kinds that are easiest to understand, simplest first. All other kinds rank after them. */
export const simpleKinds: readonly FaultKind[] = ["crash", "pause", "isolate", "cut", "partition"]

/** The rank of a kind of fault. A rolling restart ranks last, because it consists of several stops. */
export const complexity = (kind: FaultKind): number => {
  if (kind === "upgrade") return simpleKinds.length + 1
  const rank = simpleKinds.indexOf(kind)
  return rank < 0 ? simpleKinds.length : rank
}

export interface ClusterShape {
  readonly nodes: readonly string[]
  readonly clients: readonly string[]
  readonly regionOf: (node: string) => string | undefined
}

/** The nodes that a fault affects. */
export const affectedNodes = (fault: Fault, { nodes, regionOf }: ClusterShape): readonly string[] => {
  switch (faultShape(fault.kind).targetKind) {
    case "node":
      return [fault.target]
    case "nodes":
      return nodesOf(fault.target, nodes)
    case "region":
      return nodes.filter((node) => regionOf(node) === fault.target)
    case "groups": {
      const [left, right] = groupsOf(fault.target) ?? [[], []]
      return [...left, ...right].filter((node) => nodes.includes(node))
    }
    case "link":
    case "message": {
      const ends: readonly string[] = linkEnds(fault.target.replace(/#.*/, "")) ?? []
      return ends.includes("*") ? nodes : ends.filter((end) => nodes.includes(end))
    }
  }
}

export const clusterOf = ({ scenario, smallest }: ShrinkContext, input = smallest): ClusterShape => {
  const { nodes, clients } = resolveSetup(scenario, input)
  const regions = new Map(nodes.map(({ id, region }) => [id, region] as const))
  return {
    nodes: nodes.map(({ id }) => id),
    clients: clients.map(({ id }) => id),
    regionOf: (node) => regions.get(node),
  }
}

export const fullRate = 1000

/** Whether a fault affects a share of the messages, and not a single one. */
export const isRate = ({ kind, value, for: lasts }: Fault): boolean =>
  faultShape(kind).unit === "permille" && !(value === fullRate && lasts === 1)

export interface VariedParameter {
  readonly name: string
  readonly min: number
  readonly max: number
  /** The scenario's own value. */
  readonly defaultValue: number
  readonly isInterval: boolean
}

/** The parameters that vary between random runs. Changing any other would change the scenario. */
export const parametersOf = ({ scenario, parameters }: ShrinkContext): readonly VariedParameter[] =>
  Object.entries(scenario.system.parameters)
    .map(([name, { min, max, default: fallback, isInterval = false }]) => ({
      name,
      min,
      max,
      defaultValue: scenario.parameters[name] ?? fallback,
      isInterval,
    }))
    .filter(({ name }) => parameters.has(name))

export const valueIn = ({ size }: Input, { name, defaultValue }: VariedParameter): number => size[name] ?? defaultValue

/** A cost for each parameter that shrinking may change. An interval is simplest at its default. */
export const parameterCosts = (context: ShrinkContext, input: Input): readonly number[] =>
  parametersOf(context).map((parameter) => {
    const value = valueIn(input, parameter)
    return parameter.isInterval && value === parameter.defaultValue ? 0 : 1 + value - parameter.min
  })

export const grains = [1_000_000, 500_000, 100_000, 50_000, 10_000, 1000] as const

/** How far a time in microseconds is from being round: 0 for whole seconds, and at most 6. */
export const precisionOf = (at: number): number => grains.filter((grain) => at % grain !== 0).length
