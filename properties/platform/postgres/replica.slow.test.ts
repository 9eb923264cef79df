/** A real hot standby as a node: lag, catching up, conflicts with its sessions, and determinism. */

import { execFileSync } from "node:child_process"
import { setTimeout as sleep } from "node:timers/promises"
import { beforeAll, describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { postgres } from "#platform/postgres"
import { inputOfRun } from "#search"
import { holds } from "#search/testing"
import { outsidePromises } from "#simulator/kernel"
import { Run, run } from "#simulator/run"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { posts } from "../../support/fixtures/postgres/replicated.ts"
import { findingWithin } from "../../support/known-violation.ts"
import { nodeFlags } from "../../support/node-flags.ts"
import { expectResults, fixture, simulate, statementsOf } from "./runs.ts"

const insert = "db INSERT INTO posts DEFAULT VALUES RETURNING id"
const count = "SELECT count(*)::int FROM posts"

describe.skipIf(findPostgres() === undefined)("a replica", () => {
  // The last test needs this run, which waits while the others proceed.
  let held: Run
  let twentySeconds: Promise<void>
  beforeAll(async () => {
    await simulate(posts)
    held = await outsidePromises(() => new Run(posts, posts.script(1)))
    await outsidePromises(() => held.advance(held.input.calmAt / 2))
    twentySeconds = sleep(20_000)
    return () => held.stop()
  })

  it("is read-only, lags while its link stalls, and replays DDL and several segments of WAL", async () => {
    const result = await expectResults(
      {
        100: ["replica SELECT pg_is_in_recovery()", true],
        200: ["replica DELETE FROM posts", "25006"],
        300: ["replica LISTEN news", "25006"],
        400: ["replica SELECT pg_current_wal_lsn()", "55000"],
        600: [insert, 1],
        800: [`replica ${count}`, 0],
        900: [`second ${count}`, 1],
        1700: [`replica ${count}`, 1],
        1800: ["replica SELECT last_value::int FROM posts_id_seq", 33],
        1900: ["replica SELECT floor(extract(epoch FROM now() - pg_last_xact_replay_timestamp()))::int", 1],
        2000: ["db CREATE TABLE large AS SELECT generate_series(1, 50000) AS n", "ok"],
        2200: ["replica SELECT count(*)::int FROM large", 50_000],
      },
      "clog:db->replica@500ms+1s",
    )
    const watched = [...result.trace].filter(({ value }) => Object(value).name === "copied")
    expect(watched.map(({ at, value }) => [at > 1_500_000, Object(value).value])).toEqual([
      [false, [{ n: 0 }]],
      [true, [{ n: 1 }]],
    ])
    expect(statementsOf(result)).toContainEqual(
      expect.stringMatching(/ \(\d+ ms behind db\): SELECT count.* → count=0$/),
    )
  })

  it("catches up after its own crash, a partition, a reset and a crash of the primary", async () => {
    await expectResults(
      {
        300: [insert, 1],
        1000: [`replica ${count}`, 1],
        1200: [insert, 2],
        1500: [`second ${count}`, 2],
        5000: [`replica ${count}`, 2],
        5200: [insert, 3],
        9000: [`replica ${count}`, 3],
      },
      "crash:replica@200ms+300ms,partition:db|replica@1100ms+2s,reset:db->replica@2s,clog:db->replica@5100ms+300ms,crash:db@5300ms+1s",
    )
  })

  it("keeps the snapshot of a long transaction, and ends one that blocks the replay for 30 s", async () => {
    await expectResults({
      100: [insert, 1],
      300: [`replica BEGIN ISOLATION LEVEL REPEATABLE READ; ${count}`, 1],
      400: ["db DELETE FROM posts", "ok"],
      500: ["db VACUUM posts", "ok"],
      600: [insert, 2],
      700: [insert, 3],
      900: [`replica ${count}`, 1],
      1000: ["db ALTER TABLE posts ADD likes int", "ok"],
      1200: ["second SELECT count(likes)::int FROM posts", 0],
      30000: [`replica ${count}`, 1],
      32000: ["replica SELECT count(*)::int FROM posts WHERE likes IS NULL", 2],
    })
  })

  it("has a lag that the search finds", async () => {
    const batch = { seed: 1, design: { read: "soon" }, invariant: "own-write" }
    const found = await outsidePromises(() => findingWithin(posts, batch, { numRuns: 20, knownRun: 9 }))
    expect(found?._tag).toBe("violation")
  })

  it("lets a client wait for its own write", () => holds(posts, { numRuns: 12 }))

  it("gives equal digests in two processes in opposite orders", async () => {
    const numbers = Array.from({ length: 8 }, (_, nth) => nth + 1)
    const args = [...nodeFlags, fixture("replica-digests.ts"), "posts", ...numbers.toReversed().map(String)]
    const others = execFileSync(process.execPath, args, { encoding: "utf8" }).trim().split(" ").toReversed()
    expect(await outsidePromises(() => numbers.map((nth) => run(posts, inputOfRun(posts, 1, nth)).digest))).toEqual(
      others,
    )
  })

  it("shows the same LSNs in a run that is held for 20 real seconds", async () => {
    await twentySeconds
    const { digest } = await simulate(posts)
    expect(await outsidePromises(() => held.runToEnd().digest)).toBe(digest)
  })
})

describe("the options of a replica", () => {
  it.each(["missing", "app", "replica"])("must name a primary, and not %s", (replicaOf) => {
    const nodes = { app: () => {}, replica: postgres({ replicaOf }) }
    expect(() => defineNodeSystem({ name: "bad", description: "", nodes, invariants: () => ({}) })).toThrow(
      `postgres: nodes.replica.replicaOf is "${replicaOf}"; name a postgres() node that is not a replica`,
    )
  })

  it("have no setup", () => expect(() => postgres({ replicaOf: "db", setup: "" })).toThrow("move setup there"))
})
