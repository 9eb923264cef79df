/** The warning that calls never succeeded again has a command that replays the first such run. */
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { addTallies, checkRange, inputOfBatch } from "#search"
import { holds } from "#search/testing"
import { run, scenarioOf } from "#simulator/run"
import { neverRecovers } from "../../support/fixtures/never-recovers.ts"
import { runCli, runCliJson } from "../run-cli.ts"

const file = join(import.meta.dirname, "../../support/fixtures/never-recovers.ts")
const scenario = scenarioOf(neverRecovers)
const [batch, numRuns] = [{ seed: 1 }, 40]

const expectReplaysFirstStall = async (warning: string): Promise<void> => {
  const [, command = expect.fail(warning)] = /such\s+run:\n *npx snowglobe (.*)$/m.exec(warning) ?? []
  const all = Array.from({ length: numRuns }, (_, nth) => run(scenario, inputOfBatch(scenario, batch, nth)))
  const first = all.find(({ hasStalled }) => hasStalled) ?? expect.fail("No run stalls.")
  const { json } = await runCliJson(...command.split(" "))
  expect(json.digest).toBe(first.digest)
}

it("is printed by shake", async () => {
  const { out } = await runCli(
    "shake",
    scenario.name,
    "--load",
    file,
    "--seed",
    "1",
    "--runs",
    `${numRuns}`,
    "--jobs",
    "1",
  )
  await expectReplaysFirstStall(out)
})

it("is printed by holds", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  await holds(neverRecovers, { ...batch, numRuns })
  await expectReplaysFirstStall(warn.mock.calls.join("\n"))
})

it("does not depend on the order in which the runs are added up", () => {
  const tallies = Array.from({ length: numRuns }, (_, nth) => checkRange(scenario, batch, nth, nth + 1).tally)
  const stalled = tallies.filter((each) => each.stalled > 0)
  expect(stalled.length).toBeGreaterThan(1)
  for (const order of [tallies, tallies.toReversed()])
    expect(order.reduce(addTallies).firstStalled?.run).toBe(tallies.findIndex((each) => each.stalled > 0))
})
