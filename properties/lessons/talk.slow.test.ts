/** Tests the slides of a talk, and the contents of the built-in talk. */

import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { lessons } from "#lessons"
import { folderOf, scenarios } from "#systems"
import { parseTalk } from "../../src/cli/talk/talk-file.ts"
import { tenMinutes } from "../../src/cli/talk/ten-minutes.ts"
import { Presenter, rehearseTalk } from "../../src/ui/lesson/talk-controller.ts"
import { talkFrameOf } from "../tools/headless.ts"
import { LazyRunner } from "./lazy-runner.ts"

const runner = new LazyRunner(scenarios)

const parse = (text: string) => Result.getOrThrow(parseTalk(text, lessons, scenarios))

const present = (...lines: readonly string[]): Presenter =>
  new Presenter({ slides: parse(lines.join("\n")), scenarios, runner, begins: () => {} })

const screenOf = (presenter: Presenter, columns = 80, rows = 24): string =>
  talkFrameOf(presenter, columns, rows).toString()

/** The rows of a screen that have block letters, without their common indentation. */
const lettersOn = (screen: string): readonly string[] => {
  const rows = screen.split("\n").filter((row) => row.includes("█"))
  const left = Math.min(...rows.map((row) => row.indexOf("█")))
  return rows.map((row) => row.slice(left).trimEnd())
}

describe("a heading", () => {
  it("is set in block letters, above its subtitle", () => {
    const screen = screenOf(present("title Hi | A greeting # Wave."), 80, 16)
    expect(lettersOn(screen)).toEqual([
      "██    ██  ██████",
      "██    ██    ██",
      "████████    ██",
      "██    ██    ██",
      "██    ██  ██████",
    ])
    expect(screen).toMatch(/█\s+A greeting\s+space continue/)
  })

  it.each(["Répliques", "Linearizability-preserving"])("is plain text if %s cannot be set in block letters", (text) => {
    const screen = screenOf(present(`title ${text}`))
    expect([screen.includes(text), lettersOn(screen)]).toEqual([true, []])
  })

  it("of a section lists all sections, and ignores keys other than those that turn the slide", () => {
    const presenter = present("section Logs | first", "section Rings | second")
    for (const key of ["x", "space"]) presenter.press(key)
    expect(screenOf(presenter)).toMatch(/second\s+Logs +Rings/)
    presenter.press("pageup")
    expect(screenOf(presenter)).toContain("first")
  })
})

describe.each([
  [80, 24],
  [120, 40],
])("at %i×%i", (columns, rows) => {
  it("a question and its answers are above the run", () => {
    const text = screenOf(present("duplicate-delivery predict"), columns, rows).replace(/[\s│]+/g, " ")
    expect(text).toMatch(/How often does that job take effect in db\? a once b twice .*b1/)
  })

  it("every heading of the built-in talk fits in block letters", () => {
    for (const { _tag, line } of parse(tenMinutes))
      if (_tag === "title" || _tag === "section") expect(screenOf(present(line), columns, rows), line).toContain("█")
  })
})

it("the built-in talk starts on the cluster and its invariant, has a section on each of 5 systems and a slow region, and ends with a search", () => {
  const outline = parse(tenMinutes).map((slide) =>
    slide._tag === "step" ? folderOf(slide.lesson.scenario) : slide._tag,
  )
  expect(outline.filter((each) => each !== "code").filter((each, nth, all) => each !== all[nth - 1])).toEqual([
    "title",
    ...["run", "run", "replication", "ring", "queue", "projection", "geodns", "run", "search"].flatMap((system) => [
      "section",
      system,
    ]),
    "title",
  ])
})

it("the built-in talk defines an invariant just before it loses an order", () => {
  const lines = parse(tenMinutes).map(({ line }) => line)
  expect(lines[lines.indexOf("run cluster/lost-order") - 1]).toContain("An invariant is a rule")
})

/** Presses space until the talk ends, and returns each screen. The speaker waits for the animations, or for only one frame. */
const screensOf = (presenter: Presenter, maxFrames: number): readonly string[] => {
  const screens: string[] = []
  do {
    while (presenter.work());
    for (let frames = 0; frames < maxFrames && presenter.frame(100); ) frames++
    screens.push(screenOf(presenter))
  } while (presenter.next() && screens.length < 200)
  return screens
}

describe("space, even while a slide still plays,", () => {
  it("shows each step of a run, and both sides of its card", () => {
    const screens = screensOf(present("run replication/split-brain", "title End"), 1)
    expect(screens.join()).toMatch(/ 1 +n3 promotes.* 2 +n2 promotes.* 3 +n1 reaches.*Why .*Price /s)
  })

  it("shows the answer to a question, and both sides of a summary", () => {
    const screens = screensOf(present("quorums watch", "quorums summary", "title End"), 1)
    expect(screens.join()).toMatch(/The reason: .*Why .*Price /s)
  })

  it("shows the result of a search", () => {
    const screens = screensOf(present("shake replication/lost-write --design promote=fenced", "title End"), 1)
    expect(screens.join()).toContain("Shrinking reduced the input")
  })
})

it("a talk names a later question by its number", () => {
  expect(screenOf(present("consistent-hashing predict 2"))).toContain("Now the store uses consistent hashing.")
  expect(parseTalk("shrinking watch 2", lessons, scenarios)).toEqual(
    Result.fail("line 1: shrinking has 1 question, and no question 2"),
  )
})

it("space alone plays the cluster to its card, and the search to a shrunk counterexample", () => {
  const lines = parse(tenMinutes).flatMap(({ _tag, line }) => (_tag === "run" || _tag === "search" ? line : []))
  const screens = screensOf(present(...lines), 2000)
  expect(screens.join()).toMatch(
    /1 GeoDNS.*us-east [^\n]*╭ gateway.*DOWN.*Why .*Grey failure.*Shrinking reduced the input.*confirmed-orders-survive/s,
  )
  expect(screens.find((screen) => screen.includes("1 lost"))).toMatch(/^.*✗ confirmed-orders-survive/)
  // A strip counts its failures, even if there are 0. A chart labels them only once it has some.
  const failing = screens.filter((screen) => /^.*✔/.test(screen) && /(?<!\b0) failed/.test(screen))
  expect(failing).not.toEqual([])
  for (const screen of failing) expect(screen).toMatch(/^.*calls may fail/)
})

it("a rehearsal gives no time to a slide that is paused from its first frame", () => {
  const slides = parse("async-replication predict\nduplicate-delivery summary\nasync-replication watch")
  const options = { slides, scenarios, runner, begins: () => {} }
  const [predict, summary, watch] = Array.from(rehearseTalk(options), ({ millis }) => millis)
  expect([predict, summary]).toEqual([0, 0])
  expect(watch).toBeGreaterThan(3000)
})
