/** Flags that several commands share, in the commands whose own tests do not pass them. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { run, tokenOfRun } from "#simulator/run"
import { scenarioNamed } from "#systems"
import { runCli, runCliInline, withoutReruns } from "./run-cli.ts"

const race = scenarioNamed("list/trim-race")
const tokenOf = (seed: number) => tokenOfRun(run(race, race.script(seed))) as string
const matrix = ["matrix", "list", "--runs", "12", "--jobs", "1"]

it.each([["list"], ["shake", race.name, "--jobs", "1"], ["diff", tokenOf(1), tokenOf(2)], matrix])(
  "%s --ascii prints only ASCII",
  async (...args) => expect((await runCliInline(...args, "--ascii")).out).toMatch(/^[\n -~]{100,}$/),
)

it("replay --trace prints the operations of disks", async () => {
  using _ = withoutReruns()
  expect((await runCli("replay", tokenOf(1))).out).not.toMatch(/syncs \d+ bytes/)
  expect((await runCli("replay", tokenOf(1), "--trace")).out).toMatch(/syncs \d+ bytes/)
})

it("matrix --keep-going makes more runs of the flawed designs", async () => {
  const runsWith = async (...flags: readonly string[]) => {
    const { out } = await runCliInline(...matrix, "--json", ...flags)
    return [...out.matchAll(/"runs":(\d+)/g)].reduce((sum, [, runs]) => sum + Number(runs), 0)
  }
  expect(await runsWith("--keep-going")).toBeGreaterThan(await runsWith())
})

it.each([
  ["shake", race.name],
  ["matrix", "list"],
])("%s reads the URL of --queue", async (...args) => {
  const { code, err } = await runCli(...args, "--queue", "mysql://host")
  expect([code, ...err]).toEqual([3, expect.stringContaining("must be a URL such as postgres://")])
})

it("--completions prints a script with the commands and their flags", async () => {
  const { code, out } = await runCli("--completions", "bash")
  expect(code).toBe(0)
  expect(out).toMatch(/shake.*--keep-going/s)
})

it.each([
  [["shake", race.name, "--time", "60"], "--time '60' needs a unit, such as 60s or 60ms"],
  [["shake", race.name, "--shrink", "1.5"], "--shrink '1.5' needs a unit"],
  [["shake", race.name, "--watchdog", "600"], "--watchdog '600' needs a unit"],
  [["work", "--queue", "mysql://host", "--lease", "3000"], "--lease '3000' needs a unit"],
  [["run", race.name, "--max-time", "60"], "--max-time '60' needs a unit"],
  [["run", race.name, "--max-time", "-5s"], "--max-time '-5s' is negative"],
  [["run", race.name, "--json", "--trace"], "--json and --trace cannot be combined"],
  [["run", race.name, "--at", "1s"], "--at needs --tui; use --until"],
  [["shake", race.name, "--shard", "1/1", "--json"], "--shard and --json cannot be combined"],
  [["shake", race.name, "--shard", "1/1", "--shrink", "1s"], "--shard and --shrink cannot be combined"],
  [["run", "replication", "--design", "nodes=0"], "nodes is a parameter, not a design choice; use --param nodes=0"],
  [["shake", "replication", "--param", "ack=local"], "ack is a design choice, not a parameter; use --design ack=local"],
  [["run", "replication", "--param", "ack=1"], "use --design ack=1"],
  [["lesson", "1", "--answers", ""], "--answers needs a value"],
  [["lesson", "--tui", "--faults", "crash:n1@1s"], "checking answers needs a lesson"],
  [["lesson", "quorums", "--tui", "--faults", "crsh:n1@1s"], "unknown fault kind 'crsh'"],
  [["present", "talk.txt", "--notes"], "--notes shows the notes of the talk that is running"],
])("refuses %j", async (args, line) => {
  expect(await runCliInline(...args)).toEqual({ code: 3, out: "", err: [expect.stringContaining(line)] })
})

it("--ascii applies to standard error too, and only to its own command", async () => {
  const args = ["shake", race.name, "--every", "crash", "--after", "nothing"]
  expect((await runCliInline(...args, "--ascii")).err).toEqual([expect.stringMatching(/^[ -~]+"nothing"[ -~]+$/)])
  expect((await runCliInline(...args)).err).toEqual([expect.stringContaining("“nothing”")])
})

it.each([".svg", ".mmd"])("replay saves the same %s with and without --at", async (extension) => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-flags-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const table = scenarioNamed("table/storm")
  const script = table.script(1)
  const token = tokenOfRun(run(table, { ...script, design: { ...script.design, index: "async" } })) as string
  const savedWith = async (...flags: readonly string[]) => {
    const path = join(folder, `${flags.length}${extension}`)
    expect((await runCli("replay", token, "--save", path, ...flags)).code).toBe(1)
    return readFileSync(path, "utf8")
  }
  expect(await savedWith("--at", "100ms")).toBe(await savedWith())
})
