/**
 * A test system whose nodes relay letters to `n2`. A lost letter leaves no entry in the causal past of the sender or
 * the receiver.
 */

import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import type { Finding } from "#search/report"
import type { Completion, Invariant, ViolationDetails } from "#simulator/consistency"
import { Kind } from "#simulator/kernel"
import { defineSystem, Refused } from "#simulator/kit"
import { defineScenario, type Input, parseFaults, type Scenario } from "#simulator/run"
import { Network } from "#simulator/world"
import { runValid } from "../../support/run-valid.ts"

/**
 * A liveness property: every letter reaches `n2`. If `proves` is set, its checker supplies evidence for a violation.
 */
const delivered = (proves: boolean): Invariant => ({
  name: "delivered",
  kind: "eventually",
  description: "Every letter is delivered.",
  assumes: [],
  checker: ({ name }) => {
    const open: number[] = []
    let posted = 0
    const proof: ViolationDetails = { evidence: open }
    return {
      see: ({ kind, index, node }) => {
        if (kind === Kind.call) posted = open.push(index)
        if (kind === Kind.deliver && name(node) === "n2") open.shift()
        return undefined
      },
      exercised: () => posted,
      waits: () => (open.length === 0 ? undefined : "a letter is under way"),
      ...(proves && { pending: () => proof }),
    }
  },
})

/**
 * Violated when a client queries `n2` after it has received a letter. The letter's path is only in the past of `n2`.
 */
const empty: Invariant = {
  name: "empty",
  kind: "always",
  description: "The last postman never has a letter.",
  assumes: [],
  checker: () => {
    let answers = 0
    return {
      see: ({ kind, index, value }) => {
        if (kind !== Kind.return) return undefined
        const { outcome } = value as Completion
        if (outcome._tag !== "ok") return undefined
        answers++
        return outcome.value === 0 ? undefined : { because: "it has letters", evidence: [index] }
      },
      exercised: () => answers,
    }
  },
}

const postmen = ["n1", "n2", "n3", "n4", "n5", "n6", "n7"]

const boot = (insists: boolean) =>
  Effect.gen(function* () {
    const network = yield* Network
    let letters = 0
    const handOn = (letter: unknown) =>
      insists
        ? Effect.retry(network.call("n2", letter, { timeout: 100 }), { times: 9 }).pipe(Effect.ignore)
        : network.send("n2", letter)
    yield* network.serve((letter) =>
      network.self !== "n2"
        ? handOn(letter)
        : Effect.sync(() => ((letter as Letter)._tag === "ask" ? letters : ++letters)),
    )
    return yield* Effect.never
  })

const Letters = RpcGroup.make(
  Rpc.make("post", { payload: { to: Schema.String } }),
  Rpc.make("ask", { success: Schema.Int }),
)
type Letter = { readonly _tag: "post"; readonly to: string } | { readonly _tag: "ask" }

const letters = (insists: boolean, invariant: Invariant) =>
  defineScenario({
    summary: "letters that are handed on",
    system: defineSystem({
      name: "letters",
      description: "Postmen take letters and hand them on to the last of them.",
      nodes: { postman: { names: postmen, program: boot(insists) } },
      calls: Letters,
      client: Effect.map(Network, (network) => ({
        post: ({ to }) =>
          Effect.andThen(network.send(to, { _tag: "post", to }), Effect.fail(new Refused({ reason: "no response" }))),
        ask: () => Effect.map(network.call("n2", { _tag: "ask" }, { timeout: 100 }), Number),
      })),
      invariants: { [invariant.name]: invariant },
    }),
  })

const runWith = (
  scenario: Scenario,
  spelled: string,
  calls: readonly (readonly [at: number, call: Letter])[],
): Finding => {
  const faults = parseFaults(spelled)
  if (faults._tag === "Failure") throw new Error(faults.failure)
  const operations = calls.map(([at, call], nth) => ({ id: `o${nth + 1}`, client: "c1", at: at * 1000, call }))
  const input: Input = { ...scenario.script(1), operations, faults: faults.success }
  return { scenario, input, result: runValid(scenario, input), invariant: scenario.about[0] ?? "" }
}

/** One letter is posted at 200 ms and relayed once, under the given faults. */
export const lostLetter = (faults: string, proves: boolean): Finding =>
  runWith(letters(false, delivered(proves)), faults, [[200, { _tag: "post", to: "n1" }]])

/** Six letters are retried until `n2` restarts, and then a client queries `n2`. */
export const lateLetters = (): Finding =>
  runWith(letters(true, empty), "crash:n2@100+350", [
    ...postmen.filter((id) => id !== "n2").map((to) => [200, { _tag: "post", to }] as const),
    [1500, { _tag: "ask" }],
  ])
