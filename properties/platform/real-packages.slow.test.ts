/** Installs the packages of demos/real-packages, and replays each stored counterexample with the bug and with its fix. */

import { execFileSync } from "node:child_process"
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import * as Result from "effect/Result"
import { beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { checkRange, inputOfBatch, inputOfRun, shake, shrink } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { type Input, readSaved, run, type Scenario } from "#simulator/run"
import { loadScenarios } from "../../src/cli/load/catalogue.ts"
import { findPostgres } from "../../src/platform/postgres/supervisor.ts"
import { runCli, runCliJson } from "../cli/run-cli.ts"
import { hasRedis } from "../support/fixtures/redis/conversation.ts"
import { nodeFlags } from "../support/node-flags.ts"
import { isThorough, sample, seed } from "../support/thorough/scale.ts"
import { expressTutorial, withExpressReport } from "../tools/docs/express-output.ts"
import { read } from "../tools/docs/sections.ts"

const folder = fileURLToPath(new URL("../../demos/real-packages", import.meta.url))

/** `cause` matches the rows of the report's diagram that explain the bug. */
const findings = [
  {
    system: "mqtt",
    invariant: "at-least-once",
    fix: "persistence=fixed",
    cause: /PUBREC \d+.*PUBREC \d+.*PUBREL (\d+).*PUBREL \1/s,
  },
  {
    system: "mqtt",
    invariant: "at-most-once",
    fix: "persistence=fixed",
    cause: /PUBCOMP (\d+).*loses its connection.*CONNACK session present.*PUBLISH \1/s,
  },
  {
    system: "lockfile",
    invariant: "one-holder",
    fix: "stale=removed-at-boot",
    cause: /process (\d): stat \/job.lock → directory.*process (\d): mkdir.*acquired by process \2.*process \1: rmdir/s,
  },
  {
    system: "socketio",
    invariant: "receives-broadcasts",
    fix: "sessions=single-use",
    cause: /→ 101.*opens connection 2, socket (\S+).*opens connection 3, socket \1.*closes connection 2/s,
  },
]

beforeAll(() => {
  execFileSync("npm", ["ci", "--prefer-offline", "--ignore-scripts", "--no-audit"], { cwd: folder, stdio: "pipe" })
})

describe.each(findings)("the counterexample for $invariant in $system", ({ system, invariant, fix, cause }) => {
  const [file, source] = [join(folder, system, `${invariant}.json`), join(folder, system, "system.js")]
  const replay = ["replay", file, "--load", source, "--max-time", "60s"]

  it("violates the invariant, and the report shows the cause", async () => {
    const { code, out } = await runCli(...replay)
    expect(code).toBe(1)
    expect(out).toContain(`✗ ${invariant}`)
    expect(out.slice(out.lastIndexOf("t (ms)"))).toMatch(cause)
  })

  it("passes with the fix", async () => {
    const { code, json } = await runCliJson(...replay, "--design", fix)
    expect(code).toBe(0)
    expect(json.invariants).toContainEqual(expect.objectContaining({ name: invariant, verdict: "holds" }))
  })
})

if (isThorough)
  it("finds the bug in Socket.IO with the default faults", async () => {
    const flags = ["--design", "sessions=reusable", "--seed", "1", "--runs", "200", "--jobs", "1", "--shrink", "0"]
    const { code, out } = await runCli(
      "shake",
      "socketio/storm",
      "--load",
      join(folder, "socketio/system.js"),
      ...flags,
    )
    expect([code, out]).toEqual([1, expect.stringContaining("✗ receives-broadcasts")])
  })

/** Runs random inputs of a system in this process and in a new one, in opposite orders. */
const expectEqualDigests = async (system: string): Promise<void> => {
  const file = join(folder, system, "system.js")
  const numbers = Array.from({ length: isThorough ? 20 : 2 }, (_, nth) => nth + 1)
  const storm = (await loadScenarios([file])).findLast(({ name }) => name.endsWith("/storm")) as Scenario
  const own = await outsidePromises(() => numbers.map((nth) => run(storm, inputOfRun(storm, 1, nth)).digest))
  expect(new Set(own).size).toBe(numbers.length)

  const script = join(import.meta.dirname, "../support/fixtures/redis/digests.ts")
  const args = [...nodeFlags, script, file, ...numbers.toReversed().map(String)]
  expect(execFileSync(process.execPath, args, { encoding: "utf8" }).trim().split("\n").reverse()).toEqual(own)
}

describe.skipIf(!hasRedis)("with a real Redis", () => {
  const load = (system: string) => ["--load", join(folder, system, "system.js")]
  const replay = (system: string, invariant: string, ...flags: readonly string[]) =>
    runCli("replay", join(folder, system, `${invariant}.json`), ...load(system), "--max-time", "60s", ...flags)

  it("shows the INCR that ioredis sends twice, and passes with an idempotent script", async () => {
    const { code, out } = await replay("ioredis", "counts-once")
    expect(code).toBe(1)
    expect(out).toMatch(/INCR count → \d.*response lost.*loses its connection.*INCR count → \d/s)
    expect((await replay("ioredis", "counts-once", "--design", "increment=idempotent")).code).toBe(0)
  })

  it("shows the connection on which BullMQ is stuck, and not the healthy ones", async () => {
    const { code, out } = await replay("bullmq", "announced")
    expect(code).toBe(1)
    expect(out).toMatch(/CONNECTIONS worker#\d+→db: awaits the response to “xread.*half-open.*and \d+ healthy/s)
    expect(out.split("\n").length).toBeLessThanOrEqual(60)
    expect(out, "the polling of healthy connections").not.toMatch(/^ +\d{5}\.\d+ +■ worker#/m)
  })

  it.each(sample(["bullmq", "ioredis"], 2))(
    "gives %s the same digests in two processes, in opposite orders",
    expectEqualDigests,
  )

  if (isThorough)
    it.each([
      ["ioredis", "counter", "increment=plain", "counts-once"],
      ["bullmq", "bullmq", "listener=no-timeout", "announced"],
    ])("finds the flaw in %s without a scripted fault", async (system, name, design, invariant) => {
      const flags = ["--design", design, "--runs", "200", "--jobs", "1", "--shrink", "0"]
      const { code, out } = await runCli("shake", `${name}/storm`, ...load(system), ...flags)
      expect([code, out]).toEqual([1, expect.stringContaining(`✗ ${invariant}`)])
    })

  if (isThorough)
    it.each([
      ["ioredis", "counter"],
      ["bullmq", "bullmq"],
    ])("finds no flaw in the correct design of %s", async (system, name) => {
      const { code, out } = await runCli(
        "shake",
        `${name}/storm`,
        ...load(system),
        "--seed",
        "1",
        "--runs",
        "200",
        "--jobs",
        "1",
      )
      expect([code, out]).toEqual([0, expect.stringContaining("holds in 200 runs")])
    })
})

describe("the Express tutorial", () => {
  const replayIn = (files: string, ...flags: readonly string[]) =>
    runCli(
      "replay",
      join(files, "charged-once.json"),
      "--load",
      join(files, "system.js"),
      "--max-time",
      "60s",
      ...flags,
    )

  it("shows the report that its search prints", () => {
    expect(withExpressReport()).toBe(read(expressTutorial))
  })

  it("charges an order twice, and no longer does with the change that the tutorial shows", async () => {
    const files = mkdtempSync(join(folder, "tutorial-"))
    onTestFinished(() => rmSync(files, { recursive: true }))
    cpSync(join(folder, "express"), files, { recursive: true })
    const [, before = "", after = ""] = /```diff\n-(.*)\n\+(.*)\n/.exec(read(expressTutorial)) ?? []
    const payments = join(files, "payments.js")
    writeFileSync(payments, readFileSync(payments, "utf8").replace(before, after))

    const flawed = await replayIn(join(folder, "express"))
    expect(flawed).toMatchObject({ code: 1, out: expect.stringMatching(/✗ charged-once.*POST \/charges → 201/s) })
    // The limit shortens the search that follows an edit.
    expect((await replayIn(files, "--max-events", "2000")).code).toBe(0)
  })
})

describe.skipIf(!hasRedis || findPostgres() === undefined)("the bookshop", () => {
  let shop: Scenario
  beforeAll(async () => {
    const scenarios = await loadScenarios([join(folder, "bookshop/system.js")])
    shop = scenarios.find(({ name }) => name === "bookshop/storm") as Scenario
  })

  const isSmall = ({ operations, faults }: Input) => operations.length <= 4 && faults.length <= 2

  describe.each([
    { invariant: "sees-own-order", design: { reads: "replica" } },
    { invariant: "fresh-price", design: { fills: "plain" } },
    { invariant: "every-order-charged", design: { jobs: "after-commit" } },
    { invariant: "charged-once", design: { retries: "blind" } },
  ])("with $design", ({ invariant, design }) => {
    it(`violates ${invariant} in a small counterexample, which passes with the fix`, async () => {
      const { input } = Result.getOrThrow(readSaved(join(folder, "bookshop", `${invariant}.json`)))
      const verdictsWith = async (design: Input["design"]) => {
        const result = await outsidePromises(() => run(shop, { ...input, design }, { stopAtViolation: true }))
        return Object.fromEntries(result.invariants.map(({ name, verdict }) => [name, verdict]))
      }
      expect(input).toSatisfy(isSmall)
      expect(input.design).toEqual(design)
      expect(await verdictsWith(design)).toMatchObject({ [invariant]: "violated" })
      const fixed = await verdictsWith({})
      expect(fixed).toMatchObject({ [invariant]: "holds" })
      expect(Object.values(fixed)).not.toContain("violated")
    })

    // Runs are slow, so the seed is fixed, and shrinking stops as soon as the input is small.
    if (isThorough)
      it("has a flaw that the search finds and shrinks", () =>
        outsidePromises(() => {
          const batch = { seed: 1, design }
          const [found] = checkRange(shop, batch, 0, 200).findings
          expect(found).toMatchObject({ invariant })
          let smallest = inputOfBatch(shop, batch, found?.run ?? 0)
          shrink(shop, smallest, invariant, {
            softLimit: 150,
            onStep: ({ input }) => {
              smallest = input
            },
            shouldStop: () => isSmall(smallest),
          })
          expect(smallest).toSatisfy(isSmall)
        }))
  })

  if (isThorough)
    it("holds with all its fixes", async () => {
      const { verdict, violation, inconclusive } = await outsidePromises(() => shake(shop, { seed, numRuns: 30 }))
      expect({ verdict, violation: violation?.invariant, inconclusive }).toEqual({ verdict: "holds" })
    })

  if (isThorough)
    it("gives the same digests in two processes, in opposite orders", () => expectEqualDigests("bookshop"))
})
