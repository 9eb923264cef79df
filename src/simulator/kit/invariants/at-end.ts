/** Final checks: invariants that a client checks with calls of its own, after the faults have stopped. */

import * as Data from "effect/Data"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { callSiteHere, Is } from "#simulator/world"
import { DefinitionError } from "../define/errors.ts"
import type { NodeServices } from "../define/system.ts"
import type { Client } from "../rpc/client.ts"
import type { ClientCall } from "../rpc/codecs.ts"
import type { CompletedOperation } from "./event-streams.ts"
import { always, type FinalCheckSpec, type InvariantSpec } from "./invariant.ts"

/** The failure of a final check whose result is neither a pass nor a violation. */
export class Undecidable extends Data.TaggedError("Undecidable")<{ readonly reason: string }> {}

/** Stands in for a request that the group of a final check has, and that the system's clients lack. */
const lacking = (tag: string) => () => {
  const reason = `its group has ${tag}, but the clients make no such call; pass the system's calls to atEnd, and use client(Group, node) in the check`
  return Effect.fail(new Undecidable({ reason }))
}

export const defaultAttemptMillis = 60_000
const maxAttemptMillis = 3_600_000

/** The options of `atEnd`. */
export interface AtEndOptions {
  /** How long one attempt may take, in simulated time. A plain number is in milliseconds. Default: 1 minute. */
  readonly timeout?: Duration.Input
}

/**
 * An invariant that a client checks after the faults have stopped and all operations have returned. It waits 30 s for them by default, and
 * `history` has the others with an unknown outcome. It is violated if `check` fails with a string. If `check` succeeds with any
 * value, which could mean either verdict, the verdict is unknown.
 *
 * After any other failure, such as a lost connection or the `timeout`, `check` is retried up to 60 times, 1 s apart, for at most 2 minutes.
 * If it never succeeds, the invariant is violated with the last error. If the scenario's own `until` or `settleMillis` ends the run
 * earlier, the verdict is unknown. It is also unknown if `check` fails with the error of an assertion, and passes when it is retried.
 *
 * `group` is the system's `calls`. If it is only a part of them, `history` has only the operations of that part.
 * `check` should only read. Its calls share one id, and other invariants do not see them as operations, so a write can cause a false violation.
 *
 * @example
 * const isKept = atEnd(Register, "An acknowledged write leaves a value.", (client, history) =>
 *   Effect.gen(function* () {
 *     const wasWritten = history.some(({ call, outcome }) => call._tag === "write" && outcome._tag === "ok")
 *     if (wasWritten && (yield* client.read()) === null) return yield* Effect.fail("the register is empty")
 *   }),
 * )
 */
export const atEnd = Is.guard("atEnd", {
  group: Is.group,
  description: Is.string,
  check: Is.callback,
  "options?": Is.struct<AtEndOptions>({ timeout: Is.duration }),
})(
  <R extends Rpc.Any>(
    group: RpcGroup.RpcGroup<R>,
    description: string,
    check: (
      client: Client<R>,
      history: readonly CompletedOperation<R>[],
      // biome-ignore lint/suspicious/noConfusingVoidType: an Effect of any value would be assignable to one of only `void`
    ) => Effect.Effect<void | undefined, unknown, NodeServices>,
    options: AtEndOptions = {},
  ): InvariantSpec => {
    const { timeout = defaultAttemptMillis } = options
    const site = callSiteHere()
    const expectNothing = (value: unknown) => {
      if (value === undefined) return Effect.void
      const problem = Is.mismatch(
        Is.nothing,
        value,
        `the result of its check${site && ` in ${site.replace(/^.*[\\/]|:\d+:\d+$/gs, "")}`}`,
      )
      return Effect.fail(
        new Undecidable({ reason: `${problem}, or yield* Effect.fail with a sentence for a violation` }),
      )
    }
    const timeoutMillis = Duration.toMillis(timeout)
    if (!(timeoutMillis > 0 && timeoutMillis <= maxAttemptMillis))
      throw new DefinitionError(`atEnd: the timeout of “${description}” must be more than 0 and at most 1 hour`)
    const calls = [...group.requests.keys()]
    const plan: FinalCheckSpec["plan"] =
      ({ history }) =>
      (client) => {
        // A server's group can have more requests than its clients make. That matters only if the check uses one.
        const complete = { ...Object.fromEntries(calls.map((tag) => [tag, lacking(tag)])), ...client }
        // A group without any call of the clients would select nothing, and the check would pass for that reason.
        const selects = calls.some((tag) => Object.hasOwn(client, tag))
        const own: readonly unknown[] = history.filter(
          ({ call }) => !selects || calls.includes((call as ClientCall)._tag),
        )
        return Effect.flatMap(check(complete as Client<R>, own as readonly CompletedOperation<R>[]), expectNothing)
      }
    return { ...always(description, () => {}, { assumes: [] }), atEnd: { timeoutMillis, plan } }
  },
)

/** Whether a call runs a final check. */
export const isCheck = (call: unknown): boolean => (call as { readonly _tag?: string } | null)?._tag === "check"
