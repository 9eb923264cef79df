/**
 * Extracts the client history from a trace, for tests that check whole runs. Times are in microseconds. An operation
 * that never returned is unknown.
 */

import { type Called, type History, type Outcome, type Recorded, type Returned, unknown } from "#consistency"
import { type Entry, Kind } from "#sim"

/** An operation in the terms of a model. */
export interface Operated<Input, Output> {
  readonly input: Input
  readonly outcome: Outcome<Output>
}

/** Translates a call and its outcome into zero or more consecutive operations of a model. */
export type Understand<Input, Output> = (returned: Returned) => readonly Operated<Input, Output>[]

/** `name` returns the id of the node at an index. The second operation of the call `o1` gets the id `o1.2`. */
export const historyOf = <Input, Output>(
  trace: Iterable<Entry>,
  name: (node: number) => string,
  understand: Understand<Input, Output>,
): History<Input, Output> => {
  const calls = new Map<string, Called & Pick<Recorded, "process" | "calledAt">>()
  const returns = new Map<string, { readonly outcome: Outcome; readonly returnedAt: number }>()
  for (const { kind, node, at, value } of trace) {
    if (kind === Kind.call) {
      const { id, call } = value as Called
      calls.set(id, { id, call, process: name(node), calledAt: at })
    } else if (kind === Kind.return) {
      const { id, outcome } = value as Returned
      returns.set(id, { outcome, returnedAt: at })
    }
  }
  return [...calls.values()].flatMap(({ id, call, process, calledAt }) => {
    const { outcome, returnedAt } = returns.get(id) ?? {
      outcome: unknown("never returned"),
      returnedAt: Number.POSITIVE_INFINITY,
    }
    return understand({ id, call, outcome }).map((operated, nth) => ({
      id: nth === 0 ? id : `${id}.${nth + 1}`,
      process,
      calledAt,
      returnedAt,
      ...operated,
    }))
  })
}
