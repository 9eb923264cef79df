/** Tests of the home screen, and of the way from each screen back to it. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type Lesson, lessons, noProgress } from "#lessons"
import { encodeToken, scenarioOf } from "#simulator/run"
import { folderOf, quietScenarioOf, scenarioNamed, scenarios, systems } from "#systems"
import { searchInSteps } from "../../src/cli/talk/search-in-steps.ts"
import type { Controller } from "../../src/ui/controls/controller.ts"
import type { HomeRow } from "../../src/ui/home/sections.ts"
import type { Destination } from "../../src/ui/navigation.ts"
import { Navigator, type NavigatorOptions } from "../../src/ui/navigator.ts"
import { TopScreen } from "../../src/ui/screens/top.tsx"
import { turnstile } from "../support/fixtures/turnstile.ts"
import { runs } from "../support/thorough/scale.ts"
import { canvasOf } from "../tools/ink-frame.ts"
import { navigatorOptions } from "./navigation.fixtures.ts"
import { lasts, settle, wait } from "./scenes.ts"

const open = (first: NavigatorOptions["first"], more: Partial<NavigatorOptions> = {}) =>
  new Navigator({ ...navigatorOptions(first), ...more })

const toRun = (name: string): Destination => ({ _tag: "run", scenario: scenarioNamed(name), session: { lasts } })
const lessonNamed = (name: string): Lesson => lessons.find((each) => each.name === name) ?? expect.fail(name)

const press = (navigator: Navigator, ...keys: readonly string[]): Navigator => {
  for (const key of keys) navigator.press(key)
  return navigator
}

const textOf = (navigator: Navigator, width = 80, height = 24): string =>
  canvasOf(TopScreen, { scene: navigator.scene(), width, height }).toString()
const keyBarOf = (navigator: Navigator) => textOf(navigator).split("\n").at(-1)
const runOf = ({ top }: Navigator): Controller => (top?._tag === "run" ? top.model : expect.fail("No run is open."))
const rowOf = ({ home }: Navigator): HomeRow =>
  home.scene().rows[home.scene().chosen ?? -1] ?? expect.fail("No row is selected.")

const searchAtOnce: NavigatorOptions["search"] = (playback) => {
  Array.from(searchInSteps(playback, 60))
  return () => {}
}

describe("the home screen", () => {
  const failover = scenarioNamed("replication/failover")
  const token = encodeToken(failover.script(7), "0123456789abcdef", failover) ?? expect.fail()
  const clock = { millis: 0 }
  const everything: Partial<NavigatorOptions> = {
    scenarios: [...scenarios, scenarioOf(turnstile)],
    lessons: [...lessons, { ...lessonNamed("quorums"), name: "mine", title: "My lesson" }],
    recent: [
      { token: "sg1.nonsense", words: "from another age" },
      { token, words: "a primary that came back" },
    ],
    // Each reading of this clock uses up a slice of work, so no time goes into cards.
    terminal: { now: () => (clock.millis += 100), wake: () => {} },
  }
  const sections = open("lessons", everything).home.scene().groups.flat()

  const expectOpen = (navigator: Navigator, destination: Destination): void => {
    const [top, screen] = [navigator.scene(), textOf(navigator)]
    expect(top._tag).toBe(destination._tag)
    if (destination._tag === "run") expect(runOf(navigator).session.scenario.name).toBe(destination.scenario.name)
    if (destination._tag === "lesson") expect(screen).toContain(destination.lesson.title)
    if (destination._tag === "search") expect(top.scene).toHaveProperty("search", destination.search)
    // A search returns to the list of designs.
    expect(screen.split("\n").at(-1)).toContain(destination._tag === "search" ? "esc back" : "esc home")
  }

  const visitAll = (navigator: Navigator, rows: readonly HomeRow[]): void => {
    for (const row of rows) {
      const right = textOf(navigator)
        .replace(/^.{25}/gm, "")
        .replace(/[│\s]/g, "")
      expect(right, "no label is cut").toContain(`▸${row.kind}${row.label.replaceAll(" ", "")}`)
      press(navigator, "enter")
      if ("designs" in row) visitAll(navigator, row.designs)
      else expectOpen(navigator, row.destination)
      press(navigator, "escape")
      expect([navigator.scene()._tag, rowOf(navigator).label]).toEqual(["home", row.label])
      press(navigator, "down")
    }
  }

  it.each(sections)("opens every row of $title, and Esc returns to that row", ({ key, rows }) => {
    visitAll(press(open("lessons", everything), key), rows)
  })

  it("offers every lesson, every scenario with a card, and a test of every system", () => {
    const names = sections.flatMap(({ title, rows }) => (title === "All lessons" ? [] : rows.map(({ name }) => name)))
    const expected = [...lessons, ...scenarios.filter(({ card }) => card)].map(({ name }) => name)
    expect(names).toEqual(expect.arrayContaining([...expected, ...systems.map(({ name }) => `${name}/storm`)]))
    expect(names).toEqual(expect.arrayContaining(systems.flatMap(({ name }) => (folderOf(name) === name ? name : []))))
  })

  it("lists what --load brings, and the recent runs that can be replayed", () => {
    const navigator = open("lessons", everything)
    const rowsOf = (key: string) =>
      press(navigator, key)
        .home.scene()
        .rows.map(({ kind, name }) => `${kind} ${name}`)
    expect(rowsOf("y")).toEqual(["play turnstile", "learn mine", "test turnstile/storm", "watch turnstile/storm"])
    expect(rowsOf("r")).toHaveLength(1)
    expect(runOf(press(navigator, "enter")).session.run.input).toEqual(failover.script(7))
  })

  it("follows a loaded course, and offers no other lesson", () => {
    const own = [...(everything.lessons ?? []).slice(-1), ...lessons.slice(5, 6), ...lessons.slice(3, 4)]
    const navigator = open("lessons", { ...everything, course: { title: "Week 1", lessons: own }, lessons: own })
    const { home } = navigator
    const { groups, rows } = home.scene()
    expect(rows.map(({ label }) => label)).toEqual(own.map(({ title }, nth) => `${nth + 1}. ${title}`))
    const offered = groups.flat().flatMap((section) => section.rows.filter(({ kind }) => kind === "learn"))
    expect(new Set(offered.map(({ name }) => name))).toEqual(new Set(own.map(({ name }) => name)))
    expect(own.map((lesson) => home.rowAfter({ _tag: "lesson", lesson })?.label)).toEqual([
      own[1]?.title,
      own[2]?.title,
      undefined,
    ])
  })

  it("offers no built-in scenario after a loaded one", () => {
    const scenario = everything.scenarios?.find(({ name }) => name === "turnstile/storm") ?? expect.fail()
    expect(open("lessons", everything).home.rowAfter({ _tag: "run", scenario, session: {} })).toBeUndefined()
  })

  it("finds rows by their words, and Esc returns to the row before the filter", () => {
    const navigator = press(open("lessons"), "4", "down")
    const before = rowOf(navigator)
    expect(textOf(press(navigator, "/", ..."qqq", "down", "enter"))).toContain("No lesson, scenario or system")
    expect(rowOf(press(navigator, "escape", "/", ..."share one queue")).name).toBe("queue/competing-consumers")
    const { rows } = press(navigator, "escape", "/", ..."raft").home.scene()
    for (const { label, description } of rows) expect(label + description).toMatch(/raft/i)
    expect([rows.length > 0, rowOf(press(navigator, "escape")), navigator.hasQuit]).toEqual([true, before, false])
  })

  it("marks finished lessons, and opens the course at the first other one", () => {
    const navigator = open("lessons", { notesOf: (lesson) => ({ ...noProgress, isOver: lesson === lessons[0] }) })
    expect(textOf(navigator).match(/learn.*✔/g)).toEqual([expect.stringContaining("1. Invariants")])
    expect(rowOf(navigator).name).toBe("shrinking")
  })
})

describe("Esc", () => {
  it("returns from a counterexample to its search, and from there to the very run that started it", () => {
    let stops = 0
    const search: NavigatorOptions["search"] = (playback) => {
      searchAtOnce(playback)
      return () => stops++
    }
    const navigator = press(open(toRun("replication/lost-write"), { search }), "down", "c")
    wait(runOf(navigator), 100)
    const before = textOf(navigator)
    press(navigator, "s", "end", "end", "enter").frame(100)
    expect(runOf(navigator).session.isCounterexample).toBe(true)
    expect(textOf(press(navigator, "escape"))).toMatch(/COUNTEREXAMPLE.*esc back/s)
    expect([textOf(press(navigator, "escape")), stops]).toEqual([before, 1])
    expect(rowOf(press(navigator, "escape")).name).toBe("replication/lost-write")
    expect(textOf(press(navigator, "b"))).toBe(before)
  })

  it("returns from a submenu to its row in the menu", () => {
    const navigator = open(toRun("replication/lost-write"))
    const screens = [[], ["f", "up"], ["enter", "down"]].map((keys) => textOf(press(navigator, ...keys)))
    expect(keyBarOf(press(navigator, "enter"))).toContain("esc back")
    for (const screen of screens.toReversed()) expect(textOf(press(navigator, "escape"))).toBe(screen)
  })

  it.each<readonly [string, Destination]>([
    ["a run", toRun("replication/by-hand")],
    ["the first minute", toRun("cluster/first-minute")],
    ["a lesson", { _tag: "lesson", lesson: lessonNamed("quorums") }],
    ["the talk", { _tag: "talk" }],
  ])("leads home from %s after any keys, and the key bar says when", (_, first) => {
    const anyKey = fc.constantFrom(..."fdeimsvxa3?:/", "tab", "enter", "space", "left")
    return fc.assert(
      fc.property(fc.array(anyKey, { minLength: 3, maxLength: 8 }), (keys) => {
        const navigator = open(first)
        for (const key of keys) press(navigator, key).frame(100)
        for (let levels = 0; navigator.top !== undefined; levels++) {
          const [, label] = /esc (\w+)/.exec(keyBarOf(navigator) ?? "") ?? expect.fail(textOf(navigator))
          expect(press(navigator, "escape").scene()._tag === "home").toBe(label === "home")
          expect(levels).toBeLessThanOrEqual(keys.length)
        }
        expect(press(navigator, "escape", "escape").hasQuit).toBe(false)
      }),
      { numRuns: runs(8) },
    )
  })
})

describe("the talk", () => {
  it("waits on the question of a run", () => {
    const navigator = press(open({ _tag: "talk" }), "space", "space")
    for (let frames = 0; frames < 5; frames++) navigator.frame(100)
    expect(textOf(navigator)).toMatch(/is about to fail.*‖ 2.80 s/s)
    expect(textOf(press(navigator, "space"))).toContain("▸ 2.80 s")
  })

  it("keeps its place while the speaker shows another screen", () => {
    const navigator = press(open({ _tag: "talk" }), "space")
    const slide = textOf(navigator)
    expect(press(navigator, "escape", "3", "enter").scene()._tag).toBe("run")
    expect(textOf(press(navigator, "escape", "s", "enter"))).toBe(slide)
  })
})

describe("the end", () => {
  it("of a scenario offers the next one, and the cursor follows", () => {
    const navigator = open(toRun("dynamo/stale-read"))
    expect(keyBarOf(navigator)).not.toContain("n next")
    for (let steps = 0; steps < 4 && !runOf(navigator).scene().card; steps++) settle(runOf(press(navigator, "space")))
    expect(keyBarOf(navigator)).toContain("n next")
    expect(textOf(press(navigator, "escape"))).toContain("Press n for the next scenario: Linearizability.")
    expect(runOf(press(navigator, "n")).session.scenario.name).toBe("dynamo/not-linearizable")
    expect(rowOf(press(navigator, "escape")).name).toBe("dynamo/not-linearizable")
  })

  it("of a lesson offers the next one, and that of the course leads home", () => {
    const course = [lessonNamed("quorums"), lessonNamed("sloppy-quorums")]
    const navigator = open("lessons", { lessons: course, notesOf: () => ({ ...noProgress, next: "summary" }) })
    for (const offer of ["space next lesson: Sloppy quorums", "space finish"]) {
      press(navigator, "space").frame(100)
      expect(keyBarOf(press(navigator, "space", "space"))).toContain(offer)
    }
    expect(press(navigator, "space").scene()._tag).toBe("home")
  })

  it("of the fix leads to a search that names its design, and points home after that", () => {
    const navigator = open(toRun("cluster/first-minute"))
    for (const key of ["space", "x", "enter"]) settle(runOf(press(navigator, key)))
    expect(textOf(press(navigator, "s"))).toContain("without the fix (ack=local)")
    expect(textOf(press(navigator, "escape"))).toMatch(/Press Esc for all systems and lessons.*esc home/s)
  })

  /** A small and a large terminal both show a search of the cluster by region, and with the names of its board. */
  const expectLanes = (navigator: Navigator, lanes: RegExp): void => {
    for (const screen of [textOf(navigator), textOf(navigator, 200, 55)]) {
      expect(screen).toMatch(lanes)
      expect(screen).not.toMatch(/\b(s\d[abc]|(c|g|b|p|m|ns)\d)\b/)
    }
  }

  it("of the first minute is a search that finds a lost order without the user's fault, and points to the home screen", () => {
    const navigator = open(toRun("cluster/first-minute"), { search: searchAtOnce })
    for (const key of ["space", "x", "enter"]) settle(runOf(press(navigator, key)))
    expect(textOf(press(navigator, "s"))).toContain("SEARCHING  cluster/first-minute")
    expect(textOf(press(navigator, "enter"))).toContain("✗ confirmed-orders-survive")
    expectLanes(navigator, /│ us-east .*│ us-west .*│ eu-west .*│ New York /s)
    const found = textOf(press(navigator, "enter"))
    expect(found).toContain("COUNTEREXAMPLE")
    expect(found.match(/^│ [a-z-]+ .*region outage/gm), "a region has one lane").toHaveLength(1)
    expectLanes(navigator, /│ (us|eu)-\w+ .*│ (New York|Los Angeles|London) /s)
    expect(textOf(navigator, 200, 55)).toMatch(/A customer in [A-Z].* s\d in \w+-\w+ becomes primary/)
    settle(runOf(press(navigator, "enter")))
    expect(textOf(navigator)).toMatch(/1 order confirmed = .*1 lost.*✗.*is lost/s)
    expect(textOf(navigator)).toContain("Press Enter to replay the same fault")

    settle(runOf(press(navigator, "enter")))
    expect(textOf(navigator)).toMatch(/Press Esc for all systems and lessons.*esc home/s)
    expect(textOf(press(navigator, "escape"))).toMatch(/▸s Start here.*Invariants.*Shrinking/s)
  })
})

it("the first minute offers its search before any fault too", () => {
  const { top } = press(open("lessons"), "s", "enter", "space", "s")
  const { scenario, design } = top?._tag === "search" ? top.model.search : expect.fail("No search is open.")
  expect([scenario.name, design]).toEqual(["cluster/first-minute", {}])
})

describe("the opening", () => {
  const openQuiet = (name: string) =>
    open({ _tag: "run", scenario: quietScenarioOf(name, scenarios) ?? expect.fail(name), session: { isQuiet: true } })

  it.each([
    ["ring", "m to add or remove a shard"],
    ["replication", "m to add or remove a replica"],
    ["cluster", "x to take out a region"],
    ["geodns", "x to take out a region"],
    ["queue", 'w to send "publish"'],
  ])("of a quiet %s offers %s, also in the key bar", (name, offer) => {
    const navigator = openQuiet(name)
    expect(textOf(navigator).replace(/\s+/g, " ")).toContain(offer)
    expect(keyBarOf(navigator)).toContain(` ${offer.charAt(0)} `)
  })

  it("of a scenario says that its chart is being computed, if that takes long", () => {
    const { name } = scenarios.find((each) => each.name.endsWith("/retry-storm")) ?? expect.fail()
    const clock = { millis: 0 }
    const navigator = open(toRun(name), { terminal: { now: () => (clock.millis += 500), wake: () => {} } })
    expect(textOf(navigator)).toContain("The chart is being computed")
  })

  it("of the members' menu is on a spare one", () => {
    expect(textOf(press(openQuiet("ring"), "m"))).toMatch(/▸\s*add s4/)
  })
})
