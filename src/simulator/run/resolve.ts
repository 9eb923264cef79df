/** Resolves a scenario and an input to concrete parts: their systems, designs, parameters and node names. */

import type { Design, NodeSpec, ParameterValues, RealServer, System } from "#simulator/kit"
import { formatUnknownName } from "#simulator/text"
import type { Topology } from "#simulator/world"
import type { FaultTargets } from "./input/fault-syntax.ts"
import type { Input } from "./input/input.ts"
import type { Scenario } from "./scenario/scenario.ts"

export interface ResolvedPart {
  /** The part's name; empty if it is the only part. */
  readonly as: string
  // biome-ignore lint/suspicious/noExplicitAny: existential over a system's Call and Session
  readonly system: System<any, any>
  readonly design: Design
  readonly parameters: ParameterValues
  readonly topology: Topology
  readonly nodes: readonly NodeSpec[]
  readonly clients: readonly ClientSpec[]
}

interface ClientSpec {
  readonly id: string
  readonly region: string
}

/** Qualifies a name with its part: `part.name`, or `name` if the part is unnamed. */
export const inPart = (as: string, name: string): string => (as === "" ? name : `${as}.${name}`)

/** The entries of a record that belong to one part, without the part's prefix. */
const ofPart = <A>(as: string, all: Readonly<Record<string, A>>): Record<string, A> => {
  const own: Record<string, A> = {}
  for (const [key, value] of Object.entries(all)) {
    if (as === "") own[key] = value
    else if (key.startsWith(`${as}.`)) own[key.slice(as.length + 1)] = value
  }
  return own
}

/** The parts of a scenario, with an input's overrides of the design and the parameters applied. */
export const resolveParts = (
  scenario: Pick<Scenario, "parts">,
  input: Pick<Input, "design" | "size">,
): readonly ResolvedPart[] =>
  Object.entries(scenario.parts).map(([as, part]) => {
    const { system, topology } = part
    const chosen = { ...part.design, ...ofPart(as, input.design) }
    const design = Object.fromEntries(
      Object.entries(system.designs).map(([name, choice]) => [name, chosen[name] ?? choice.default]),
    )
    const size = {
      ...Object.fromEntries(
        Object.entries(system.parameters).map(([parameter, { default: value }]) => [parameter, value]),
      ),
      ...part.parameters,
      ...ofPart(as, input.size),
    }
    const nodes = system.nodes(size).map((node) => ({ ...node, id: inPart(as, node.id) }))
    const clients = Array.from({ length: system.clients(size) }, (_, i) => ({
      id: inPart(as, `c${i + 1}`),
      region: topology.clients[Math.min(i, topology.clients.length - 1)] as string,
    }))
    return { as, system, design, parameters: size, topology, nodes, clients }
  })

/** Whether any system of a scenario has TCP connections. */
export const usesTcp = ({ parts }: Pick<Scenario, "parts">): boolean =>
  Object.values(parts).some(({ system }) => system.usesTcp === true)

/** The real servers behind the nodes of a scenario. */
export const realServersOf = ({ parts }: Pick<Scenario, "parts">): readonly RealServer[] =>
  Object.values(parts).flatMap(({ system }) => system.nodes({}).flatMap(({ server }) => server ?? []))

/** Sets up the real servers of a scenario, before its first run. Returns their results, which another process can pass as `results`. */
export const setUpServers = (scenario: Pick<Scenario, "parts">, results: readonly (string | undefined)[] = []) =>
  Promise.all(realServersOf(scenario).map((server, nth) => server.setUp?.(results[nth])))

/** The valid fault targets for an input. */
export const targetsOf = (scenario: Pick<Scenario, "parts">, input: Pick<Input, "design" | "size">): FaultTargets => {
  const parts = resolveParts(scenario, input)
  const nodes = parts.flatMap((part) => part.nodes)
  return {
    nodes: nodes.map(({ id }) => id),
    clients: parts.flatMap((part) => part.clients.map(({ id }) => id)),
    regions: [...new Set(nodes.map(({ region }) => region))],
    workers: parts.flatMap(({ system, nodes }) => (system.hasWork === true ? nodes.map(({ id }) => id) : [])),
    usesTcp: usesTcp(scenario),
    diskless: nodes.flatMap(({ id, server }) => (server === undefined ? [] : id)),
    programs: parts.flatMap(({ system, nodes }) =>
      nodes.flatMap(({ id, server }) => (system.needsPromises && !server ? id : [])),
    ),
    evicting: nodes.flatMap(({ id, server }) => (server?.evicts ? id : [])),
    promotable: nodes.flatMap(({ id, server }) => (server?.promotable ? id : [])),
  }
}

/** Applies design overrides to an input. An unknown choice or value yields a one-line error. */
export const applyDesign = (
  scenario: Pick<Scenario, "parts">,
  input: Input,
  design: Design,
): { readonly _tag: "ok"; readonly input: Input } | { readonly _tag: "bad"; readonly line: string } => {
  const known = new Map(
    Object.entries(scenario.parts).flatMap(([as, part]) =>
      Object.entries(part.system.designs).map(([choice, values]) => [inPart(as, choice), values] as const),
    ),
  )
  for (const [name, given] of Object.entries(design)) {
    const choice = known.get(name)
    if (choice === undefined) return { _tag: "bad", line: formatUnknownName(name, [...known.keys()], "choice") }
    if (!Object.hasOwn(choice.values, given))
      return { _tag: "bad", line: formatUnknownName(given, Object.keys(choice.values), `value of ${name}`) }
  }
  return { _tag: "ok", input: { ...input, design: { ...input.design, ...design } } }
}

/** Checks an input's design and parameters against a scenario. Returns a one-line error, or undefined. */
export const validateDesignAndSize = (scenario: Pick<Scenario, "parts">, input: Input): string | undefined => {
  const design = applyDesign(scenario, input, input.design)
  if (design._tag === "bad") return design.line
  const parameters = new Map(
    Object.entries(scenario.parts).flatMap(([as, part]) =>
      Object.entries(part.system.parameters).map(([name, parameter]) => [inPart(as, name), parameter] as const),
    ),
  )
  for (const [name, value] of Object.entries(input.size)) {
    const parameter = parameters.get(name)
    if (parameter === undefined) return formatUnknownName(name, [...parameters.keys()], "parameter")
    if (value < parameter.min || value > parameter.max)
      return `parameter ${name} is ${value}, but it must be from ${parameter.min} to ${parameter.max}`
  }
  for (const { as, system, parameters: values } of resolveParts(scenario, input)) {
    const unmet = system.constraints?.find(({ holds, otherwise }) => otherwise === undefined && !holds(values))
    if (unmet !== undefined)
      return `${unmet.rule}, but the parameters are ${unmet.on.map((name) => `${inPart(as, name)}=${values[name]}`).join(" ")}`
  }
  return undefined
}
