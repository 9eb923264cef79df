/** Flags that several commands share, in the commands whose own tests do not pass them. */
import { expect, it } from "vitest"
import { run, tokenOfRun } from "#simulator/run"
import { scenarioNamed } from "#systems"
import { runCli, runCliInline } from "./run-cli.ts"

const race = scenarioNamed("list/trim-race")
const tokenOf = (seed: number) => tokenOfRun(run(race, race.script(seed))) as string
const matrix = ["matrix", "list", "--runs", "12", "--jobs", "1"]

it.each([["list"], ["shake", race.name, "--jobs", "1"], ["diff", tokenOf(1), tokenOf(2)], matrix])(
  "%s --ascii prints only ASCII",
  async (...args) => expect((await runCliInline(...args, "--ascii")).out).toMatch(/^[\n -~]{100,}$/),
)

it("replay --trace prints the operations of disks", async () => {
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
