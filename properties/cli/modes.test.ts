/** Every flag of every command has a row in the table of modes, and the other modes refuse it. */
import { stripVTControlCharacters } from "node:util"
import { describe, expect, it } from "vitest"
import { commands } from "../../src/cli/main.ts"
import { flagsOf } from "../../src/cli/modes.ts"
import { runCli } from "./run-cli.ts"

/** The flags in a command's help, each with the arguments that pass it. */
const flagsInHelp = async (...command: readonly string[]) => {
  const help = stripVTControlCharacters((await runCli(...command, "--help")).out)
  const [own = ""] = help.split("GLOBAL FLAGS")
  const matches = [...own.matchAll(/^ {2}--([a-z-]+)( \S)?/gm)]
  return new Map(matches.map(([, flag, value]) => [flag, [`--${flag}`, ...(value ? ["missing"] : [])]]))
}

it.each([[[]], ...commands.map(({ name }) => [[name]])])("each flag of %j has one row", async (command) => {
  const inTable = flagsOf(command[0] ?? "snowglobe").map(({ flag }) => flag)
  expect(inTable.sort()).toEqual([...(await flagsInHelp(...command)).keys()].sort())
})

/** Arguments that do not exist, so that a command which accepts its flags ends at once with another error. */
const argumentsOf = (command: string) => ({ work: [], diff: ["missing", "missing"] })[command] ?? ["missing"]

describe.each(commands.map(({ name }) => name))("%s", (command) => {
  const rows = flagsOf(command)
  const all = rows[0]?.modes ?? []

  it.each(all)("refuses exactly the flags that the mode %s does not accept", async (mode) => {
    const args = await flagsInHelp(command)
    const selectors = all.slice(0, all.indexOf(mode) + 1)
    for (const { flag, modes } of rows.filter(({ flag }) => !selectors.includes(flag))) {
      expect(all).toEqual(expect.arrayContaining(modes))
      const line = [command, ...argumentsOf(command), ...[mode, flag].flatMap((each) => args.get(each) ?? [])]
      const { code, err } = await runCli(...line)
      const isRefused = new RegExp(`--${flag} (needs --|cannot be combined)`).test(err.join())
      expect({ line, code, isRefused }).toEqual({ line, code: 3, isRefused: !modes.includes(mode) })
    }
  })
})

it.each([
  ["shake ring --keep-going --save run.json", "--keep-going and --save cannot be combined; use --corpus"],
  ["shake ring --queue url --jobs 2", "--queue and --jobs cannot be combined"],
  ["matrix ring --queue url --jobs 2", "--queue and --jobs cannot be combined"],
])("refuses %s", async (line, message) => {
  expect(await runCli(...line.split(" "))).toEqual({ code: 3, out: "", err: [expect.stringContaining(message)] })
})
