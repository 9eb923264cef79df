/**
 * How commands print text from a user's system: no control character reaches the terminal, and wide characters keep columns
 * aligned.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import * as fc from "fast-check"
import { afterAll, afterEach, describe, expect, it, vi } from "vitest"
import { holds } from "#search/testing"
import { encodeToken, scenarioOf } from "#simulator/run"
import { cellsOf, cut, widthOf, writeCells } from "#simulator/text"
import { formatMatrix } from "../../../src/cli/commands/matrix.ts"
import { controls, noisy, wide, wideText } from "../../support/fixtures/foreign-text.ts"
import { runCli, runCliJson } from "../run-cli.ts"

const load = ["--load", fileURLToPath(new URL("../../support/fixtures/foreign-text.ts", import.meta.url))]
const folder = mkdtempSync(join(tmpdir(), "snowglobe-text-"))
afterAll(() => rmSync(folder, { recursive: true }))

const file = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

const control = /(?!\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/u
const tokenOf = (system: typeof wide, tone: string): string =>
  encodeToken({ ...scenarioOf(system).script(1), design: { tone } }, "00000000") ?? ""

describe("control characters", () => {
  const rude = ["noisy/storm", "--design", `tone=${controls}`, ...load]

  it.each([
    ["run", ["run", ...rude, "--trace"]],
    ["run --json", ["run", ...rude, "--json"]],
    ["diff", ["diff", tokenOf(noisy, "polite"), tokenOf(noisy, controls), ...load]],
    ["list", ["list", ...load]],
    ["list SYSTEM", ["list", "noisy", ...load]],
    ["--load", ["list", "--load", controls]],
    // Windows does not allow control characters in the name of a file.
    ["present", ["present", file(process.platform === "win32" ? "talk" : `talk${controls}`, controls), "--rehearse"]],
  ])("%s prints none", async (_, args) => {
    const { out, err } = await runCli(...args)
    const printed = [out, ...err].join("\n")
    expect(printed).toContain("]0;title")
    expect(printed).not.toMatch(control)
  })

  it("--json escapes them, so a parser gets the original text", async () => {
    const { json } = await runCliJson("list", ...load)
    expect(json.systems.find(({ name }: { name: string }) => name === "noisy").description).toBe(controls)
  })

  it("a token whose ids have them is refused", async () => {
    const script = scenarioOf(wide).script(1)
    const operations = script.operations.map((each) => ({ ...each, id: controls }))
    const faults = [{ id: controls, kind: "crash", target: wideText, at: 1 }] as const
    for (const input of [
      { ...script, operations },
      { ...script, faults },
    ]) {
      const { code, err } = await runCli("replay", encodeToken(input, "00000000") ?? "", ...load)
      expect({ code, err }).toEqual({ code: 3, err: [expect.stringContaining("letters, digits")] })
    }
  })

  it("the error of holds has none, and neither has its cause", async () => {
    const failing = async () => holds(noisy, { token: tokenOf(noisy, controls) })
    const error: Error = await failing().then(
      () => new Error("it passed"),
      (thrown) => thrown,
    )
    expect(error.message).toContain("]0;title")
    expect([error.message, error.stack, (error.cause as Error).message].join("\n")).not.toMatch(control)
  })

  it("the notes of holds have none", async () => {
    const write = vi.spyOn(process.stderr, "write").mockReturnValue(true)
    await holds(noisy, { token: tokenOf(noisy, controls) }).catch(() => {})
    const printed = write.mock.calls.map(([text]) => text).join("")
    write.mockRestore()
    expect(printed).toContain("]0;title")
    expect(printed).not.toMatch(control)
  })

  describe("on a terminal", () => {
    const { isTTY } = process.stdout
    afterEach(() => {
      process.stdout.isTTY = isTTY
      vi.unstubAllEnvs()
    })

    it("a report keeps our own colours, and only those", async () => {
      process.stdout.isTTY = true
      vi.stubEnv("NO_COLOR", "").stubEnv("TERM", "xterm")
      const { out } = await runCli("run", ...rude)
      const ours = ["\u001b[1m ", "\u001b[22m", "\u001b[31m✗", "\u001b[39m"]
      for (const colour of ours) expect(out).toContain(colour)
      expect(ours.reduce((rest, colour) => rest.replaceAll(colour, ""), out)).not.toMatch(control)
    })
  })
})

describe("a directory in place of a file", () => {
  it.each([["present"], ["replay"], ["merge"], ["diff", folder], ["list", "--load"]])(
    "%s refuses it in one line",
    async (...args) => {
      const { code, err } = await runCli(...args, folder)
      expect({ code, err }).toEqual({ code: 3, err: [expect.stringContaining("it is a directory")] })
    },
  )
})

describe("wide characters", () => {
  /**
   * Replaces the fixture's wide characters with ASCII of the same width. It does not use the width function that is being
   * tested.
   */
  const narrowed = (text: string): string[] =>
    text
      .replace(/東|京|👩‍💻/gu, "WW")
      .replace(/\p{M}/gu, "")
      .split("\n")
  const columnsOf = (lines: readonly string[], mark: string | RegExp) =>
    new Set(lines.map((line) => line.search(mark)).filter((column) => column >= 0))

  it.each([[[]], [["--ascii"]]])("a report fits 80 columns and its lanes are straight %j", async (flags) => {
    const { out } = await runCli("run", "wide/storm", "--design", `tone=${wideText}`, "--verbose", ...load, ...flags)
    const lines = narrowed(out)
    const top = lines.findIndex((line) => line.includes("t (ms)"))
    // The timeline precedes the report.
    const report = lines.slice(lines.findIndex((line) => line.includes(", seed 1")))
    expect(report[0]).toHaveLength(80)
    expect(report.filter((line) => line.length > 80 && !line.includes("npx"))).toEqual([])
    const lanes = [...(lines[top] ?? "").matchAll(/\S+/g)].slice(2).map(({ index }) => index)
    expect(lanes).toEqual([11, 37])
    const arrows = lines.slice(top).filter((line) => /^ +[\d.]+ +[│|].*(──|--)/.test(line))
    expect(arrows.length).toBeGreaterThan(0)
    for (const line of arrows) expect(line[37], line).toMatch(/[│|]/)
    expect(columnsOf(lines.slice(0, top), /(?<=^ {2}\S .*)[×x] {2}/).size).toBe(1)
  })

  it("diff keeps its divider in one column", async () => {
    const { out } = await runCli("diff", tokenOf(wide, "polite"), tokenOf(wide, wideText), ...load)
    expect(out).toContain("東京")
    expect([...columnsOf(narrowed(out), "│")]).toEqual([40])
  })

  it("matrix aligns the marks of its designs", () => {
    const cell = { system: "wide", invariant: "responds", declared: "holds", observed: "holds", agrees: true } as const
    const cells = ["polite", wideText].map((tone) => ({
      cell: { ...cell, design: { tone }, runs: 1, exercised: 1 },
      token: undefined,
    }))
    const rows = narrowed(formatMatrix("wide", cells, { runs: 1, seed: 1 }).join("\n"))
    expect(rows.filter((row) => row.includes("tone=")).map((row) => row.indexOf("✔"))).toEqual([18, 18])
  })

  it("list aligns the kinds of invariants", async () => {
    const lines = narrowed((await runCli("list", "wide", ...load)).out)
    expect(columnsOf(lines, /\(always\)/).size).toBe(1)
  })

  const text = fc.string({ unit: fc.constantFrom("a", " ", "東", "👩‍💻", "e\u0301") })

  it("cut fills the columns without splitting a character", () =>
    fc.assert(
      fc.property(text, fc.integer({ min: 1, max: 12 }), (line, columns) => {
        const [whole = "", short = ""] = narrowed(`${line}\n${cut(line, columns)}`)
        expect(short).toMatch(/^(a| |WW|e)*…?$/)
        if (whole.length <= columns) expect(short).toBe(whole)
        else expect([columns - 1, columns]).toContain(short.length)
      }),
    ))

  it("writing over a row keeps one column for each cell", () =>
    fc.assert(
      fc.property(text, text, fc.nat(12), (below, above, from) => {
        const row = cellsOf(below)
        writeCells(row, from, above)
        expect(widthOf(row.join(""))).toBe(row.length)
        expect(row.join("")).toContain(above)
      }),
    ))
})
