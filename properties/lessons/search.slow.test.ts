/** A search tests the student's fix. proofs.slow.test.ts checks that it confirms the right fix of every lesson. */
import { describe, expect, it } from "vitest"
import { formatSearch, type Lesson, LessonRunner, lessons, noProgress } from "#lessons"
import { inputOfBatch } from "#search"
import { resolveSetup } from "#simulator/run"
import { folderOf, scenarios } from "#systems"
import { searchInSteps } from "../../src/cli/lesson/talk-file.ts"
import { defaultSearch } from "../../src/cli/watched-search.ts"
import { repairSearchOf } from "../../src/lessons/search.ts"
import { Navigator } from "../../src/ui/navigator.ts"
import { withoutStacks } from "../systems/play.ts"
import { searchFrameOf } from "../tools/headless.ts"
import { screensOfCounterexample } from "../tools/lesson-walk.ts"
import { navigatorOptions } from "../ui/navigation.fixtures.ts"

withoutStacks()

const runner = new LessonRunner(scenarios)

const named = (name: string): Lesson => lessons.find((each) => each.name === name) ?? expect.fail(name)

/** A student who is about to choose a fix. */
const studentOf = (lesson: Lesson) => {
  const navigator = new Navigator({
    ...navigatorOptions({ _tag: "lesson", lesson }),
    notesOf: () => ({ ...noProgress, next: "repair it" }),
  })
  return {
    /** Returns the step or the screen to which the keys lead. */
    press: (...keys: readonly string[]) => {
      for (const key of keys) navigator.press(key)
      const { _tag, scene } = navigator.scene()
      return _tag === "lesson" ? scene.step : _tag
    },
    /** Opens the counterexample, and returns the screen at its violation. */
    watchCounterexample: () => {
      navigator.press("enter")
      const screens = [...screensOfCounterexample(navigator.lastRun ?? expect.fail("No run is open."), 80, 24)]
      return screens.at(-1)?.replace(/\s+/g, " ")
    },
    finishSearch: () => {
      const playback = navigator.top?._tag === "search" ? navigator.top.model : expect.fail("No search is open.")
      Array.from(searchInSteps(playback))
      while (navigator.frame(5000));
      return { playback, screen: String(searchFrameOf(playback, 80, 24)).replace(/\s+/g, " ") }
    },
  }
}

it("the first lesson ends with a counterexample for a wrong fix, and with evidence for the right one", () => {
  const { press, finishSearch } = studentOf(named("invariants"))
  expect(press("a", "space")).toBe("search")
  const { playback, screen } = finishSearch()
  expect(screen).toMatch(/COUNTEREXAMPLE .*nodes=5.* to 1 call, 1 fault.* fix a violates the invariant/)
  expect(playback.moment?.input.size).toMatchObject({ nodes: 5 })
  // The worker processes get the same search.
  expect(defaultSearch(playback, []).batch).toMatchObject({
    parameters: { nodes: 5 },
    invariant: "acknowledged-writes-survive",
  })
  expect([press("enter"), press("escape"), press("escape")]).toEqual(["run", "search", "verify"])
  expect(press("c", "enter")).toBe("search")
  expect(finishSearch().screen).toMatch(/With fix c, the invariant holds in .* That is evidence, and not proof/)
  expect([press("space"), press("space")]).toEqual(["verify", "summary"])
})

describe("s", () => {
  it("searches only after a fix is chosen, and can be left out", () => {
    const { press } = studentOf(named("quorums"))
    expect([press("s"), press("a", "s"), press("escape", "c", "space")]).toEqual(["repair it", "search", "summary"])
    expect(studentOf(named("idempotency-keys")).press("a", "s")).toBe("verify")
  })

  it.each([
    [
      "async-replication",
      "c",
      /fails another one in the trial “the primary is down for 4 s”: Writes succeed .* down\./,
    ],
    [
      "sloppy-quorums",
      "b",
      /It fails in the trial “a partition splits the owners”, and the search has missed that case.* passes\./,
    ],
  ])("in %s passes fix %s, which stays rejected", (name, letter, why) => {
    const { press, finishSearch } = studentOf(named(name))
    press(letter, "s")
    const { screen, playback } = finishSearch()
    const checked = playback.marks.filter((mark) => mark === "holds").length
    expect(playback.marks).toHaveLength(40)
    expect(screen).toContain(`holds in the ${checked} runs that checked it, but fix ${letter} stays rejected.`)
    expect(screen).toMatch(why)
  })
})

it.each([
  ["invariants", "b", /\+ 1 lost/],
  ["read-your-writes", "a", /reads no value; n\d serves the read while it has/],
  ["figure-8", "a", /0 safe \+ 1 at risk \+ 1 lost/],
  ["quorums", "a", /✗ stale.*n1 has caught up since/],
  ["linearizability", "a", /✗ misses 2.*c1 reads x = 2, c1 reads no x/],
])("in %s, the counterexample to fix %s shows its failure", (name, letter, failure) => {
  const { press, finishSearch, watchCounterexample } = studentOf(named(name))
  press(letter, "s")
  finishSearch()
  expect(watchCounterexample()).toMatch(failure)
})

it("every lesson on an invariant of the cluster or a main system has a search", () => {
  for (const { name, scenario, rule, search } of lessons) {
    const isMain = folderOf(scenario)?.startsWith("patterns/") === false
    expect(search !== undefined, name).toBe(isMain && rule.invariant !== undefined)
  }
})

it("every random run has the design and the parameters of its fix", () => {
  for (const lesson of lessons.filter(({ search }) => search !== undefined))
    for (const repair of lesson.repairs) {
      const search = repairSearchOf(runner, lesson, repair)
      const { design = {}, parameters = {} } = repair
      for (let nth = 0; nth < 8; nth++) {
        const setup = resolveSetup(search.scenario, inputOfBatch(search.scenario, search, nth, false))
        expect([setup.design, setup.parameters], repair.text).toMatchObject([design, parameters])
      }
    }
})

it("line mode prints the command and the result of a search", () => {
  expect([...formatSearch(runner, named("invariants"), "b")].flat().join(" ")).toMatch(
    /shake replication\/lost-write --design promote=fenced --param lag=0 --param election=350 .* to 1 call and 1\s+fault.*Violation: .*fix b violates/,
  )
})
