/** Tests how a card is computed, on a small store: its cause, its fix, and when the written card applies. */

import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import { cardInSteps, cardOf } from "#search/report"
import { Kind } from "#simulator/kernel"
import { always, client, defineSystem, durable, responses, sentRequests, serve, successes } from "#simulator/kit"
import {
  type Card,
  type CardSpec,
  defineScenario,
  type Input,
  mark,
  prose,
  type Scenario,
  type ScriptCall,
  sequence,
  withinEvents,
} from "#simulator/run"
import { finish } from "#simulator/util"
import { read } from "../../../src/search/report/card/rerunner.ts"
import { writtenCard } from "../../../src/search/report/card/written-card.ts"
import { runValid } from "../../support/run-valid.ts"

const Store = RpcGroup.make(
  Rpc.make("write", { payload: { value: Schema.Int } }),
  Rpc.make("read", { success: Schema.Int }),
  Rpc.make("compact"),
)

const breaks = ["reads-see-writes"] as const

const store = defineSystem({
  name: "store",
  description: "A server stores one value.",
  parameters: { unused: { min: 1, max: 9 } },
  designs: {
    storage: {
      values: {
        disk: "The value is on disk.",
        mirror: "The value is on 2 disks.",
        cheap: { description: "The value is on a cheap disk.", breaks },
        memory: { description: "The value is in memory.", breaks },
        cache: { description: "The value is in a cache.", breaks },
      },
    },
    compaction: { values: { careful: "It keeps the value.", lossy: { description: "It drops the value.", breaks } } },
  },
  nodes: {
    server: ({ design }) =>
      serve(
        Store,
        Effect.map(durable("/value", Schema.Int, 0), (saved) => {
          let current = design.storage === "memory" || design.storage === "cache" ? 0 : saved.value
          const write = (value: number) =>
            Effect.map(saved.set(value), () => {
              current = value
            })
          return {
            write: ({ value }) => write(value),
            read: () => Effect.sync(() => current),
            compact: () => write(design.compaction === "lossy" ? 0 : current),
          }
        }),
      ),
  },
  calls: Store,
  client: client(Store, "server"),
  invariants: {
    "reads-see-writes": always("A read returns the last value that was written.", ({ on, check }) => {
      let last = 0
      on(successes(Store, "write"), ({ call }) => {
        last = call.value
      })
      on(successes(Store, "read"), ({ response }) => check(response === last, () => `a read returns ${response}`))
    }),
  },
})

const call = (at: number, _tag: string, more = {}): ScriptCall => ({ at, client: 1, call: { _tag, ...more } })
const writeAndRead = [call(100, "write", { value: 7 }), call(900, "read")]
const crash = "crash:server@300+100"

const written: CardSpec = {
  concept: "Durability",
  hook: "a restart forgets",
  headings: ["Memory", "Disk"],
  views: (run) => [
    sequence(
      run,
      { actors: { c1: "client", server: "store" }, bands: run.bands() },
      sentRequests(Store, "write").map(({ request }) => `x = ${request.value}`),
      responses(Store, "read").map((reply) => mark(reply.isOk ? `x is ${reply.response}` : "error", "plain", 1)),
    ),
  ],
  text: (problem, fix) => ({
    answer: prose`It reads ${problem.last(successes(Store, "read")).value.response}.`,
    steps: ["The server forgets."],
    why: "Memory is volatile.",
    fix: prose`${fix.operations(Store).length} operations succeed.`,
    price: prose`${fix.metric("answered")} are answered, with parameter ${fix.parameter("unused")}.`,
  }),
  read: "A book",
}

const scenarioWith = (design: object, faults?: string, more: object = {}, calls = writeAndRead): Scenario =>
  defineScenario({
    system: store,
    design,
    expects: "violated",
    opening: { at: 0, question: "What does it read?" },
    script: { calls, ...(faults !== undefined && { faults }), calmAt: 1000, until: 3000 },
    ...more,
  })

const resultOf = (scenario: Scenario, changes: Partial<Input> = {}) =>
  runValid(scenario, { ...scenario.script(1), ...changes })
const cardFor = (scenario: Scenario, changes?: Partial<Input>): Card =>
  cardOf(resultOf(scenario, changes)) ?? expect.fail("There is no card.")
const textOf = ({ problem, fix }: Card, label: string) =>
  [...problem.lines, ...(fix?.lines ?? [])].find((line) => line.label === label)?.text
const labelsOf = (side: Card["fix"]) =>
  side?.views.flatMap((view) => (view.kind === "sequence" ? view.rows.map(({ label }) => label) : []))

const memory = { storage: "memory" }

describe("the cause", () => {
  it("is one of 2 faults that each suffice, and the others are not drawn", () => {
    const card = cardFor(scenarioWith(memory, `skew:server=+5ms@0,${crash},crash:server@600+100`))
    expect(textOf(card, "Rerun")).toBe(
      "Also fails with “crash server at 300 ms for 100 ms” alone. Passes with no faults.",
    )
    expect(card.problem.views).toMatchObject([{ bands: [{ from: 0.3, to: 0.4 }] }])
  })

  it("is shown in the given run if the needed faults alone would violate the invariant at another time", () => {
    const calls = [...writeAndRead, call(500, "read")].toSorted((a, b) => a.at - b.at)
    const card = cardFor(scenarioWith(memory, `crash:server@600+100,${crash}`, {}, calls))
    expect(textOf(card, "Rerun")).toMatch(/^Also fails with “crash server at 600 ms for 100 ms” alone/)
    expect(card.problem.views).toMatchObject([{ bands: [{ from: 0.3 }] }])
  })

  it("names a fault of one message by its link and time, and not by its key", () => {
    const calls = [...writeAndRead, { ...call(200, "write", { value: 8 }), client: 2 }].toSorted((a, b) => a.at - b.at)
    const { trace, keyOf } = resultOf(scenarioWith({}, undefined, {}, calls))
    const first = [...trace].find(({ kind }) => kind === Kind.send) ?? expect.fail("No message is sent.")
    const card = cardFor(scenarioWith({}, `late:c1->server#${keyOf(first.n)}=400ms@0`, {}, calls))
    expect(textOf(card, "Rerun")).toMatch(/^Passes without “[a-z ]+ c1→server [^#]*at 100 ms”\.$/)
  })

  it("may be an operation that the checker's evidence lacks", () => {
    const calls = [...writeAndRead, call(200, "write", { value: 7 }), call(500, "compact"), call(600, "read")]
    const card = cardFor(
      scenarioWith(
        { compaction: "lossy" },
        crash,
        {},
        calls.toSorted((a, b) => a.at - b.at),
      ),
    )
    expect(textOf(card, "Rerun")).toBe("Passes without the call “compact”. Still fails without “crash server”.")
    expect(JSON.stringify(card.problem.views)).toContain("compact")
    expect(textOf(card, "What")).not.toContain("the violation needs")
  })
})

describe("the fix", () => {
  it("is a correct value that passes, and the other values are classified", () => {
    const card = cardFor(scenarioWith(memory, crash))
    expect([card.problem.setting, textOf(card, "Why")]).toEqual(["storage=memory", "The value is in memory."])
    expect(card.fix?.lines.map(({ mark, text }) => [mark, text])).toEqual([
      [undefined, "The value is on disk."],
      ["passes", "storage=mirror also fixes it."],
      ["fails", "storage=cache does not fix it."],
    ])
  })

  it("changes all choices if no single one suffices", () => {
    const calls = writeAndRead.toSpliced(1, 0, call(500, "compact"))
    const { fix } = cardFor(scenarioWith({ ...memory, compaction: "lossy" }, crash, {}, calls))
    expect(fix?.setting).toBe("storage=disk compaction=careful")
  })

  it.each([
    ["storage=mirror", "storage=mirror"],
    ["storage=cheap", "storage=disk"],
  ])("is the preferred %s only if that is correct", (prefer, setting) => {
    expect(cardFor(scenarioWith(memory, crash, { card: { ...written, prefer } })).fix?.setting).toBe(setting)
  })

  it("is missing if the correct design fails too", () => {
    expect(cardFor(scenarioWith({}, "wipe:server@300+100")).fix).toBeUndefined()
  })
})

describe("the written card", () => {
  const scenario = scenarioWith(memory, crash, { card: written })

  it("draws both runs, and pins steps only on the left", () => {
    const card = cardFor(scenario)
    expect([card.question, card.answer, textOf(card, "Fix")]).toEqual([
      "What does it read?",
      "It reads 0.",
      "2 operations succeed.",
    ])
    expect([card.problem, card.fix].map(labelsOf)).toEqual([
      ["x = 7", "crash server", "x is 0"],
      ["x = 7", "crash server", "x is 7"],
    ])
    expect([card.problem, card.fix].map((side) => JSON.stringify(side?.views).includes('"step":1'))).toEqual([
      true,
      false,
    ])
  })

  it("is the same for an extended script", () => {
    expect(cardFor(scenario, scenario.script(1, 5_000_000))).toEqual(cardFor(scenario))
  })

  it("gives each step the time of its pin, unless the card states one", () => {
    const timed: CardSpec = { ...written, text: (...runs) => ({ ...written.text(...runs), times: { 1: 0.35 } }) }
    expect(cardFor(scenario).problem.lines[0]?.at).toBeCloseTo(0.9, 1)
    expect(cardFor(scenarioWith(memory, crash, { card: timed })).problem.lines[0]?.at).toBe(0.35)
  })

  const under = (faults: string, of = scenario) =>
    cardFor(of, { faults: scenarioWith(memory, faults).script(1).faults })

  it("gives way to the default card under other faults, which keeps its concept, fix and price", () => {
    const card = under("crash:server@500+100")
    expect(card).toMatchObject({ concept: "Durability", hook: written.hook, question: "", answer: "" })
    expect(card.problem.views).toMatchObject([{ bands: [{ from: 0.5 }] }])
    expect([textOf(card, "Fix"), textOf(card, "Price")]).toEqual([
      "2 operations succeed.",
      "2 are answered, with parameter 1.",
    ])
  })

  it("keeps no fix or price under faults that its fix does not survive", () => {
    const card = under("wipe:server@500+100")
    expect([card.hook, textOf(card, "Price")]).toEqual(["a counterexample to reads-see-writes", undefined])
  })

  it("says that the price is the script's if its sentences do not fit the other faults", () => {
    const text: CardSpec["text"] = (problem, ...rest) => {
      if (problem.bands()[0]?.from !== 0.3) throw new Error("This is not the script.")
      return written.text(problem, ...rest)
    }
    const card = under("crash:server@500+100", scenarioWith(memory, crash, { card: { ...written, text } }))
    expect(textOf(card, "Price")).toBe("2 are answered, with parameter 1. (Measured in the scripted run.)")
  })

  it("of a scenario that needs a fault follows the user's fault, if it has the declared kind", () => {
    const waiting = scenarioWith(memory, undefined, { needsFault: true, card: { ...written, faults: crash } })
    const cardUnder = (faults: string) => cardFor(waiting, { faults: scenarioWith(memory, faults).script(1).faults })
    expect(cardFor(waiting).problem.views).toMatchObject([{ bands: [{ from: 0.3 }] }])
    expect(cardUnder("crash:server@500+100")).toMatchObject({
      answer: "It reads 0.",
      problem: { views: [{ bands: [{ from: 0.5 }] }] },
    })
    expect(cardUnder("stop:server@500+100").answer).toBe("")
  })

  it("of a scenario that holds compares it with the declared change", () => {
    const holds = scenarioWith({}, crash, { expects: "holds", card: { ...written, change: "unused=4" } })
    const card = cardFor(holds)
    expect([card.problem.setting, card.fix?.setting, textOf(card, "Rerun")]).toEqual([
      "unused=1",
      "unused=4",
      undefined,
    ])
    expect(textOf(card, "Price")).toBe("2 are answered, with parameter 4.")
    expect(cardOf(resultOf(holds, { faults: [] }))).toBeUndefined()
  })

  it("names the parameter's value in this run, and not in the script", () => {
    const holds = scenarioWith({}, crash, { expects: "holds", card: { ...written, change: "unused=4" } })
    const card = cardOf(resultOf(holds, { size: { unused: 2 } }), { isWritten: true })
    expect(card?.problem.setting).toBe("unused=2")
  })

  it.for([
    ["holds", "ok"],
    ["unknown", "plain"],
  ] as const)("gives the verdict `%s` the tone `%s`, beside a change that fails", ([verdict, tone]) => {
    const before = finish(read({ ...resultOf(scenarioWith({}, crash)), verdict }))
    const after = finish(read(resultOf(scenarioWith(memory, crash))))
    const card = finish(writtenCard(written, before, after, memory))
    expect([card.problem.tone, card.fix?.tone]).toEqual([tone, "bad"])
  })

  it.each<[string, CardSpec["views"]]>([
    ['no metric "lag"', (run) => [sequence(run, { actors: {}, to: run.metric("lag") })]],
    ["pins step 1", () => []],
  ])("falls back to the default card if it does not fit, unless it is strict: %s", (error, views) => {
    const result = resultOf(scenarioWith(memory, crash, { card: { ...written, views } }))
    expect(cardOf(result)).toMatchObject({ answer: "", fix: { setting: "storage=disk" } })
    expect(() => cardOf(result, { isStrict: true })).toThrow(error)
  })
})

describe("the computation", () => {
  const result = resultOf(scenarioWith(memory, crash))

  it("yields between its runs", () => {
    expect([...cardInSteps(result)].length).toBeGreaterThan(5)
  })

  it("stops when its budget of events is used up, however fast the machine is", () => {
    expect(withinEvents(-1, () => cardOf(result))).toBeUndefined()
    expect(withinEvents(result.events, () => cardOf(result))?.fix).toBeUndefined()
    expect(withinEvents(100 * result.events, () => cardOf(result))).toEqual(cardOf(result))
  })
})
