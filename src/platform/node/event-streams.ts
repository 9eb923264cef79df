/** The event streams and invariants of `defineNodeSystem`. They present the calls of the kit as plain data. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import type { Completion, Model, Outcome } from "#simulator/consistency"
import {
  type AtEndOptions,
  type AvailableOptions,
  atEnd,
  available,
  availableOptions,
  calls,
  type DuringFaultsOf,
  type Events,
  type EventuallyOptions,
  events,
  expectIn,
  facts,
  type InvariantSpec,
  Is,
  linearizable,
  noLostWrites,
  returns,
  successes,
  Undecidable,
} from "#simulator/kit"
import { asJson } from "./copies.ts"
import { failureOf, resultOf } from "./programs.ts"
import { RecordedValue } from "./server-node.ts"

/** An operation of a client. `response` is set if the outcome is `ok`, and `reason` otherwise. */
export type NodeOperation<Inputs> = {
  readonly [Name in keyof Inputs & string]: {
    readonly id: string
    /** The name of the call. */
    readonly name: Name
    readonly input: Inputs[Name]
    readonly outcome: "ok" | "refused" | "unknown"
    readonly response?: unknown
    readonly reason?: string
  }
}[keyof Inputs & string]

/** The event streams that the invariants of a `NodeSystemSpec` observe. `Inputs` has the type of each call's input. */
export interface NodeSystemEvents<Inputs> {
  /** Emits when a client starts the call. `id` identifies the operation. */
  readonly calls: <Name extends keyof Inputs & string>(
    name: Name,
  ) => Events<{ readonly id: string; readonly input: Inputs[Name] }>
  /**
   * Emits when the client's function returns. `response` is its result, copied as JSON. NaN, infinities and bigints become strings, and
   * a Set or a Map becomes an array. An error keeps its `name` and `message`, and a response of `fetch` its `ok` and `status`. A result with a
   * promise, or with a cycle as in a response of axios, violates `no-defects`.
   */
  readonly successes: <Name extends keyof Inputs & string>(
    name: Name,
  ) => Events<{ readonly id: string; readonly input: Inputs[Name]; readonly response: unknown }>
  /** Emits when the client's function throws. The outcome is `refused` for an error whose name is `Refused`, and `unknown` for any other. */
  readonly failures: <Name extends keyof Inputs & string>(
    name: Name,
  ) => Events<{ readonly id: string; readonly input: Inputs[Name]; readonly outcome: "refused" | "unknown" }>
  /** Emits the values that programs pass to `record` under this name. */
  readonly facts: (name: string) => Events<unknown>
  /**
   * Creates an invariant about the final state. `check` runs on a client after the faults have stopped, and receives the operations in the
   * order in which they ended. It returns a sentence if the invariant is violated, and otherwise nothing or `false`. If it throws or takes
   * longer than `timeout`, it is retried every second, for up to 15 minutes. Then it is violated, with its last error.
   * If an assertion fails and a retry passes, the verdict is unknown.
   */
  readonly atEnd: (
    description: string,
    check: (history: readonly NodeOperation<Inputs>[]) => Promise<string | false | undefined> | Promise<void>,
    options?: AtEndOptions,
  ) => InvariantSpec
  /**
   * Creates the invariant that calls succeed before the first fault, and again after the faults. To check that, the clients repeat the
   * last calls that failed. A call fails if its function throws, and must return within 30 s after the faults.
   * The options are those of `Invariant.available`.
   */
  readonly available: (
    description: string,
    options?: Omit<AvailableOptions<Rpc.Any>, "mayFail" | "duringFaults" | "exempt"> & {
      readonly duringFaults?: DuringFaultsOf<Pick<NodeOperation<Inputs>, "id" | "name" | "input">>
      readonly mayFail?: (operation: NodeOperation<Inputs>) => boolean
    },
  ) => InvariantSpec
  /**
   * Creates the invariant that every acknowledged write is there after the faults, as `Invariant.noLostWrites` does. `stored` is a stream of
   * lists, or an async function that runs on a client and returns the keys of all writes.
   */
  readonly noLostWrites: (
    description: string,
    acknowledged: Events<unknown>,
    stored: Events<readonly unknown[]> | (() => Promise<unknown>),
    options?: EventuallyOptions,
  ) => InvariantSpec
  /**
   * Creates the invariant that the calls are linearizable for a model. By default, the call `write` with the input 7 is the model's
   * `{ _tag: "write", value: 7 }`, and the fields of an object are copied. `input` replaces that translation, and returns undefined to skip a call.
   * A call whose input is a plain key needs that, as in `{ _tag: "get", key: input }`. `output` translates a response.
   */
  readonly linearizable: <State, Input, Output>(
    model: Model<State, Input, Output>,
    translate?: {
      readonly input?: (operation: NodeOperation<Inputs>) => Input | undefined
      readonly output?: (operation: NodeOperation<Inputs>) => Output
    },
  ) => InvariantSpec
}

export const groupOf = (names: readonly string[]) =>
  RpcGroup.make(...names.map((name) => Rpc.make(name, { payload: { input: Schema.Unknown }, success: Schema.Unknown })))

const guardMethods = Is.methods<NodeSystemEvents<never>>({
  calls: { name: Is.string },
  successes: { name: Is.string },
  failures: { name: Is.string },
  facts: { name: Is.string },
  atEnd: { description: Is.string, check: Is.callback, "options?": Is.object },
  available: { description: Is.string, "options?": availableOptions },
  linearizable: { model: Is.model, "translate?": Is.struct({ input: Is.callback, output: Is.callback }) },
})

/** The streams of a system. They add the name of each fact that they read to `factNames`. */
export const eventsOf: typeof uncheckedEventsOf = (group, factNames) =>
  guardMethods(uncheckedEventsOf(group, factNames))

const uncheckedEventsOf = (
  group: ReturnType<typeof groupOf>,
  factNames: Set<string>,
): NodeSystemEvents<Record<string, unknown>> => ({
  calls: (name) => calls(group, name).map(({ id, call }) => ({ id, input: inputOf(call) })),
  successes: (name) => successes(group, name).map(({ id, call, response }) => ({ id, input: inputOf(call), response })),
  failures: (name) =>
    returns(group, name).map(({ id, call, outcome }) =>
      outcome._tag === "ok" ? undefined : { id, input: inputOf(call), outcome: outcome._tag },
    ),
  facts: (name) => {
    factNames.add(name)
    const { topics, to } = facts(RecordedValue).map((fact) => (fact.name === name ? fact.value : undefined))
    return events(topics, to, name)
  },
  atEnd: (description, check, options) => {
    const failure = (cause: unknown) => ({ reason: failureOf(cause).reason, cause })
    const attempt = (history: readonly Completion[]) =>
      Effect.tryPromise({ try: async () => check(history.map(operationOf)), catch: failure })
    return atEnd(group, description, (_, history) => Effect.flatMap(attempt(history), verdictOf), options)
  },
  noLostWrites: (description, acknowledged, stored, options) => {
    if (typeof stored !== "function") return noLostWrites(description, acknowledged, stored, options)
    expectIn("noLostWrites")(
      group.requests.size > 0,
      "a function needs a client to run on; add calls and client, or pass a stream",
    )
    // A list that cannot be copied does not show that a write is lost.
    const read = Effect.catchDefect(resultOf("final read of noLostWrites", stored), (error) =>
      Effect.fail(new Undecidable({ reason: (error as Error).message })),
    )
    return noLostWrites(description, acknowledged, read, options)
  },
  available: (description, options) => {
    const { duringFaults, ...others } = options ?? {}
    return available(description, group, {
      ...others,
      ...(duringFaults && {
        duringFaults: (run) => {
          const promise = duringFaults(run)
          return {
            ...promise,
            needs: (each, health) => promise.needs({ ...callOf(each), client: each.client }, health),
          }
        },
      }),
      recovers: others.recovers ?? true,
      mayFail: (operation) => others.mayFail?.(operationOf(operation)) ?? false,
    })
  },
  linearizable: <State, Input, Output>(
    model: Model<State, Input, Output>,
    {
      input = modelInputOf as (operation: AnyOperation) => Input | undefined,
      output = ({ response }: AnyOperation) => response as Output,
    } = {},
  ) =>
    linearizable(model, group, (returned) => {
      const operation = operationOf(returned)
      const translated = input(operation)
      if (translated === undefined) return undefined
      const outcome: Outcome<Output> =
        returned.outcome._tag === "ok" ? { _tag: "ok", value: output(operation) } : returned.outcome
      return { input: translated, outcome }
    }),
})

type AnyOperation = NodeOperation<Record<string, unknown>>

/** Copies the values, so that an invariant cannot change the trace. */
const callOf = ({ id, call }: Pick<Completion, "id" | "call">) => ({
  id,
  name: (call as { readonly _tag: string })._tag,
  input: asJson(inputOf(call as object)),
})

const operationOf = ({ outcome, ...operation }: Completion): AnyOperation => ({
  ...callOf(operation),
  outcome: outcome._tag,
  ...(outcome._tag === "ok" ? { response: asJson(outcome.value) } : { reason: outcome.reason }),
})

const modelInputOf = ({ name, input }: AnyOperation): object =>
  typeof input === "object" && input !== null && !Array.isArray(input)
    ? { ...input, _tag: name }
    : { _tag: name, value: input }

/** Interprets the result of a final check. A result such as `true` or an `Error` could mean either verdict, so it must not pass. */
const verdictOf = (result: unknown): Effect.Effect<void, string | Undecidable> => {
  if (typeof result === "string") return Effect.fail(result || "the check returned an empty string")
  if (result === undefined || result === null || result === false) return Effect.void
  const what = typeof result === "object" ? "an object" : `a ${typeof result}`
  return Effect.fail(
    new Undecidable({ reason: `its check returned ${what}; return a sentence for a violation, and nothing otherwise` }),
  )
}

export const inputOf = (call: object): unknown => (call as { readonly input: unknown }).input
