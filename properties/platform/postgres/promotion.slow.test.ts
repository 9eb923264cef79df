/** The promotion of a real standby: what it loses, what sessions and other replicas see, and the search for it. */

import { execFileSync } from "node:child_process"
import { describe, expect, it } from "vitest"
import { postgres } from "#platform/postgres"
import { targetedRun } from "#search"
import { holds } from "#search/testing"
import { Kind, outsidePromises } from "#simulator/kernel"
import { isDataLoss } from "#simulator/kit"
import { type Input, type RunResult, run, scenarioOf } from "#simulator/run"
import { RunBoard } from "#ui/board"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { runCliInline } from "../../cli/run-cli.ts"
import { orders } from "../../support/fixtures/postgres/failover.ts"
import { failovers, inputWithPromotions } from "../../support/fixtures/postgres/failovers.ts"
import { scripted } from "../../support/fixtures/postgres/replicated.ts"
import { nodeFlags } from "../../support/node-flags.ts"
import { expectResults, fixture, simulate, statementsOf } from "./runs.ts"

const insert = (body: string) => `INSERT INTO posts (body) VALUES ('${body}') RETURNING id`
const bodies = "SELECT string_agg(body, '' ORDER BY id) FROM posts"
const timeline = "SELECT substr(pg_walfile_name(pg_current_wal_lsn()), 8, 1)"

const lossesOf = ({ trace, world }: RunResult) =>
  [...trace].flatMap(({ node, value }) => (isDataLoss(value) ? `${world.nodes[node]?.id} ${value.text}` : []))

const expectPromoted = (steps: Parameters<typeof expectResults>[0], faults: string) =>
  expectResults(steps, faults, true)

describe.skipIf(findPostgres() === undefined)("a promotion", () => {
  it("loses the commits behind a partition, moves the host name, and rewinds a replica that is ahead", async () => {
    const result = await expectPromoted(
      {
        100: [`db ${insert("a")}`, 1],
        400: [`db ${insert("b")}`, 2],
        500: [`db BEGIN; ${insert("rolled back")}; ROLLBACK`, "ok"],
        600: ["db BEGIN", "ok"],
        650: ["db UPDATE posts SET body = 'c' WHERE id = 1", "ok"],
        700: ["db SELECT 1", 1],
        750: ["db COMMIT", "ok"],
        850: [`second ${bodies}`, "cb"],
        900: [`db BEGIN; ${insert("open")}`, 4],
        1100: [`primary ${bodies}`, "a"],
        // The sequence skips the values that the old primary had logged in advance.
        1200: [`primary ${insert("d")}`, 34],
        1300: [`primary ${timeline}`, "2"],
        1500: [`second ${bodies}`, "ad"],
      },
      "partition:db|replica@300ms,crash:db@950ms+100ms,promote:replica@1s",
    )
    const lost = `${insert("b")}, UPDATE posts SET body = 'c' WHERE id = 1`
    expect(lossesOf(result)).toEqual([
      `replica takes over from db, and has lost 2 commits that had not reached it: ${lost}`,
      `second is rewound to follow replica, and has lost 2 commits that replica lacks: ${lost}`,
    ])
    const entries = [...result.trace]
    expect(entries.filter(({ kind, node }) => kind === Kind.boot && node === 0)).toHaveLength(1)
    expect(entries.find(({ kind }) => kind === Kind.calm)?.value).toEqual({ core: ["replica", "second"] })
  })

  it("keeps the sessions of the replica, releases the locks of the old primary, and freezes the replayed LSN", async () => {
    const hasReplayed = "replica SELECT pg_last_wal_replay_lsn() >= pg_current_wal_lsn()"
    await expectPromoted(
      {
        100: ["db CREATE TABLE locked AS SELECT 1 AS n", "ok"],
        200: ["db BEGIN; LOCK locked", "ok"],
        300: [`primary ${insert("a")}`, 1],
        500: [`replica BEGIN; ${bodies}`, "a"],
        600: ["replica SELECT n FROM locked", 1],
        1100: [`replica ${insert("b")}`, "25006"],
        1200: ["replica ROLLBACK", "ok"],
        1300: [`replica ${insert("b")}`, 34],
        1400: [hasReplayed, false],
        1500: ["second SELECT n FROM locked", 1],
        1600: ["replica SELECT pg_is_in_recovery()", false],
      },
      "promote:replica@1s",
    )
  })

  it("replays all that has arrived, and ends a query that blocks that", async () => {
    const result = await expectPromoted(
      {
        100: [`replica BEGIN; ${bodies}`, "ok"],
        200: ["db ALTER TABLE posts ADD likes int", "ok"],
        300: [`db ${insert("a")}`, 1],
        400: ["replica SELECT pg_sleep(5)", "40001"],
        1200: ["replica SELECT count(*)::int FROM posts WHERE likes IS NULL", 1],
      },
      "promote:replica@1s",
    )
    expect(lossesOf(result)).toEqual(["replica takes over from db, and has lost no commit"])
  })

  it("has no effect on a replica that is down or paused, or on the primary, which may then crash or stop", async () => {
    const result = await expectPromoted(
      {
        100: [`db ${insert("a")}`, 1],
        900: [`db ${insert("b")}`, 2],
        1300: [`primary ${insert("c")}`, 34],
        2000: [`replica ${insert("d")}`, 67],
        2100: ["replica SELECT pg_last_wal_replay_lsn() IS NULL", true],
        4000: [`second ${bodies}`, "abcd"],
      },
      "crash:replica@200ms+200ms,promote:replica@300ms,pause:replica@600ms+200ms,promote:replica@700ms," +
        "crash:second@50ms+2500ms,promote:replica@1100ms,promote:replica@1200ms,bounce:replica@1500ms,stop:replica@2200ms+100ms,stop:db@1s+1s",
    )
    expect(result.faultsFired.promote).toBe(1)
  })

  it("can be followed by that of another replica, also at the same time", async () => {
    const result = await expectPromoted(
      {
        100: ["db CREATE TABLE large AS SELECT generate_series(1, 30000) AS n", "ok"],
        600: [`replica ${insert("a")}`, 1],
        900: [`replica ${insert("b")}`, 2],
        1100: [`primary ${bodies}`, "a"],
        1200: [`primary ${timeline}`, "3"],
        1300: ["primary SELECT count(*)::int FROM large", 30_000],
      },
      "promote:replica@500ms,clog:replica->second@800ms,promote:second@1s",
    )
    expect(lossesOf(result)[1]).toBe(
      `second takes over from replica, and has lost 1 commit that had not reached it: ${insert("b")}`,
    )
    await expectPromoted(
      { 100: [`db ${insert("a")}`, 1], 600: [`primary ${bodies}`, "a"] },
      "clog:db->replica@50ms,promote:replica@500ms,promote:second@500ms",
    )
  })

  it("is aimed at a commit on its way, and the board says what it has lost", async () => {
    const scenario = scenarioOf(orders)
    const withDesign = (input: Input) => ({ ...input, design: { ack: "commit" } })
    const { input, begun } = await outsidePromises(() => targetedRun(scenario, withDesign, 1, 1, "promotions"))
    begun?.stop()
    const result = await simulate(scenario, input)
    expect([result.verdict, ...input.faults.map(({ kind }) => kind)]).toEqual(["violated", "late", "promote"])
    const board = await outsidePromises(() => RunBoard.of(begun ?? expect.fail()))
    for (const entry of result.trace) board.see(entry)
    expect(board.captions.map(({ text }) => board.withNames(text)).slice(-3)).toEqual([
      "Fault: promotion replica.",
      "db is shut down for the rest of the run.",
      expect.stringMatching(
        /^replica takes over from db, and has lost \d+ commits? .*: INSERT INTO orders VALUES \('#\d+'\)/,
      ),
    ])
  })

  it("is found by the search, shrinks, and is reported with the commit that it lost", async () => {
    const flags = ["--load", fixture("failover.ts"), "--design", "ack=commit", "--seed", "1", "--jobs", "1"]
    const { code, out } = await runCliInline("shake", "orders/storm", ...flags, "--runs", "20")
    expect(code).toBe(1)
    expect(out.replace(/\s+/g, " ")).toMatch(
      /replica takes over from db, and has lost 1 commit that had not reached it: INSERT INTO orders.*to 1 operation, [12] fault/,
    )
  })

  it("loses no write of a design that waits for the replica", () => holds(orders, { numRuns: 15 }))

  it("reports exactly the lost commits, and repeats in another process", async () => {
    const numbers = Array.from({ length: 20 }, (_, nth) => nth + 1)
    const results = await outsidePromises(() => numbers.map((nth) => run(failovers, inputWithPromotions(nth))))
    const lostCounts = results.map((result) => {
      const committed = statementsOf(result).filter((statement) => statement.includes("→ INSERT 1"))
      const stored = [...result.trace].findLast(({ value }) => Object(value).name === "orders")
      const counts = lossesOf(result).map((text) => Number(/takes over.*? has lost (\d+)/.exec(text)?.[1] ?? 0))
      const lost = counts.reduce((sum, count) => sum + count, 0)
      expect(lost).toBe(committed.length - Object(stored?.value).value.length)
      expect(result.verdict).not.toBe("violated")
      return lost
    })
    expect(lostCounts.filter((count) => count > 0).length).toBeGreaterThan(3)
    expect(results.flatMap(lossesOf).join()).toContain("is rewound")

    const args = [...nodeFlags, fixture("replica-digests.ts"), "failovers"]
    const others = execFileSync(process.execPath, [...args, ...numbers.toReversed().map(String)], {
      encoding: "utf8",
    })
    expect(results.map(({ digest }) => digest)).toEqual(others.trim().split(" ").toReversed())
  })

  it("happens only where the options allow it, and not through SQL", async () => {
    expect(() => scripted({}, "promote:replica@1s").script(1)).toThrow(/replica cannot be promoted.*promotable: true/)
    expect(() => postgres({ promotable: true })).toThrow("only a replica can be promoted")
    const { warnings } = await expectResults({
      100: ["replica SELECT pg_promote()", "0A000"],
      200: ["replica DO 'BEGIN PERFORM pg_promote(wait => false); END'", "0A000"],
      300: ["replica SELECT pg_is_in_recovery()", true],
      400: ["db SELECT pg_promote()", "55000"],
    })
    expect(warnings).toEqual([expect.stringMatching(/not simulated: pg_promote\(\).*use the fault promote/)])
  })
})
