/** An application instance reports only outcomes that it knows, and decides again after a write conflict. */
import * as Clock from "effect/Clock"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { describe, expect, it } from "vitest"
import type { Outcome } from "#simulator/consistency"
import { CallTimeout, type Network } from "#simulator/world"
import { projection } from "#systems/projection"
import { type Append, Conflict, type Loaded } from "../../../src/systems/projection/algorithm/messages.ts"
import { initialState } from "../../../src/systems/projection/algorithm/payments.ts"
import { onMachine } from "../../support/fixtures/machine.ts"

/** The store's responses, one per request: the loaded state, a position, an error, or no response. */
type Script = readonly (Loaded | number | object | "timeout")[]

const loaded = (more: Partial<Loaded> = {}): Loaded => ({
  version: 0,
  state: initialState,
  events: [],
  head: 0,
  duplicateOf: 0,
  ...more,
})

/** A clock that advances only on `sleep`. */
const clock = (): Clock.Clock => {
  let now = 0
  const nanos = () => BigInt(now) * 1_000_000n
  return {
    currentTimeMillisUnsafe: () => now,
    currentTimeMillis: Effect.sync(() => now),
    currentTimeNanosUnsafe: nanos,
    currentTimeNanos: Effect.sync(nanos),
    monotonicTimeNanosUnsafe: nanos,
    monotonicTimeNanos: Effect.sync(nanos),
    sleep: (duration) =>
      Effect.sync(() => {
        now += Duration.toMillis(duration)
      }),
  } as Clock.Clock
}

/** Runs a call against a store that responds from the script, and then stops responding. */
const perform = async (call: object, script: Script) => {
  const requests: { readonly _tag: string; readonly payload: Append }[] = []
  const network: Network["Service"] = {
    self: "c1",
    memory: new Map(),
    send: () => Effect.void,
    sendUnsafe: () => {},
    open: () => ({ send: () => {}, hasArrived: () => true }),
    lookup: (host) => [host],
    addressOf: (id) => id,
    claim: () => {},
    installTcp: () => {},
    trace: () => {},
    isServing: () => false,
    serve: () => Effect.void,
    call: () => Effect.never,
    ask: (to, message, { timeout }, resume) => {
      const response = script[requests.length] ?? "timeout"
      requests.push(message as (typeof requests)[number])
      resume(response === "timeout" ? Exit.fail(new CallTimeout({ to, millis: timeout })) : Exit.succeed(response))
    },
  }
  const size = Object.fromEntries(
    Object.entries(projection.parameters).map(([name, { default: value }]) => [name, value]),
  )
  const peers = projection.nodes(size).map(({ id }) => id)
  const design = Object.fromEntries(
    Object.entries(projection.designs).map(([choice, { default: value }]) => [choice, value]),
  )
  const session = projection.session({ id: "c1", peers, parameters: size, design })
  const outcome: Outcome = await Effect.runPromise(
    projection.perform(call, session, "a1").pipe(onMachine(network), Effect.provideService(Clock.Clock, clock())),
  )
  return { outcome, appended: requests.flatMap((message) => (message._tag === "append" ? [message.payload] : [])) }
}

const add = { _tag: "add", payment: 1, product: 0, euros: 5, build: 2, currency: "EUR" } as const
const settle = { _tag: "settle", payment: 1 } as const
const paid = { ...initialState, items: 1, total: 500 }
const appended = 7

describe("a command", () => {
  it.each<readonly [string, object, Script, Outcome["_tag"]]>([
    ["is accepted", add, [loaded(), appended], "ok"],
    ["is invalid", { ...add, euros: 0 }, [loaded(), appended], "refused"],
    ["targets a closed payment", add, [loaded({ state: { ...paid, closed: true } })], "refused"],
    ["gets no response", settle, [loaded({ state: paid }), "timeout"], "unknown"],
    ["never reaches the store", settle, ["timeout", "timeout"], "unknown"],
    [
      "is invalid after a timeout, and its late append would have a stale version",
      add,
      [loaded(), "timeout", loaded({ version: 1, state: { ...paid, closed: true } })],
      "refused",
    ],
    [
      "is invalid after a timeout, and its late append has no version check",
      { _tag: "label", product: 0 },
      [loaded(), "timeout", loaded({ version: 1, state: { ...initialState, closed: true } })],
      "unknown",
    ],
    [
      "gets no response, but is in the log",
      settle,
      [loaded({ state: paid }), "timeout", loaded({ state: { ...paid, closed: true }, duplicateOf: 7 })],
      "ok",
    ],
  ])("that %s", async (_, call, script, expected) => {
    expect((await perform(call, script)).outcome._tag).toBe(expected)
  })

  it("is retried with the same request id on the new state after a conflict", async () => {
    const conflict = { _tag: "~failure", error: { ...new Conflict({ version: 1 }) } }
    const script = [loaded(), conflict, loaded({ version: 1, state: paid }), appended]
    const { appended: all } = await perform(add, script)
    expect(all.map(({ expected, request }) => [expected, request])).toEqual([
      [0, "a1"],
      [1, "a1"],
    ])
    expect(all.map(({ body }) => body._tag === "added" && body.total)).toEqual([500, 1000])
  })
})
