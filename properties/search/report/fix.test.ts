/** What the FIX of a report says, for each way in which the default design can fare on the same input. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { expect, it } from "vitest"
import { formatReport, reportOf } from "#search/report"
import { always, client, type Designs, defineSystem, serve, successes } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"

const Calls = RpcGroup.make(Rpc.make("get", { success: Schema.String }))
const words = successes(Calls).map(({ response }) => response)
const flawed = { description: "It is flawed.", breaks: ["right"] }
const unspecified = { description: "A.", unspecified: { right: "It makes no promise." } }

/** The server responds with its design value, of which the first is the default. The run has `word=wrong`. */
const fixOf = (values: Designs[string]["values"], alone = false) => {
  const system = defineSystem({
    name: "words",
    description: "A server responds with a word.",
    designs: { word: { values } },
    nodes: { server: ({ design }) => serve(Calls, { get: () => Effect.succeed(design.word) }) },
    calls: Calls,
    client: client(Calls, "server"),
    invariants: {
      right: always("No word is wrong.", ({ on, check }) =>
        on(
          words.filter((word) => word !== "silent"),
          (word) => check(!word.includes("wrong")),
        ),
      ),
      polite: always("No word is rude.", ({ on, check }) => on(words, (word) => check(word !== "rude"))),
    },
  })
  const script = { calls: [{ at: 100, client: 1, call: { _tag: "get" } }], calmAt: 500, until: 2000 } as const
  const scenario = defineScenario({ system, design: { word: "wrong" }, script })
  const result = run(scenario, scenario.script(1))
  const lines = formatReport(reportOf({ ...result, result, invariant: "right" }, { alone }), { width: 200 })
  return lines.find((line) => line.startsWith(" FIX"))?.replace(/ FIX +/, "")
}

it.each([
  [{ good: "A.", fine: "B.", wrong: flawed }, /^word=good: A\.$/],
  [{ silent: "A.", fine: "B.", wrong: flawed }, /^word=silent: A\.$/],
  [{ silent: unspecified, fine: "B.", wrong: flawed }, /^word=fine: B\.$/],
  [{ silent: unspecified, wrong: flawed }, /^word=silent \(unconfirmed\): A\. .* no verdict\.$/],
  [{ "also-wrong": "A.", wrong: flawed }, /^No fix .* \(word=also-wrong\) fails on this input too\.$/],
  [{ "also-wrong": "A.", fine: "B.", wrong: flawed }, /^word=fine: B\.$/],
  [{ rude: "A.", wrong: flawed }, /^No fix .* \(word=rude\) violates polite on this input\.$/],
  [{ wrong: "A.", other: flawed }, /^No fix .* has the default one, so its code must change\.$/],
])("with the values %j, FIX matches %s", (values, expected) => {
  expect(fixOf(values)).toMatch(expected)
})

it("a report without reruns names the default design as unconfirmed", () => {
  expect(fixOf({ good: "A.", wrong: flawed }, true)).toBe("word=good (unconfirmed): A. This input was not run with it.")
})
