/** A computed card explains itself: it names the roles, the faults and the wrong decision, and is true of its run. */
import { describe, expect, it } from "vitest"
import { type BatchOptions, shrinkFound } from "#search"
import { cardOf } from "#search/report"
import { type Card, type CardSide, describeFault, type RunResult, run, type Scenario, toSeconds } from "#simulator/run"
import { scenarioNamed } from "#systems"
import { rowsOf } from "#ui/diagrams"
import { describeFlaw } from "../../../src/search/report/analysis/slice.ts"
import { findingWithin } from "../../support/known-violation.ts"
import { sample } from "../../support/thorough/scale.ts"
import { faults } from "../../systems/play.ts"
import { failingScripts, findingOfScript, isPattern } from "../../tools/report-cases.ts"
import { cardFrameOf } from "../../ui/diagrams/card-frame.ts"
import { type SearchName, shrunkRun } from "./shrunk-runs.ts"

const cardOfRun = (result: RunResult, invariant: string): Card =>
  cardOf(result, { invariant, isDefault: true }) ?? expect.fail("There is no card.")

const diagramOf = (side: CardSide | undefined) => {
  const [view] = side?.views ?? []
  return view?.kind === "sequence" ? view : expect.fail("The side has no sequence diagram.")
}

const stepsOf = ({ problem }: Card) => problem.lines.filter(({ step }) => step !== undefined)

/** The shrunk counterexample of a search within 1,000 runs. `knownRun` is a run that has the violation, counted from 0. */
const counterexampleOf = (scenario: Scenario, batch: BatchOptions, knownRun = 0) => {
  const finding = findingWithin(scenario, batch, { numRuns: 1000, knownRun })
  return finding?._tag === "violation" ? shrinkFound(scenario, batch, finding) : expect.fail("No run fails.")
}

/** A stored counterexample with its card. */
const found = (name: SearchName) => {
  const { result, invariant } = shrunkRun(name)
  return { result, invariant, card: cardOfRun(result, invariant) }
}

const expectTrueCard = (result: RunResult, invariant: string, card: Card): void => {
  const { at } = result.invariants.find(({ name }) => name === invariant)?.violation ?? expect.fail()
  const [problem, fix] = [diagramOf(card.problem), diagramOf(card.fix)]
  expect(card.decidedAt, "the time of the violation").toBe(toSeconds(at))
  expect(problem.rows.at(-1)).toMatchObject({ label: `${invariant} is violated`, at: card.decidedAt })
  expect(fix.rows.at(-1)?.label).toMatch(
    new RegExp(`^(${invariant} holds|the violation is gone, with nothing left to check)$`),
  )
  expect(problem.rows.flatMap(({ step }) => step ?? []).sort()).toEqual(stepsOf(card).map(({ step }) => step))

  const headingsOf = ({ actors }: typeof problem) => actors.map(({ name, role, region }) => [name, role, region])
  expect(headingsOf(fix)).toEqual(headingsOf(problem))
  for (const { name, role } of problem.actors)
    expect(`${role} ${name}`).toContain(result.world.nodes.find(({ id }) => id === name)?.role)

  // A fault is drawn at its own time on both sides, also if it began before their first rows.
  for (const { label, at } of [problem, fix].flatMap(rowsOf)) {
    const faults = result.input.faults.filter((fault) => describeFault(fault) === label)
    if (faults.length > 0) expect(faults.map((fault) => toSeconds(fault.at))).toContain(at)
  }
}

/** Even the small screen has every sentence, and a row for the verdict. */
const expectLegible = (card: Card): void => {
  for (const [columns, rows] of [
    [80, 24],
    [120, 40],
  ] as const) {
    const { text, omitted } = cardFrameOf(card, columns, rows)
    expect(omitted.filter((each) => card.problem.lines.some((line) => line.text === each))).toEqual([])
    expect(text).toMatch(/✗ [\w-]+ is violated/)
  }
}

it.each(
  sample(
    failingScripts.filter((each) => !isPattern(each)),
    4,
  ),
)("the computed card of $name is true and legible", (scenario) => {
  const { result, invariant } = findingOfScript(scenario)
  const card = cardOfRun(result, invariant)
  if (card.fix === undefined) return expect(card.problem.lines.map(({ label }) => label)).toContain("Fix")
  expectTrueCard(result, invariant, card)
  expectLegible(card)
})

describe("the card of a shrunk counterexample", () => {
  it("has the fault, the wrong decision and the loss as steps, and names the regions", () => {
    const scenario = scenarioNamed("cluster/first-minute")
    const { input, invariant } = counterexampleOf(scenario, { seed: 1 })
    const card = cardOfRun(run(scenario, input), invariant)
    expect(stepsOf(card).map(({ text }) => text)).toEqual([
      "s1a commits without waiting for any replica.",
      "The primary s1a stores o1.",
      "c6 gets a confirmation of o1.",
      "An outage crashes all nodes in us-east.",
      "s1c becomes primary without o1, so o1 is lost.",
    ])
    const decision = { label: "waits for a majority, and commits nothing yet", tone: "ok", at: stepsOf(card)[0]?.at }
    expect(diagramOf(card.fix).rows).toContainEqual(expect.objectContaining(decision))
    expect(cardFrameOf(card, 120, 40).text).toMatch(/gateway +shard.*\n.* g3 +s1a.*\n.* eu-west +us-east/)
  })

  it("has the deadline of its own run, and the fault that began long before it", () => {
    const { result, invariant, card } = found("cluster settle=auto")
    expect(result.trace.length).toBeGreaterThan(20_000)
    expectTrueCard(result, invariant, card)
    expect(stepsOf(card).map(({ text }) => text)).toContain("p3 crashes.")
  })

  it.each([
    ["replication read=wall-clock-lease", "read=lease"],
    ["ring fanout=memory-cursor", "fanout=push"],
    ["geodns address=static-anycast", "address=anycast"],
    ["replication ack=local", "ack=quorum"],
  ] as const)("of %s names the nearest fix, %s", (name, fix) => {
    expect(found(name).card.fix?.setting).toBe(fix)
  })

  it("puts a row that counts repeats at the first of them, on both sides", () => {
    const scenario = scenarioNamed("geodns/storm")
    const outage = { seed: 131169735, operations: [], faults: faults("crash:us-east@100"), calmAt: 2_100_000 }
    const result = run(scenario, { ...scenario.script(1), ...outage, design: { cache: "ignore-ttl" }, size: {} })
    const { problem, fix, decidedAt = 0 } = cardOfRun(result, "users-reach-a-live-region")
    const timeOf = (side: CardSide | undefined, label: RegExp) =>
      diagramOf(side).rows.find((row) => label.test(row.label))?.at
    // The user sends a request about every 70 ms, until the deadline.
    expect(timeOf(problem, /^no response from us-east \(\d\d times\)$/)).toBeLessThan(decidedAt / 2)
    expect(timeOf(fix, /^ok \(\d\d times\)$/)).toBeLessThan(decidedAt / 2)
  })

  it("says what an unavailable call has waited for", () => {
    const { card } = found("replication ack=all")
    expect(stepsOf(card).map(({ text }) => text)).toContainEqual(expect.stringMatching(/gets no ack from n\d/))
  })

  it("names the design value at the flawed call, if that has no words of its own", () => {
    const call = { entry: 0, at: 0, node: 0, design: "ack=local", without: "ack=quorum", method: "committable" }
    expect(describeFlaw(call)).toBe("follows ack=local here")
  })

  it("shows the run with the fix, also if that no longer exercises the invariant", () => {
    const { card } = found("ring gather=silent")
    expect(card.fix).toMatchObject({
      setting: "gather=deadline",
      heading: "The same input violates nothing",
      tone: "plain",
    })
    expect(diagramOf(card.fix).rows.at(-1)?.label).toBe("the violation is gone, with nothing left to check")
  })

  it("shows the run with the fix until the second delivery, which the fix handles", () => {
    const { card } = found("queue dedupe=none")
    const again = stepsOf(card).at(-2)?.at ?? expect.fail()
    expect(diagramOf(card.fix).rows.at(-1)?.at).toBeGreaterThanOrEqual(again)
  })

  it("does not mark a flawed call that causes only a violation of its own, at another node", () => {
    const { card } = found("cluster dedupe=memory")
    const [blamed] = /p\d/.exec(stepsOf(card).at(-1)?.text ?? "") ?? expect.fail()
    const { rows, actors } = diagramOf(card.problem)
    for (const { label, from = -1 } of rows) if (label.startsWith("⚑")) expect(actors[from]?.name).toBe(blamed)
  })
})

describe("the words of a card", () => {
  const labelsOf = (side: CardSide | undefined) => diagramOf(side).rows.map(({ label }) => label)
  const lastStepOf = (card: Card) => stepsOf(card).at(-1)?.text

  it("do not call an order lost that a resharding has yet to copy", () => {
    const { card } = found("cluster reshard=flip-first")
    expect(lastStepOf(card)).toMatch(
      /to the shard (s\d), whose primary \1[a-c] has no copy, so a read would miss #1\.$/,
    )
  })

  it.each(["gaps=timeout", "poison=skip"] as const)(
    "do not say that a view applies the event that %s omits",
    (design) => {
      const { card } = found(`projection ${design}`)
      const [, position] =
        /passes position (\d+) with no change/.exec(labelsOf(card.problem).join("\n")) ?? expect.fail()
      const texts = [...labelsOf(card.problem), ...stepsOf(card).map(({ text }) => text)]
      expect(texts.filter((text) => text.includes(`applies event ${position}`))).toEqual([])
    },
  )

  it("count the requests for a page and their responses over the same users", () => {
    const labels = labelsOf(found("geodns locate=resolver").card.fix)
    const timesOf = (start: string) => labels.find((label) => label.startsWith(start))?.match(/\d+ times/)?.[0]
    expect(timesOf("request a page")).toBe(timesOf("a page from") ?? expect.fail())
  })
})

it.each([
  [1, 50],
  [2, 73],
])("a write that the primary has not synced is lost with at most 3 faults, under seed %i", (seed, knownRun) => {
  const batch = { seed, design: { ack: "unsynced-primary" } }
  const { input } = counterexampleOf(scenarioNamed("replication/storm"), batch, knownRun)
  expect(input.faults.length).toBeLessThanOrEqual(3)
})

describe("the emphasis of a card", () => {
  /** The style in which a text begins. */
  const styleOf = ({ canvas }: ReturnType<typeof cardFrameOf>, text: string) => {
    const lines = `${canvas}`.split("\n")
    const y = lines.findIndex((line) => line.includes(text))
    const x = lines[y]?.indexOf(text) ?? expect.fail(`The card lacks “${text}”.`)
    return canvas.styles[y * canvas.width + x]
  }

  it("is on its steps, and not on other events, with any number of colours", () => {
    const { card } = found("replication ack=local")
    const { rows, actors } = diagramOf(card.problem)
    const events = rows.filter(({ from, to, tone }) => from !== undefined && to === undefined && tone === "plain")
    const { steps = [], others = [] } = Object.groupBy(events, ({ step }) => (step === undefined ? "others" : "steps"))
    expect(Math.min(steps.length, others.length)).toBeGreaterThan(0)
    for (const level of ["truecolor", "16", "none"] as const) {
      const frame = cardFrameOf(card, 160, 60, level)
      const stylesOf = (some: typeof rows) =>
        some.map(({ from = -1, label }) => styleOf(frame, `${actors[from]?.name}: ${label}`))
      for (const each of stylesOf(others)) expect(stylesOf(steps), level).not.toContain(each)
    }
  })
})
