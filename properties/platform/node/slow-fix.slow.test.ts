/** A fix may start more slowly than the design that it replaces. Its card and its replay then postpone the input. */
import { createServer } from "node:net"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { cardOf } from "#search/report"
import { outsidePromises } from "#simulator/kernel"
import { always } from "#simulator/kit"
import { type Card, defineScenario, firstCallOf, type Input, run, type Scenario } from "#simulator/run"
import { Controller } from "../../../src/ui/controls/controller.ts"
import { Session } from "../../../src/ui/session/session.ts"
import { press, settle, textOf, wait } from "../../ui/scenes.ts"
import { sleep } from "../network/simulate.ts"
import { db, echo, hasData, type Spec, scenarioWith, setsUp } from "./lifecycle.fixtures.ts"

type Context = Parameters<typeof setsUp>[0] & { readonly design: Readonly<Record<string, string>> }

/** A system whose design `store=memory` is declared to violate `invariant`. The fixture's type has no designs. */
const withStore = (
  nodes: Record<string, (context: Context) => unknown>,
  invariant: string,
  invariants: Spec["invariants"],
) => {
  const values = { file: "It uses a file.", memory: { description: "It forgets.", breaks: [invariant] } }
  return scenarioWith(nodes as Spec["nodes"], { designs: { store: { values } }, invariants })
}

const keptAndAvailable: Spec["invariants"] = ({ available, facts }) => ({
  kept: always("Every call is kept.", ({ on, check }) => on(facts("kept"), (isKept) => check(isKept === true))),
  available: available("Calls succeed."),
})

/** The flawed design loses every call that it serves after 300 ms. The correct one starts in `millis`. */
const storeWith = (millis: number, flawedMillis = 0): Scenario => {
  const app = async ({ design, record }: Context) => {
    const isCorrect = design.store === "file"
    if (isCorrect || flawedMillis > 0) await sleep(isCorrect ? millis : flawedMillis)
    echo(() => record("kept", isCorrect || performance.now() < 300))
  }
  const { system } = withStore({ app, other: db }, "kept", keptAndAvailable)
  return defineScenario({ system, design: { store: "memory" } })
}

const withCallsAt = (scenario: Scenario, times: readonly number[], faults: Input["faults"] = []): Input => {
  const script = scenario.script(1)
  const calls = times.map((millis, nth) => ({ ...(script.operations[nth] ?? expect.fail()), at: 1000 * millis }))
  return { ...script, operations: calls, faults }
}

const cardFor = (scenario: Scenario, input: Input, invariant = "kept"): Promise<Card> =>
  outsidePromises(() => cardOf(run(scenario, input), { invariant }) ?? expect.fail("The run has no card."))

const fixTextOf = ({ problem, fix = problem }: Card) => fix.lines.find(({ label }) => label === "Fix")?.text

describe("the card", () => {
  it("names the correct design as the fix, however slowly it starts, and draws its postponed run", () =>
    fc.assert(
      fc.asyncProperty(fc.integer({ min: 500, max: 20_000 }), async (millis) => {
        const scenario = storeWith(millis)
        const card = await cardFor(scenario, withCallsAt(scenario, [400]))
        const { setting, delay = 0, views: [view] = [] } = card.fix ?? {}
        expect(setting).toBe("store=file")
        expect(fixTextOf(card)).toMatch(/^It uses a file\. This design starts more slowly.* postponed the input by/)
        const rows = view?.kind === "sequence" ? view.rows : expect.fail()
        expect(rows[0]?.at).toBeCloseTo(0.4 + delay)
        expect(rows.at(-1)?.label).toBe("kept holds")
      }),
      { numRuns: 5 },
    ))

  it("postpones nothing if the fix is ready for the first call", async () => {
    const scenario = storeWith(200)
    expect(fixTextOf(await cardFor(scenario, withCallsAt(scenario, [400])))).toBe("It uses a file.")
  })

  it("postpones no call that is as early for the flawed design", async () => {
    const scenario = storeWith(1000, 1000)
    const card = await cardFor(scenario, withCallsAt(scenario, [400]), "available")
    expect(fixTextOf(card)).toMatch(/^No fix is known/)
  })

  it("is still drawn if the default design never gets ready", async () => {
    const app = async ({ design }: Context) => (design.store === "file" ? process.exit(1) : sleep(1).then(db))
    const invariants: Spec["invariants"] = ({ successes }) => ({
      kept: always("No call succeeds.", ({ on, check }) => on(successes("call"), () => check(false))),
    })
    const scenario = withStore({ app }, "kept", invariants)
    const card = await cardFor(scenario, { ...withCallsAt(scenario, [400]), design: { store: "memory" } })
    expect(fixTextOf(card)).toMatch(/^No fix is known/)
  })

  /** The server of a `flawed` design loses the calls in the first 400 ms of each `period`. With `store=file`, `slow` starts in 700 ms. */
  const fixOfPeriodicBug = async (period: number, flawed: readonly string[], slow: "app" | "other") => {
    const start = (node: string, { design }: Context) => sleep(node === slow && design.store === "file" ? 700 : 1)
    const app = async (context: Context) => {
      const isFlawed = flawed.includes(`${context.design.store}`)
      await start("app", context)
      echo(() => context.record("kept", !isFlawed || performance.now() % period > 400))
    }
    const other = (context: Context) => start("other", context).then(db)
    const scenario = withStore({ app, other }, "kept", keptAndAvailable)
    return fixTextOf(await cardFor(scenario, { ...withCallsAt(scenario, [100]), design: { store: "memory" } }))
  }

  it.each([1000, 2000, 7777])("confirms no fix by a delay that alone avoids a bug of every %i ms", async (period) => {
    expect(await fixOfPeriodicBug(period, ["memory", "file"], "other")).toMatch(
      /^No fix is known.* fails on this input too/,
    )
  })

  it.each([
    [1000, /^It uses a file\..* by 1 s\.$/],
    [2000, /^It uses a file\..* by 10 s\.$/],
    [7777, /^store=file \(unconfirmed\): It uses a file\. It starts too slowly for this input/],
  ])("does not accuse the slower fix of a bug of every %i ms", async (period, text) => {
    expect(await fixOfPeriodicBug(period, ["memory"], "app")).toMatch(text)
  })

  it("postpones nothing if the calls do not need the slower node", async () =>
    expect(await fixOfPeriodicBug(2000, ["memory"], "other")).toBe("It uses a file."))

  it("confirms no fix whose slower start only shifts the timer of the same bug", async () => {
    const app = async ({ design, record }: Context) => {
      await sleep(design.store === "file" ? 700 : 1)
      const start = performance.now()
      echo(() => record("kept", (performance.now() - start) % 2000 > 400))
    }
    const scenario = withStore({ app }, "kept", keptAndAvailable)
    const card = await cardFor(scenario, { ...withCallsAt(scenario, [100]), design: { store: "memory" } })
    expect(fixTextOf(card)).toMatch(/^No fix is known.* fails on this input too/)
  })

  it("does not excuse a violation that a slower design also has once it is ready", async () => {
    const app = ({ design, record }: Context) =>
      design.store === "file"
        ? sleep(700).then(() => void createServer((socket) => socket.end()).listen(7))
        : echo(() => record("kept", performance.now() > 400))
    const scenario = withStore({ app }, "kept", keptAndAvailable)
    const card = await cardFor(scenario, { ...withCallsAt(scenario, [100]), design: { store: "memory" } })
    expect(fixTextOf(card)).toMatch(/^No fix is known.* violates available/)
  })

  it.each([
    ["responds wrongly", "kept"],
    ["rejects calls", "available"],
  ])("does not excuse a server that %s at first by the slow start of another node", async (_, invariant) => {
    const app = async ({ design, record }: Context) => {
      if (invariant === "kept") return echo(() => record("kept", design.store === "file" && performance.now() > 400))
      const cold = createServer((socket) => socket.end()).listen(7)
      return sleep(400).then(() => cold.close(db))
    }
    const other = ({ design }: Context) => sleep(design.store === "file" ? 700 : 1).then(db)
    const scenario = withStore({ app, other }, invariant, keptAndAvailable)
    const card = await cardFor(scenario, { ...withCallsAt(scenario, [100]), design: { store: "memory" } }, invariant)
    expect(fixTextOf(card)).toMatch(/^No fix is known.* fails on this input too/)
  })

  it("does not call a design a fix if only the delay hides its bug of the start", async () => {
    const other = ({ design }: Context) => sleep(design.store === "file" ? 500 : 1).then(db)
    const app = (context: Context) =>
      context.design.store === "file" ? setsUp(context) : context.record("started", false)
    const scenario = withStore({ app, other }, "has-data", hasData)
    const input = withCallsAt(scenario, [100], [{ id: "f1", kind: "kill", target: "app", at: 20_000, for: 1 }])
    const card = await cardFor(scenario, { ...input, design: { store: "memory" } }, "has-data")
    expect(fixTextOf(card)).toMatch(/^No fix is known.* fails on this input too/)
  })
})

describe("the terminal UI", () => {
  const scenario = storeWith(1000)
  const withUserFault = () => {
    const session = new Session(scenario, { faults: [], lasts: 5_000_000 })
    session.pass(250_000)
    session.inject({ kind: "pause", target: "other" })
    return session
  }
  const atCard = (session: Session) =>
    settle(wait(press(new Controller({ session, scenarios: [scenario], now: () => 0 }), "space"), 20_000))

  it.each([
    ["a counterexample", () => new Session(scenario, { input: withCallsAt(scenario, [400]) })],
    ["a script with a fault of the user", withUserFault],
    ["an open-ended script", () => new Session(scenario, { faults: [], lasts: 5_000_000 })],
  ])("replays %s with the fix as its card says, and ends with an input that repeats that run", (_, open) =>
    outsidePromises(() => {
      const controller = atCard(open())
      const { session, narrator } = controller
      const card = narrator.card ?? expect.fail(textOf(controller))
      const firstCall = firstCallOf(session.run.input)
      controller.redesign({ store: "file" })
      settle(wait(controller, 20_000))
      expect(narrator.card).toBe(card)
      expect(session.violations).toEqual([])
      expect(firstCallOf(session.run.input) - firstCall).toBe(Math.round(1e6 * (card.fix?.delay ?? expect.fail())))
      const { result: flawed, otherwise: fixed = expect.fail() } = session.end()
      expect(run(scenario, fixed.input)).toMatchObject({ digest: fixed.digest, verdict: "holds" })
      expect([flawed.verdict, firstCallOf(flawed.input)]).toEqual(["violated", firstCall])
    }),
  )

  it("shows the violation again if the user returns from the fix to the flawed design", () =>
    outsidePromises(() => {
      const controller = atCard(new Session(scenario, { input: withCallsAt(scenario, [400]) }))
      for (const store of ["file", "memory"]) {
        controller.redesign({ store })
        settle(wait(controller, 20_000))
      }
      expect(controller.narrator.card?.fix).toMatchObject({ setting: "store=file" })
      expect(controller.session.end().result.verdict).toBe("violated")
    }))
})
