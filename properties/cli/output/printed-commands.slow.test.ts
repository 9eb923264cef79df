/** Every command that a report or a failed property prints works, and does what the text beside it says. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as fc from "fast-check"
import { defineScenario, holds, simulate } from "snowglobe"
import { replication } from "snowglobe/systems/replication"
import { ring } from "snowglobe/systems/ring"
import { afterAll, assert, expect, it } from "vitest"
import { busy, unlisted } from "../../support/fixtures/forgetful.ts"
import { runCliInline, withoutReruns } from "../run-cli.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-commands-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** The arguments of each command in a text. */
const commandsIn = (text: string): readonly string[][] =>
  [...text.matchAll(/(?:npx|pnpm) snowglobe (.*)/g)].map(([, line = ""]) =>
    [...line.matchAll(/'([^']*)'|\S+/g)].flatMap(([word, quoted]) => (word === "--tui" ? [] : (quoted ?? word))),
  )

const invariantOf = (report: string) => /^✗ (\S+)/m.exec(report)?.[1]

/** The search must begin with the reported run, or it would shrink another one. */
const expectShrinks = async (shake: readonly string[], replay: readonly string[], invariant: string) => {
  const corpus = mkdtempSync(join(folder, "corpus-"))
  await runCliInline(...replay, "--save", join(corpus, "run.json"))
  const args = shake.map((word) => (word === "DIR" ? corpus : word))
  const { code, out, err } = await runCliInline(...args, "--runs", "1", "--shrink", "0", "--jobs", "1", "--json")
  expect(code, `${shake.join(" ")}: ${err}`).toBe(1)
  expect(JSON.parse(out).report).toMatchObject({ invariant, found: { run: shake.includes("--corpus") ? -1 : 0 } })
}

/** Runs the commands of a report, and returns their names. */
const runCommandsOf = async (report: string): Promise<readonly string[]> => {
  const [commands, invariant] = [commandsIn(report), invariantOf(report)]
  const replay = commands.at(-1)
  assert(invariant !== undefined && replay !== undefined, report)
  for (const command of commands) {
    if (command[0] === "shake") {
      await expectShrinks(command, replay, invariant)
      continue
    }
    const { code, out, err } = await runCliInline(...command)
    const expected = command[0] === "explain" ? [0, undefined] : [1, invariant]
    expect([code, invariantOf(out)], `${command.join(" ")}: ${err}`).toEqual(expected)
  }
  return commands.map(([name = ""]) => name)
}

const limited = ["--load", join(import.meta.dirname, "../../support/fixtures/forgetful.ts")]

it.each([
  ["a script", "run replication/split-brain", true],
  ["added faults", "run replication/lost-write --faults crash:n1@3s", true],
  ["a parameter and a seed", "run replication/lost-write --seed 7 --param clients=4 --faults crash:n1@3s", true],
  ["a given end", "run replication/lost-write --until 20s --faults crash:n1@3s", true],
  ["a search that has not shrunk", "shake replication/storm --design ack=local --shrink 0 --jobs 1", true],
  [
    "faults that the design does not tolerate",
    "run replication/failover --faults wipe:n1@2s+1s,wipe:n2@2s+1s,wipe:n3@2s+1s",
    false,
  ],
  ["a loaded scenario", `run forgetful/busy --faults crash:server@1s+100 ${limited.join(" ")}`, true],
  ["a fault that no search generates", `run forgetful/busy --faults crash:server@1s+3s ${limited.join(" ")}`, false],
])("the report of %s has working commands", async (_name, line, canShrink) => {
  const { out } = await runCliInline(...line.split(" "))
  // The commands report the same run again.
  using _ = withoutReruns()
  expect((await runCommandsOf(out)).includes("shake")).toBe(canShrink)
})

const keys = ["tea", "milk", "rice", "salt", "jam", "egg"]

it("a failed property has a command whose report has working commands", async () => {
  const property = fc.property(fc.nat(5), (delay) => {
    const { verdict } = simulate(ring, {
      design: { reshard: "flip-first" },
      calls: [
        ...keys.map((key) => ({ at: 100, client: 1, call: { _tag: "put" as const, key } })),
        { at: 500, client: 2, call: { _tag: "resize", shards: 4 } },
        ...keys.map((key) => ({ at: 500 + delay, client: 3, call: { _tag: "get" as const, key } })),
      ],
    })
    expect(verdict).not.toBe("violated")
  })
  const failure = await fc.assert(property, { seed: 1, endOnFailure: true }).catch((error: Error) => error.cause)
  const [watch] = commandsIn(`${failure}`)
  assert(watch !== undefined, `${failure}`)
  const { out } = await runCliInline(...watch)
  using _ = withoutReruns()
  expect(await runCommandsOf(out)).toContain("replay")
})

it("a failure of `holds` in a scenario that only its test knows has working commands", async () => {
  const scenario = defineScenario({ system: replication, name: "replication/own", design: { ack: "local" } })
  const failure = await holds(scenario, { seed: 1, shrink: 0 }).catch((error: Error) => error.message)
  expect(await runCommandsOf(`${failure}`)).toContain("replay")
})

it.each([
  ["exports", busy, true],
  ["does not export", unlisted(), false],
])("a failure of `holds` in a scenario that its module %s has working commands", async (_, scenario, canShrink) => {
  const failure = await holds(scenario, { seed: 1, shrink: 0 }).catch((error: Error) => error.message)
  expect((await runCommandsOf(`${failure}`)).includes("shake")).toBe(canShrink)
})
