/** `shake --tui` and the key `s` in a pseudo-terminal of 80×24: what they show, and that they report what plain `shake` does. */

import { fileURLToPath } from "node:url"
import { stripVTControlCharacters } from "node:util"
import { describe, expect, it } from "vitest"
import { openPty } from "../tools/pty.ts"
import { runCliInline } from "./run-cli.ts"

const bin = fileURLToPath(new URL("../../src/bin/snowglobe", import.meta.url))

/** A report as one line, without its duration. */
const comparable = (report: string): string =>
  report
    .replace(/\s+/g, " ")
    .replace(/after [\d.]+ m?s\b/, "")
    .trim()

const plainly = async (...args: readonly string[]) => {
  const { code, out } = await runCliInline(...args)
  return { code, out: comparable(out) }
}

const start = (...args: readonly string[]) => {
  const pty = openPty([process.execPath, bin, ...args])
  /** Waits until the screen shows `expected`, and then presses `keys`. Returns that screen. */
  const at = async (expected: string, keys: string): Promise<string> => {
    await pty.until(expected)
    const shown = pty.text()
    pty.press(keys)
    return shown
  }
  const ended = pty.ended.then(({ code }) => {
    const printed = pty.output().split("\u001b[?1049l").at(-1)?.split("\u001b]777")[0] ?? ""
    return { code, out: comparable(stripVTControlCharacters(printed)) }
  })
  return { at, ended, [Symbol.dispose]: pty[Symbol.dispose] }
}

const [enter, end] = ["\r", "\u001b[F"]

const register = ["register/storm", "--load", "demos/register.ts", "--jobs", "1"]
/** The flawed design of the register, under a seed whose search finds the flaw early. */
const lostWrite = [...register, "--design", "write=in-memory", "--seed", "5"]
/** A built-in system needs no compiler, and this one has the shortest runs. */
const table = ["table/storm", "--jobs", "1"]

describe("shake --tui", () => {
  it("shows a violation after more than 20 runs, and ends with the counterexample of the plain command", async () => {
    const args = ["shake", ...register, "--design", "write=in-memory", "--seed", "1"]
    using screen = start(...args, "--tui")
    const { at, ended } = screen
    await at("SEARCHING", end)
    const found = await at("VIOLATED", end)
    const last = await at("COUNTEREXAMPLE", "q")
    const plain = await plainly(...args)
    expect(await ended).toEqual(plain)
    const [, run, calls, faults] = /in run (\d+).* to (\d+) operations?, (\d+) faults?/.exec(plain.out) ?? []
    expect(Number(run)).toBeGreaterThan(20)
    expect(found).toContain(`Run ${run} uses`)
    expect(found).toMatch(new RegExp(`│ [●○]{${Number(run) - 1}}✗ `))
    expect(last).toMatch(new RegExp(`to ${calls} calls?, ${faults} faults?`))
  })

  it("shows a search that holds, with the evidence of the plain command", async () => {
    const args = ["shake", ...table, "--runs", "30", "--verbose"]
    using screen = start(...args, "--tui")
    const { at, ended } = screen
    await at("SEARCHING", end)
    const last = await at("No invariant was violated in 30 runs.", "q")
    const plain = await plainly(...args)
    expect([plain.code, await ended]).toEqual([0, plain])
    expect(last).toContain(` ${/(\d+) runs lookups-are-quick/.exec(plain.out)?.[1]} lookups-are-quick`)
  })

  it("opens the counterexample with enter, and prints the plain report afterwards", async () => {
    const args = ["shake", ...table, "--design", "index=async"]
    using screen = start(...args, "--tui")
    const { at, ended } = screen
    await at("SEARCHING", enter)
    await at("VIOLATED", enter)
    await at("COUNTEREXAMPLE", enter)
    await at("? help", "q")
    const watched = await ended
    expect([watched.code, watched]).toEqual([1, await plainly(...args)])
  })

  it("prints the verdict of the fix that the user has played in a loaded system, after the report", async () => {
    using screen = start("shake", ...lostWrite, "--tui")
    const { at, ended } = screen
    for (const heading of ["SEARCHING", "VIOLATED", "COUNTEREXAMPLE"]) await at(heading, enter)
    await at("space play", " ")
    await at("enter why", enter)
    await at("play the fix", enter)
    await at("The violation is gone", "q")
    const { code, out } = await ended
    expect(code).toBe(1)
    expect(out).toMatch(/✗ linearizable.*with write=durable: holds ✔ linearizable holds The violation is gone/s)
  })

  it("shows an unknown verdict as unknown", async () => {
    using screen = start("shake", ...table, "--runs", "2", "--tui")
    const { at, ended } = screen
    await at("SEARCHING", end)
    expect(await at("UNKNOWN", "q")).toContain("too few runs checked lookups-are-quick")
    expect((await ended).code).toBe(2)
  })

  it("shows the warning of the report if it misses a declared flaw", async () => {
    const flawed = ["--design", "write=in-memory", "--include", "pause"]
    using screen = start("shake", ...register, ...flawed, "--runs", "10", "--tui")
    const { at, ended } = screen
    const warning = "WARNING The design is declared to violate linearizable, but these runs did not show that."
    await at("SEARCHING", end)
    expect(comparable(await at("HOLDS", "q"))).toContain(warning)
    expect((await ended).out).toContain(warning)
  })

  it.each(["q", "\u0003"])("stops an unfinished search on %j, and does not report a pass", async (key) => {
    using screen = start("shake", ...table, "--time", "1000s", "--tui")
    const { at, ended } = screen
    await at("│ ●", key)
    expect(await ended).toMatchObject({ code: 2, out: expect.stringContaining("interrupted") })
  })

  it.each([
    [[], "--tui needs an interactive terminal"],
    [["--json"], "--tui and --json cannot be combined"],
    [["--keep-going"], "--tui and --keep-going cannot be combined"],
  ])("refuses %j without a terminal", async (flags, line) => {
    const result = await runCliInline("shake", "replication", "--tui", ...flags)
    expect(result).toEqual({ code: 3, out: "", err: [expect.stringContaining(line)] })
  })
})

describe("the key s", () => {
  it("searches the session's scenario with its design, and escape returns", async () => {
    using screen = start("run", "replication/lost-write", "--tui")
    const { at, ended } = screen
    await at("? help", "s")
    expect(await at("esc back", "\u001b")).toContain("replication/lost-write  ack=local promote=latest")
    expect(await at("? help", "q")).toContain("replication/lost-write")
    expect((await ended).code).toBe(0)
  })
})

describe("if drawing fails", () => {
  /** A module that makes the first frame with a given text throw. */
  const failingAt = (text: string): string => {
    const source = `
      const { write } = process.stdout
      process.stdout.write = function (chunk, ...rest) {
        if (!String(chunk).includes("${text}")) return write.call(this, chunk, ...rest)
        process.stdout.write = write
        throw new Error("broken frame")
      }`
    return `data:text/javascript,${encodeURIComponent(source)}`
  }

  it.each([
    ["a run", "run replication/lost-write --tui", "x", "violated"],
    ["a search that a run has started", "run table/storm --design index=async --tui", "s", "VIOLATED"],
    ["shake --tui", "shake table/storm --design index=async --jobs 1 --tui", "", "VIOLATED"],
  ])("in %s, the terminal is restored, and has the verdict and the token", async (_, command, key, text) => {
    using pty = openPty([process.execPath, "--import", failingAt(text), bin, ...command.split(" ")])
    await pty.until("q quit")
    pty.press(key)
    const restored = { mainScreen: true, cursor: true, bracketedPaste: false, mouse: false, sane: true }
    expect(await pty.ended).toEqual({ code: 4, ...restored })
    const printed = pty.output().split("\u001b[?1049l").at(-1)
    expect(printed).toMatch(/✗ \w+-[\w-]+.*replay sg\d\..*internal error: Error: broken frame/s)
  })

  it("in the user's own board is bad input, with one line and no stack", async () => {
    const file = `${import.meta.dirname}/../support/fixtures/wrong-board.ts`
    using pty = openPty([process.execPath, bin, "run", "drawn/storm", "--load", file, "--tui"])
    expect(await pty.ended).toMatchObject({ code: 3, mainScreen: true })
    expect(pty.output()).toMatch(/snowglobe: the board of drawn:\s+draw\(\)\S+rows\[0]\.left\[0]/)
    expect(pty.output()).not.toMatch(/internal error|\.js:\d/)
  })
})
