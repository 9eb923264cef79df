/** The slides with which a talk teaches: bullets, code, and the commands `run`, `shake` and `replay`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Result from "effect/Result"
import { afterAll, describe, expect, it } from "vitest"
import { LessonRunner, lessons } from "#lessons"
import { scenarios } from "#systems"
import { parseTalk, whenLoaded } from "../../src/cli/talk/talk-file.ts"
import { tenMinutes } from "../../src/cli/talk/ten-minutes.ts"
import { Presenter } from "../../src/ui/lesson/talk-controller.ts"
import { runCliInline } from "../cli/run-cli.ts"
import { talkFrameOf } from "../tools/headless.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-talk-"))
afterAll(() => rmSync(folder, { recursive: true }))

const parse = (...lines: readonly string[]) => parseTalk(lines.join("\n"), lessons, scenarios, folder)
const firstOf = (line: string) => Result.getOrThrow(parse(line))[0]

/** The screen before each press of space, until the talk ends. */
const screensOf = async (lines: readonly string[], columns = 80, rows = 24) => {
  const slides = Result.getOrThrow(parse(...lines))
  await whenLoaded(slides)
  const presenter = new Presenter({ slides, scenarios, runner: new LessonRunner(scenarios), begins: () => {} })
  presenter.resize(columns, rows)
  const screens: string[] = []
  do {
    while (presenter.work() || presenter.frame(100));
    screens.push(talkFrameOf(presenter, columns, rows).toString())
  } while (presenter.next())
  return screens
}

it("ignores the tabs and spaces that align a heading", () => {
  expect(firstOf("section Two\tphases |  A  vote,\tthen a commit")).toMatchObject({
    title: "Two phases",
    subtitle: "A vote, then a commit",
  })
})

describe("bullets", () => {
  it("appear one by one, and add their notes to the slide's", async () => {
    const lines = ["Slide Why quorums? # Pause.", "- They overlap. # Draw it.", "  * They survive a crash."]
    const [first, second, ...others] = await screensOf(lines)
    expect(first).toMatch(/Why quorums\?\s+• They overlap\.\s+space continue/)
    expect(second).toMatch(/• They overlap\.\s+• They survive a crash\./)
    expect(others).toEqual([])
    expect(parse(...lines)).toMatchObject({ success: [{ note: "Pause. Draw it." }] })
  })

  it("keep the number of an operation", () => {
    expect(parse("slide Why?", "- Write #1 is lost. # Pause.")).toMatchObject({
      success: [{ bullets: ["Write #1 is lost."], note: "Pause." }],
    })
  })

  it("are each shown whole, also if the list is longer than the screen", async () => {
    const bullets = Array.from({ length: 14 }, (_, nth) => `- ${"word ".repeat(20)}end${nth}.`)
    const screens = await screensOf(["slide Many", ...bullets])
    expect(screens.map((screen, nth) => screen.includes(`end${nth}.`))).toEqual(bullets.map(() => true))
  })
})

describe("code", () => {
  const lines = Array.from({ length: 50 }, (_, nth) => `\tconst line${nth + 1} = "text"`)
  writeFileSync(join(folder, "my chain.ts"), lines.join("\r\n"))
  writeFileSync(join(folder, "notes.py"), "const x")

  it("shows the chosen lines of a file beside the talk, with their numbers", async () => {
    const screens = await screensOf(["code my chain.ts:10-11 | The tail reads"])
    expect(screens).toEqual([
      expect.stringMatching(/The tail reads\s+10 {3}const line10 = "text"\s+11 {3}const line11.*"\s+space/),
    ])
  })

  it("shows every line of a long file once", async () => {
    const shown = (await screensOf(['code "my chain.ts"'])).join().match(/line\d+/g)
    expect(shown).toEqual(lines.map((_, nth) => `line${nth + 1}`))
  })

  it.each([
    ["my chain.ts:1", true],
    ["notes.py", false],
  ])("in %s is highlighted: %s", (place, isHighlighted) => {
    const slide = firstOf(`code ${place}`)
    const styles = slide?._tag === "code" ? slide.listing(76).flat() : expect.fail()
    expect(styles.some(([style, text]) => style === "keyword" && text === "const")).toBe(isHighlighted)
  })

  it.each([
    [80, 24, 2],
    [120, 40, 1],
  ])("of the built-in talk has a flaw and its fix, at %i×%i on %i pages", async (columns, rows, pages) => {
    const screens = await screensOf(tenMinutes.match(/^explain .*/gm) ?? [], columns, rows)
    expect(screens).toHaveLength(pages)
    expect(screens[0]).toContain("return this.commit >= lsn")
    expect(screens.at(-1)).toMatch(/THE VARIANT.*return this\.log\.synced >= lsn/s)
  })
})

describe("a command", () => {
  it.each(["--faults 'crash:n1@3s'", '--faults="crash:n1@3s"', "--tui --faults=crash:n1@3s"])("accepts %s", (flags) => {
    const { input } = firstOf("run replication/lost-write --faults crash:n1@3s") as { input: unknown }
    expect(firstOf(`run replication/lost-write ${flags}`)).toMatchObject({ input })
  })

  it("runs with its parameters, seed and time", async () => {
    const line = "run replication/failover --param nodes=5 --seed 7 --until 4s --at 2s"
    expect(firstOf(line)).toMatchObject({ input: { seed: 7, until: 4_000_000 }, at: 2_000_000 })
    expect((await screensOf([line]))[0]).toMatch(/n5.*‖ 2\.00 s/s)
  })

  it("searches within its limits", () => {
    expect(firstOf("shake replication --runs 7 --seed 3 --invariant available --exclude disk")).toMatchObject({
      search: { numRuns: 7, seed: 3, invariant: "available", scenario: { faultLimits: expect.anything() } },
    })
  })

  it("replays a saved counterexample, and then its fix", async () => {
    const faults = ["--faults", "crash:n1@3s"]
    await runCliInline("run", "replication/lost-write", ...faults, "--save", join(folder, "lost.json"))
    expect((await screensOf(["replay lost.json"])).join()).toContain("The failover loses 4 of 34")
    const fixed = await screensOf(["replay lost.json --design ack=quorum --design promote=fenced"])
    expect(fixed.at(-1)).toContain("The violation is gone")
  })
})

it.each([
  ["- a bullet", "a bullet belongs below"],
  ["slide", "the slide has no title"],
  ["code", "code needs a file"],
  ["code nothing.ts", "cannot read"],
  ["code notes.py:2-3", "notes.py has 1 line, and no lines from 2 to 3"],
  ["explain replication", "explain needs a system and one design"],
  ["explain replication ack=locl", "did you mean"],
  ["run", "missing argument <scenario>"],
  ["run replication --faults 'crash:n1@3s", "a quote is not closed"],
  ["run replication --save x.json", "unknown flag '--save'"],
  ["run replication --at 600s", "is after the end of the run"],
  ["shake replication --faults=crash:n1@3s", "shake chooses its own faults"],
  ["replay sg1.x", "token"],
])("%s gets one line", (line, message) => {
  expect(parse("title Hi", line)).toEqual(Result.fail(expect.stringMatching(/^line 2: .*$/)))
  expect(parse(line)).toEqual(Result.fail(expect.stringContaining(message)))
})
