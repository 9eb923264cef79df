/** The `WHY` and the `HINT` of a report blame only what no rerun has cleared. */
import { Clock, Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { formatReport, reportOf } from "#search/report"
import { always, available, client, type Design, defineSystem, serve, successes } from "#simulator/kit"
import { type AnySystem, defineScenario, run } from "#simulator/run"

const reportUnder = (system: AnySystem, design: Design, invariant: string) => {
  const script = { calls: [{ at: 100, client: 1, call: { _tag: "get" } }], calmAt: 500, until: 40_000 }
  const scenario = defineScenario({ system, design, script })
  const result = run(scenario, scenario.script(1))
  return reportOf({ ...result, result, invariant })
}

const Words = RpcGroup.make(Rpc.make("get", { success: Schema.String }))
const choice = { values: { good: "It is good.", bad: { description: "It is bad.", breaks: ["right"] } } }

/** The word of the server for each set of flaws: none, only `a`, only `b`, and both, which the reported run has. */
const blamedWith = (words: { readonly none: string; readonly a: string; readonly b: string }) => {
  const wordOf = ({ a, b }: Design) => {
    if (a === "good") return b === "good" ? words.none : words.b
    return b === "good" ? words.a : "wrong"
  }
  const forbids = (word: string) =>
    always(`No word is ${word}.`, ({ on, check }) => on(successes(Words), ({ response }) => check(response !== word)))
  const system = defineSystem({
    name: "words",
    description: "A server responds with a word.",
    designs: { a: choice, b: choice },
    nodes: { server: ({ design }) => serve(Words, { get: () => Effect.succeed(wordOf(design)) }) },
    calls: Words,
    client: client(Words, "server"),
    invariants: { right: forbids("wrong"), polite: forbids("rude") },
  })
  const report = reportUnder(system, { a: "bad", b: "bad" }, "right")
  const [, setting] = /^ WHY +(.+?):/m.exec(formatReport(report).join("\n")) ?? []
  return setting
}

it("WHY blames no choice if the default design fails too, whatever the designs in between do", () => {
  const failing = fc.constantFrom("wrong", "rude")
  return fc.assert(
    fc.property(failing, failing, (a, b) => void expect(blamedWith({ none: "wrong", a, b })).toBeUndefined()),
    { numRuns: 12 },
  )
})

it.each([
  ["the flaw whose removal fixes the run", { none: "fine", a: "wrong", b: "fine" }, "a=bad"],
  ["the flaw whose removal only trades the violation", { none: "rude", a: "wrong", b: "rude" }, "a=bad"],
  ["two flaws that each suffice", { none: "fine", a: "wrong", b: "wrong" }, "a=bad b=bad"],
  ["two flaws that each suffice, also without a fix", { none: "rude", a: "wrong", b: "wrong" }, "a=bad b=bad"],
])("WHY blames %s", (_, words, setting) => expect(blamedWith(words)).toBe(setting))

const Gets = RpcGroup.make(Rpc.make("get"))

/** A server that ignores every call in its first `millis` ms, from the time `from` on. */
const hintIfIgnoringFor = (millis: number, design: Design = {}, from = 0, startup = 0) => {
  const isIgnored = (time: number) => time >= from && time < millis
  const handlers = Effect.map(Clock.currentTimeMillis, (start) => ({
    get: () => Effect.flatMap(Clock.currentTimeMillis, (now) => (isIgnored(now - start) ? Effect.never : Effect.void)),
  }))
  const system = defineSystem({
    name: "cold",
    description: "A server ignores its first calls.",
    designs: { locks: { values: { good: "It is good.", bad: { description: "It is bad.", breaks: ["available"] } } } },
    nodes: { server: serve(Gets, handlers) },
    calls: Gets,
    client: client(Gets, "server"),
    invariants: { available: available("Calls succeed.", Gets, { startup }) },
  })
  return reportUnder(system, design, "available").hint
}

it("HINT names the option startup, and no option of Node programs, for a slow start of any length", () =>
  fc.assert(
    fc.property(fc.integer({ min: 300, max: 100_000 }), (millis) => {
      expect(hintIfIgnoringFor(millis)).toMatch(/^The same calls pass if .* the option startup\.$/)
    }),
    { numRuns: 10 },
  ))

it("HINT stays if the option startup is a little too short", () =>
  expect(hintIfIgnoringFor(150, {}, 0, 100)).toContain("the option startup"))

it("HINT blames no slow start if later calls fail too, if earlier ones pass, or if the design has a declared flaw", () => {
  expect(hintIfIgnoringFor(Number.POSITIVE_INFINITY)).toBeUndefined()
  expect(hintIfIgnoringFor(300, {}, 90)).toBeUndefined()
  expect(hintIfIgnoringFor(300, { locks: "bad" })).toBeUndefined()
})
