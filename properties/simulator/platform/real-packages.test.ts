// @module-tag slow
/** Installs the packages of demos/real-packages, and replays each stored counterexample with the bug and with its fix. */
import { execFileSync } from "node:child_process"
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { runCli, runCliJson } from "../../commands/cli/run-cli.ts"
import { hasRedis } from "../../support/fixtures/redis/conversation.ts"
import { isThorough, sample } from "../../support/thorough/scale.ts"

const folder = fileURLToPath(new URL("../../../demos/real-packages", import.meta.url))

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
    // A replay prints a summary of the run in the middle of the report.
    expect(out.replace(/\nbullmq\/storm ·.*?\n FOUND/s, "").split("\n").length).toBeLessThanOrEqual(60)
    expect(out).not.toMatch(/stalled/i)
  })

  it.each(sample(["bullmq", "ioredis"], 2))(
    "gives %s the same digests in two processes, in opposite orders",
    (system) => {
      const script = join(import.meta.dirname, "../../support/fixtures/redis/digests.ts")
      const runs = Array.from({ length: isThorough ? 20 : 2 }, (_, nth) => String(nth + 1))
      const digests = (order: readonly string[]) =>
        execFileSync(
          process.execPath,
          ["--conditions=snowglobe-source", script, join(folder, system, "system.js"), ...order],
          {
            encoding: "utf8",
          },
        )
          .trim()
          .split("\n")
      const forwards = digests(runs)
      expect(new Set(forwards).size).toBe(runs.length)
      expect(digests(runs.toReversed()).reverse()).toEqual(forwards)
    },
  )

  it.each([
    ["ioredis", "counter", "increment=plain", "counts-once"],
    ["bullmq", "bullmq", "listener=no-timeout", "announced"],
  ])("finds the flaw in %s without a scripted fault", { tags: "thorough" }, async (system, name, design, invariant) => {
    const flags = ["--design", design, "--runs", "200", "--jobs", "1", "--shrink", "0"]
    const { code, out } = await runCli("shake", `${name}/storm`, ...load(system), ...flags)
    expect([code, out]).toEqual([1, expect.stringContaining(`✗ ${invariant}`)])
  })
})

describe("the Express tutorial", () => {
  const replayIn = (files: string) =>
    runCli("replay", join(files, "charged-once.json"), "--load", join(files, "system.js"), "--max-time", "60s")

  it("charges an order twice, and no longer does with the change that the tutorial shows", async () => {
    const files = mkdtempSync(join(folder, "tutorial-"))
    onTestFinished(() => rmSync(files, { recursive: true }))
    cpSync(join(folder, "express"), files, { recursive: true })
    const tutorial = readFileSync(join(folder, "../guide/express-tutorial.md"), "utf8")
    const [, before = "", after = ""] = /```diff\n-(.*)\n\+(.*)\n/.exec(tutorial) ?? []
    const payments = join(files, "payments.js")
    writeFileSync(payments, readFileSync(payments, "utf8").replace(before, after))

    const flawed = await replayIn(join(folder, "express"))
    expect(flawed).toMatchObject({ code: 1, out: expect.stringMatching(/✗ charged-once.*POST \/charges → 201/s) })
    expect((await replayIn(files)).code).toBe(0)
  })
})
