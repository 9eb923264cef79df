/** The messages and facts that a report leaves out, so that its diagram shows the system's own layer. */
import type * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { type Fact, tagOf } from "../invariants/facts.ts"
import { DefinitionError } from "./errors.ts"

/** The Schema of a fact or a message, or an `RpcGroup` with the name of one of its requests. */
type RoutineEvent = Fact | readonly [group: RpcGroup.Any, request: string]

/** An event, or the events of a lower layer with the design `choices` that belong to that layer. @internal */
export type RoutineSpec =
  RoutineEvent | { readonly layer: readonly RoutineEvent[]; readonly choices: readonly string[] }

/** The tags of some routine events. Only a lower layer has `choices`. @internal */
export interface Routine {
  readonly tags: readonly string[]
  readonly choices?: readonly string[]
}

/** Resolves a system's list to tags. Throws a `DefinitionError` for an unknown request or design choice. */
export const routineOf = (
  system: string,
  all: readonly RoutineSpec[],
  choices: readonly string[],
): readonly Routine[] => {
  const refuse = (problem: string): never => {
    throw new DefinitionError(`${system}: routine ${problem}`)
  }
  const known = (kind: string, name: string, names: readonly string[]): string =>
    names.includes(name) ? name : refuse(`names the unknown ${kind} "${name}"; use one of: ${names.join(", ")}`)
  const tagOfEvent = (event: unknown): string => {
    if (Schema.isSchema(event) && (event as Fact).fields?._tag !== undefined) return tagOf(event as Fact)
    if (Array.isArray(event) && event[0]?.requests instanceof Map)
      return known("request", event[1], [...event[0].requests.keys()])
    return refuse('must list tagged Schemas, requests such as [Api, "poll"], or { layer, choices }')
  }
  return all.map((each) => {
    const { layer, choices: own, ...others } = Object(each)
    if (!Array.isArray(layer) || !Array.isArray(own) || Object.keys(others).length > 0)
      return { tags: [tagOfEvent(each)] }
    return { tags: layer.map(tagOfEvent), choices: own.map((choice) => known("design choice", choice, choices)) }
  })
}
