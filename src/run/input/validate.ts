/** Inputs that come from outside: by hand, from a file, or from before the code has changed. */
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { resolve, targetsOf, wrongWith } from "../resolve.ts"
import type { Scenario } from "../scenario/scenario.ts"
import { checkFault, formatTime, instead, quote } from "./fault-syntax.ts"
import { type Input, latest } from "./input.ts"

/** What befalls a node is laid at the door of one of them: with more, that takes longer than the run. */
const mostFaults = 400

/** Why such an input cannot be played, in one line, or undefined. */
export const wrongInput = (scenario: Scenario, input: Input): string | undefined => {
  const wrong = wrongWith(scenario, input)
  if (wrong !== undefined) return wrong
  if (input.faults.length > mostFaults)
    return `the input has ${input.faults.length} faults, but the limit is ${mostFaults}`
  const targets = targetsOf(scenario, input)
  for (const fault of input.faults) {
    const line = checkFault(fault, targets)
    if (line !== undefined) return line
  }
  const stranger = input.core.find((node) => !targets.nodes.includes(node))
  if (stranger !== undefined)
    return instead(stranger, targets.nodes, "node", " in the input's core (the nodes that recover)")
  const calls = new Map(
    resolve(scenario, input).flatMap(({ system, clients }) =>
      clients.map(({ id }) => [id, Schema.decodeUnknownOption(system.call)] as const),
    ),
  )
  for (const { id, client, call } of input.operations) {
    const read = calls.get(client)
    if (read === undefined) return instead(client, [...calls.keys()], "client", ` in operation ${quote(id)}`)
    if (Option.isNone(read(call))) return `operation ${quote(id)} is not a valid call for ${scenario.name}`
  }
  return input.until > latest
    ? `the run ends at ${formatTime(input.until)}, but a run lasts at most 24 hours`
    : undefined
}
