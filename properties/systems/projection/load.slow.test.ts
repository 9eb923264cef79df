/** The invariants allow a correct system the time that conflicts, a backlog and removals take, on any disk and network. */
import * as Effect from "effect/Effect"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { Unknown } from "#simulator/kit"
import { defineScenario, every, run, type Script, type ScriptCall } from "#simulator/run"
import { CommandHandler } from "../../../src/systems/projection/algorithm/command-handler.ts"
import { Catalogue } from "../../../src/systems/projection/extensions/catalogue.ts"
import { projection } from "../../../src/systems/projection/index.ts"
import { violated } from "../play.ts"

type Spec = Parameters<typeof defineScenario<typeof projection>>[0]

const violatedIn = (
  setup: Pick<Spec, "parameters" | "topology">,
  script: Omit<Script<ScriptCall["call"]>, "until"> & { readonly calmAt: number },
) => {
  const scenario = defineScenario({
    system: projection,
    ...setup,
    script: { ...script, until: script.calmAt + 30_000 },
  })
  return violated(run(scenario, scenario.script(1), { digest: false, metrics: false }))
}

const add = (at: number, client: number, payment: number, product = 0): ScriptCall => ({
  at,
  client,
  call: { _tag: "add", payment, product, euros: 1 },
})

describe("a command may starve on conflicts", () => {
  it.for([
    { query: 50, clients: 3 },
    { query: 85, clients: 4 },
    { query: 100, clients: 4 },
  ])("among $clients clients of a store that needs $query ms for a request", (parameters) => {
    const calls = [1, 2, 3, 4]
      .slice(0, parameters.clients)
      .map((client) => every(500, 12, (at) => add(at, client, 0), 500))
    expect(violatedIn({ parameters }, { calls, calmAt: 6500 })).toEqual([])
  })
})

describe.for([
  { cost: "a sync for each event", events: 1000, gap: 20, parameters: {}, topology: {} },
  { cost: "a slow disk", events: 200, gap: 40, parameters: {}, topology: { sync: [15, 19] } },
  {
    cost: "a round trip for each event",
    events: 500,
    gap: 25,
    parameters: { batch: 1 },
    topology: { local: [3, 4], remote: [3, 4], sync: [0, 0] },
  },
] as const)("a backlog that takes seconds because of $cost", ({ events, gap, parameters, topology }) => {
  const end = 500 + events * gap
  const calmAt = end + 8000
  const additions = (productOf: (nth: number) => number, count: number = events) =>
    every(gap, count, (at, nth) => add(at, 1, nth % 4, productOf(nth)), 500)
  const withdraw = { at: end + 500, client: 2, call: { _tag: "withdraw", product: 0 } }
  const withCatalogue = { parameters: { ...parameters, catalogue: 1 }, topology }

  it("may delay a view after a crash", () => {
    const script = { calls: [additions(() => 0)], faults: `crash:p1@600+${end}`, calmAt }
    expect(violatedIn({ parameters, topology }, script)).toEqual([])
  })

  it("may make a query time out after a wipe", () => {
    const query = { at: end + 800, client: 2, call: { _tag: "show", payment: 0 } }
    const script = { calls: [additions(() => 0), query], faults: `wipe:p1@${end}+50`, calmAt }
    expect(violatedIn({ parameters, topology }, script)).toEqual([])
  })

  it("may delay a removal after a wipe", () => {
    const calls = [additions((nth) => Math.min(nth, 1)), withdraw]
    expect(violatedIn(withCatalogue, { calls, faults: `wipe:products@${end + 400}+50`, calmAt })).toEqual([])
  })

  it("may delay the last of 200 removals", () => {
    expect(violatedIn(withCatalogue, { calls: [additions(() => 0, 200), withdraw], calmAt })).toEqual([])
  })
})

describe("these allowances do not excuse", () => {
  it("a command that gives up after its first conflict", () => {
    const bug = vi.spyOn(CommandHandler.prototype, "send").mockImplementation(function* (this: CommandHandler, append) {
      const giveUp = () => Effect.fail(new Unknown({ reason: "conflict" }))
      return yield* Effect.catchTag(this.store.append(append), "Conflict", giveUp) as Effect.Effect<number>
    })
    onTestFinished(() => bug.mockRestore())
    expect(violatedIn({}, { calls: [add(1000, 1, 0), add(1000, 2, 0)], calmAt: 5000 })).toEqual(["available"])
  })

  it.for([
    { when: "beside other events", at: 1000, delay: 1300, more: every(10, 300, (at) => add(at, 2, 1, 1), 900) },
    { when: "after a restart", at: 20_100, delay: 5000, more: add(20_020, 2, 1, 1), faults: "crash:products@20s+100" },
  ])("a catalogue that begins its removal late, $when", ({ at, delay, more, faults = "" }) => {
    const { awaitDangling } = Catalogue.prototype
    const bug = vi.spyOn(Catalogue.prototype, "awaitDangling").mockImplementation(function* (this: Catalogue) {
      yield* awaitDangling.call(this)
      yield* Effect.sleep(delay)
    })
    onTestFinished(() => bug.mockRestore())
    const calls = [add(300, 1, 0), { at, client: 1, call: { _tag: "withdraw", product: 0 } }, more]
    const script = { calls, faults, calmAt: at + 8000 }
    expect(violatedIn({ parameters: { catalogue: 1 } }, script)).toEqual(["references-dangle-briefly"])
  })
})
