/** Tests `snowglobe lesson` and `present`: listing, grading, usage errors, custom lessons, and resuming a lesson. */
import { execFileSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import { afterAll, describe, expect, it } from "vitest"
import { lessons } from "#lessons"
import { invoke } from "../../src/cli/main.ts"
import { openPty } from "../tools/pty.ts"

const runCommand = async (...args: readonly string[]) => {
  const out: string[] = []
  const err: string[] = []
  const console: Console.Console = {
    ...globalThis.console,
    log: (...parts) => out.push(parts.join(" ")),
    error: (...parts) => err.push(parts.join(" ")),
  }
  const code = await Effect.runPromise(Effect.provideService(invoke(args), Console.Console, console))
  return { code, out: out.join("\n"), err }
}

const runLesson = (...args: readonly string[]) => runCommand("lesson", ...args)

const bin = fileURLToPath(new URL("../../src/bin/snowglobe", import.meta.url))
const folder = mkdtempSync(join(tmpdir(), "snowglobe-lesson-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe("without a terminal", () => {
  it("lists the lessons by chapter, with their numbers and names", async () => {
    const { code, out } = await runLesson()
    expect(code).toBe(0)
    for (const [nth, { name, title }] of lessons.entries())
      expect(out.replace(/ +/g, " ")).toContain(`${nth + 1} ${name} ${title}`)
    expect(out).toMatch(/^Leaderless replication\n +\d+ quorums /m)
  })

  it("prints a whole lesson in 80 columns, and only ASCII with --ascii", async () => {
    const { code, out } = await runLesson("quorums", "--ascii")
    expect(code).toBe(0)
    for (const text of [
      "write quorum: A write",
      "1 PREDICT",
      "is right with R = 2",
      "6 SUMMARY",
      "In practice",
      "dynamo.ts",
    ])
      expect(out).toContain(text)
    expect(out.split("\n").filter((line) => line.length > 80 && !line.includes("npx"))).toEqual([])
    // biome-ignore lint/suspicious/noControlCharactersInRegex: that is the point
    expect(out).toMatch(/^[\x00-\x7f]*$/)
  })

  it("grades the answers, faults and repair given as flags", async () => {
    const number = String(lessons.findIndex(({ name }) => name === "quorums") + 1)
    const { code, out } = await runLesson(number, "--answers", "a", "--faults", "isolate:n1@880+60", "--repair", "c")
    expect(code).toBe(1)
    expect(out).toContain("The answer is: the old value")
    expect(out).toContain("“the new value” is right with R = 2 and W = 2")
    expect(out).toContain("✔ isolate:n1@880ms+60ms")
    expect(out).toContain("Par: 1 fault\n")
    expect(out).toContain("c  ✔ ✔")
  })

  it.each([
    [0, "ba", "isolate:n1@880+60", "c"],
    [2, "b", "isolate:n1@880+60", "c"],
    [1, "a", "isolate:n1@880+60", "c"],
    [1, "b", "pause:n1@0+1", "c"],
    [1, "b", "isolate:n1@880+60", "a"],
  ])("exits with %i for the answer %s, the faults %s and the fix %s", async (expected, answers, faults, repair) => {
    const { code, out } = await runLesson("quorums", "--answers", answers, "--faults", faults, "--repair", repair)
    expect([code, /✗(?! violated)/.test(out)]).toEqual([expected, expected === 1])
  })

  it("does not accept faults that reach the goal without the lesson's mechanism", async () => {
    const { out } = await runLesson("pool-exhaustion", "--faults", "pause:server@0+3s")
    expect(out.replace(/\s+/g, " ")).toMatch(/✗ pause:server.* but these faults also do that if the pool has a timeout/)
  })

  it.each([
    [["77"], "there is no lesson '77'; choose a number from 1 to"],
    [["sloppy-quorum"], "there is no lesson 'sloppy-quorum'; did you mean sloppy-quorums? choose"],
    [["two"], "there is no lesson 'two'"],
    [["quorums", "--answers", "x"], "--answers x must have one letter per question: a, b"],
    [["quorums", "--repair", "z"], "--repair z must be one of a, b, c"],
    [["quorums", "--faults", "crsh:n1@2s"], "unknown fault kind 'crsh'"],
    [["async-replication", "--faults", "crash:n1@2s"], "crash is not a network fault"],
    [["--answers", "b"], "checking answers needs a lesson"],
    [["--answer", "b"], "unknown flag '--answer'; did you mean --answers?"],
  ])("rejects %j with a one-line error", async (args, message) => {
    const { code, out, err } = await runLesson(...args)
    expect([code, out]).toEqual([3, ""])
    expect(err).toHaveLength(1)
    expect(err[0]).toContain(message)
  })
})

describe("a talk", () => {
  const rehearse = (...lines: readonly string[]) => {
    const file = join(folder, "talk.txt")
    writeFileSync(file, lines.join("\n"))
    return runCommand("present", file, "--rehearse")
  }

  it.each([
    [["9 predict", "8 wach"], "line 2: 'wach' is not a lesson step; choose from predict, watch"],
    [["run replication/promse"], "line 1: unknown scenario 'replication/promse'; did you mean"],
    [["run replication/lost-write --desing ack=quorum"], "line 1: unknown flag '--desing'; did you mean --design"],
    [["section | Is it safe?"], "line 1: the section has no text"],
    [["# nothing"], "the talk is empty"],
  ])("rejects %j with a one-line error", async (lines, message) => {
    const { code, err } = await rehearse(...lines)
    expect([code, err.length]).toEqual([3, 1])
    expect(err[0]).toContain(message)
  })
})

describe("a custom lesson", () => {
  const file = fileURLToPath(new URL("../../demos/guide/lost-write.ts", import.meta.url))

  it("is loaded with --load and passes --prove", async () => {
    const { code, out } = await runLesson("--load", file, "--prove")
    expect([code, out.match(/^✔/gm)?.length, out.includes("✗ answer")]).toEqual([0, 8, false])
  })

  it("gets a suggested par if it has none", async () => {
    const without = join(folder, "without-par.ts")
    writeFileSync(
      without,
      `import { lostWrite, oneNode } from ${JSON.stringify(pathToFileURL(file))}
      export { oneNode }
      export const lesson = { ...lostWrite, challenge: { ...lostWrite.challenge, par: "" } }`,
    )
    const { code, out } = await runLesson("--load", without, "--prove")
    expect(code).toBe(1)
    expect(out).toMatch(/✗ it has no par yet\n✗ write par: "crash:server@1s\+100ms"/)
  })
})

describe("in the terminal UI", () => {
  it("opens the home screen, starts the chosen lesson, and saves the progress", async () => {
    const open = () => openPty(["/bin/sh", "-c", `cd ${folder} && exec "$0" "$1" lesson`, process.execPath, bin])
    {
      using terminal = open()
      await terminal.until("1. Invariants")
      terminal.press("/quorums\r")
      await terminal.until("write quorum:")
      terminal.press(" ")
      await terminal.until("The link from n2 to n1 takes 150 ms.")
      terminal.press("a ")
      await terminal.until("Not in this run.")
      terminal.press(" a ")
      await terminal.until("Right: ")
      terminal.press(" ")
      await terminal.until("Goal")
      terminal.press("q")
      expect(await terminal.ended).toMatchObject({ code: 0, sane: true, cursor: true, mainScreen: true })
    }
    using terminal = open()
    terminal.press("/quorums")
    await terminal.until("BREAK IT")
    terminal.press("\u0003")
    await terminal.ended
  })
})

it.each([
  ["the terminal UI", {}, "q quit", " b", "2 WATCH", "q"],
  ["line mode", { INK_SCREEN_READER: "1" }, "1 PREDICT", "b\r", "Press Enter to continue", "\u0003"],
])("if progress cannot be saved, the advice of %s gives a hand-in", async (_, env, start, answer, shown, quit) => {
  const cwd = mkdtempSync(join(folder, "unsaved-"))
  writeFileSync(join(cwd, ".snowglobe"), "")
  const snowglobe = (args: string) => ["-c", `cd ${cwd} && exec "$0" "$1" ${args}`, process.execPath, bin]
  using terminal = openPty(["/bin/sh", ...snowglobe("lesson quorums")], { env })
  await terminal.until(start)
  terminal.press(answer)
  await terminal.until(shown)
  terminal.press(quit)
  await terminal.ended
  const [, advice = ""] =
    /To hand in a file: npx snowglobe (.*\.txt)/.exec(terminal.output()) ?? expect.fail("no advice")
  execFileSync("/bin/sh", snowglobe(advice), { stdio: "pipe" })
  expect(readFileSync(join(cwd, "quorums.txt"), "utf8")).toContain("npx snowglobe lesson quorums --answers b\n")
})

it("refuses answers for a file that would not have them", async () => {
  expect(await runLesson("quorums", "--answers", "b", "--save", join(folder, "answers.html"))).toMatchObject({
    code: 3,
    err: [expect.stringContaining("only a .txt file has your answers")],
  })
})

describe("with a screen reader", () => {
  const open = () =>
    openPty(["/bin/sh", "-c", `cd ${folder} && exec "$0" "$1" lesson`, process.execPath, bin], {
      env: { INK_SCREEN_READER: "1" },
    })

  it("rejects invalid input, saves the progress, and resumes from it", async () => {
    {
      using terminal = open()
      await terminal.until("Which lesson? (Enter starts 1)")
      // The keys are sent at once, to check that typed-ahead input is not lost.
      terminal.press("77\rsloppy-quorums\rx\rb\r")
      await terminal.until("Press Enter to continue")
      expect(terminal.output()).toContain("there is no lesson '77'")
      expect(terminal.output()).toContain("'x' is not an option; type a or b")
      expect(terminal.output()).toContain("“the write fails” is right with a strict quorum")
      terminal.press("\rb\r\r")
      await terminal.until("Type ? for a hint")
      expect(terminal.output()).not.toContain("snowglobe run")
      terminal.press("?\rcrash:n1@2s\risolate:n3@2400+950,isolate:n4@2400+950\r")
      await terminal.until("4 REPAIR IT")
      terminal.press("\u0003")
      await terminal.until("You left lesson 12 at 4 REPAIR IT")
      expect(await terminal.ended).toMatchObject({ code: 0, sane: true, cursor: true })
      expect(terminal.output()).toContain("npx snowglobe lesson sloppy-quorums\r\n")
    }
    const kept = JSON.parse(readFileSync(join(folder, ".snowglobe/lessons.json"), "utf8"))
    expect(kept["sloppy-quorums"]).toMatchObject({ next: "repair it", isOver: false, answers: "bb" })
    for (const [keys, shown] of [
      ["linearizability\rb\r", "1 PREDICT"],
      ["linearizability\r", "2 WATCH"],
    ] as const) {
      using terminal = open()
      await terminal.until("Which lesson?")
      terminal.press(keys)
      await terminal.until(shown)
      await terminal.until("Press Enter to continue")
      terminal.press("\u0003")
      await terminal.until("You left lesson 13 at 2 WATCH")
      await terminal.ended
    }
    using terminal = open()
    await terminal.until("Which lesson?")
    expect(terminal.output()).toContain("at 4 REPAIR IT, 2 faults: par")
    terminal.press("12\ra\r\r")
    await terminal.until("--repair a")
    await terminal.ended
    expect(terminal.output()).toMatch(/With fix a, the invariant holds in the \d+ runs that checked it\./)
    expect(terminal.output()).toMatch(/Your result: \d of 4 right.*Challenge +You won with 2 faults/s)
    // The screen wraps this line, but the output has it whole, so that it can be copied.
    expect(terminal.output()).toContain(
      "To share:\r\nnpx snowglobe lesson sloppy-quorums --answers bb --faults isolate:n3@2400ms+950ms,isolate:n4@2400ms+950ms --repair a",
    )
  })
})
