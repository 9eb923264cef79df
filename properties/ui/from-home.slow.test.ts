/** What a user gets who starts at the home screen: the first keys of each main system, a long session, a large terminal, and random keys. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { allFaultsOf, run } from "#simulator/run"
import { quietScenarioOf, scenarios } from "#systems"
import { searchInSteps } from "../../src/cli/talk/search-in-steps.ts"
import { Controller } from "../../src/ui/controls/controller.ts"
import { Navigator } from "../../src/ui/navigator.ts"
import { TopScreen } from "../../src/ui/screens/top.tsx"
import { Session } from "../../src/ui/session/session.ts"
import { runs, seed } from "../support/thorough/scale.ts"
import { canvasOf } from "../tools/ink-frame.ts"
import { navigatorOptions } from "./navigation.fixtures.ts"
import { openScenario, press, textOf } from "./scenes.ts"

/** The main systems, in the order of their digits. */
const systems = ["cluster", "geodns", "ring", "replication", "queue", "projection", "dynamo"]

/** Each search stops after `maxRuns`. Each reading of the clock uses up a slice of background work. */
const fromHome = (keys: readonly string[], maxRuns = 60): Navigator => {
  const clock = { millis: 0 }
  const navigator = new Navigator({
    ...navigatorOptions("lessons"),
    terminal: { now: () => (clock.millis += 100), wake: () => {} },
    search: (playback) => {
      Array.from(searchInSteps(playback, maxRuns))
      return () => {}
    },
  })
  for (const key of keys) navigator.press(key)
  return navigator
}

const screenOf = (navigator: Navigator, width = 80, height = 24): string =>
  canvasOf(TopScreen, { scene: navigator.scene(), width, height }).toString()

const byHand = (system: string, lasts = 30_000_000, seed = 1): Controller => {
  const session = new Session(quietScenarioOf(system, scenarios) ?? expect.fail(system), { isQuiet: true, lasts, seed })
  return new Controller({ session, scenarios, now: () => 0 })
}

it("a digit selects the same system at home as in the cluster", () => {
  const cluster = byHand("cluster")
  for (const [nth, subject] of [/GeoDNS/, /hash/i, /WAL/, /queue/i, /projection/i].entries()) {
    expect(fromHome([`${nth + 1}`]).home.scene().title).toMatch(subject)
    expect(press(cluster, `${nth + 1}`).focus.zoom()?.title).toMatch(subject)
  }
  expect(systems.map((_, nth) => fromHome([`${nth}`]).home.scene().rows[0]?.name)).toEqual(systems)
})

describe.each(systems)("%s", (system) => {
  it("shows the first x in its tally and on a node", () => {
    const controller = press(byHand(system), "x")
    controller.session.pass(1_000_000)
    const { terms } = controller.session.view.board.model.tally
    expect(terms.filter(({ count, colour }) => count > 0 && colour !== "ok")).not.toEqual([])
    expect(textOf(controller, 80, 24)).toContain("DOWN")
  })

  it("ends its first test on a counterexample with a call or a fault", () => {
    const navigator = fromHome([`${systems.indexOf(system)}`])
    navigator.home.click(navigator.home.scene().rows.findIndex(({ kind }) => kind === "test"))
    for (const key of ["enter", "enter", "end", "end"]) navigator.press(key)
    const { search, moment } =
      navigator.top?._tag === "search" ? navigator.top.model : expect.fail("No search is open.")
    const { phase, input } = moment ?? expect.fail()
    expect(phase).toBe("violated")
    expect(input.operations.length + allFaultsOf(search.scenario, input).length).toBeGreaterThan(0)
  })

  it("takes requests and faults during traffic without a rerun, and has the digest of its replay", () => {
    const step = fc.tuple(fc.constantFrom(..."wwwggxch", "down"), fc.oneof(fc.constant(0), fc.nat(250_000)))
    const check = (steps: readonly (readonly [key: string, micros: number])[]) => {
      const controller = press(byHand(system), "t")
      const { session } = controller
      for (const [key, micros] of [["w", 500_000] as const, ...steps]) {
        session.pass(micros)
        const [before, coincides] = [session.run, session.nextEventAt <= session.at + 1]
        press(controller, key)
        // Only a rerun can remove a fault that has ended at its start.
        const removesFault = session.run.input.faults.length < before.input.faults.length
        expect(session.run === before || coincides || removesFault, `${key} reruns the past`).toBe(true)
      }
      expect(session.actions.map(({ _tag }) => _tag)).toContain("called")
      const { result } = session.end()
      expect(run(session.scenario, result.input).digest).toBe(result.digest)
    }
    return fc.assert(fc.property(fc.array(step, { minLength: 25, maxLength: 25 }), check), {
      seed,
      numRuns: runs(2),
      endOnFailure: true,
    })
  })

  it("restarts with its traffic at the time limit, and says so", () => {
    const controller = press(byHand(system, 2_000_000), "t")
    const { session } = controller
    while ((controller.session === session || controller.session.isRerunning) && controller.moving)
      controller.frame(100)
    expect(textOf(controller)).toContain(
      "The run has reached its time limit, and restarts with its traffic and seed 2.",
    )
    expect([controller.session.hasTraffic, controller.player.isPlaying]).toEqual([true, true])
  })
})

it.each([1, 2, 3, 4])("GeoDNS counts no user at a dead region once the last one has left it, with seed %i", (seed) => {
  const { session } = press(byHand("geodns", 30_000_000, seed), "x")
  const departures = () => session.view.board.captions.filter(({ text }) => text.startsWith("The last user leaves"))
  while (session.at < 20_000_000) {
    session.pass(50_000)
    const misled = session.view.board.model.tally.terms.find(({ label }) => `${label}`.includes("a dead region"))
    if (departures().length > 0) expect(misled?.count, `at ${session.at} µs`).toBe(0)
  }
  expect(departures()).toHaveLength(1)
})

describe("a large terminal", () => {
  const panels = /╭ invariants .*╭ trace .*╯/s

  it("has the live invariants and the trace below the board, without a cursor", () => {
    const controller = press(byHand("cluster"), "x")
    const [shown] = panels.exec(textOf(controller, 120, 50)) ?? []
    expect(shown).toContain("confirmed-orders-survive")
    expect(shown).toContain("0.500")
    expect(shown).not.toContain("▸")
    expect(textOf(controller, 120, 49)).not.toMatch(panels)
  })

  it("has neither in the first minute or in a lesson", () => {
    expect(textOf(openScenario("cluster/first-minute"), 200, 55)).not.toMatch(panels)
    expect(screenOf(fromHome(["a", "enter", "space"]), 200, 70)).not.toMatch(panels)
  })
})

it.each([..."s0123456a"])(
  "random keys and sizes in the section %s break no frame, and Esc still leads home",
  (section) => {
    const named =
      "space space enter enter enter tab up down down left right escape backspace pageup end shift+left".split(" ")
    const key = fc.constantFrom(..."wwgetm|xxczhffdn:?r,.+-12345/b0ayé日", ...named)
    const size = fc.record({ width: fc.integer({ min: 80, max: 200 }), height: fc.integer({ min: 24, max: 60 }) })
    const step = fc.record({ keys: fc.array(key, { minLength: 4, maxLength: 4 }), frames: fc.nat(5), size })
    return fc.assert(
      fc.property(fc.nat(5), fc.array(step, { minLength: 10, maxLength: 10 }), (row, steps) => {
        const navigator = fromHome([section, ...new Array<string>(row).fill("down"), "enter"], 1)
        for (const { keys, frames, size } of steps) {
          navigator.resize(size.width, size.height)
          for (const each of keys) navigator.press(each)
          for (let nth = 0; nth < frames; nth++) navigator.frame(100)
          // Drawing throws if the frame exceeds its size.
          expect(screenOf(navigator, size.width, size.height)).not.toMatch(/undefined|NaN|\[object|Infinity/)
          if (navigator.top === undefined) navigator.press("b")
        }
        for (let levels = 0; levels < 12; levels++) navigator.press("escape")
        expect(navigator.scene()._tag).toBe("home")
      }),
      { seed: seed + section.charCodeAt(0), numRuns: runs(1), endOnFailure: true },
    )
  },
)
