/** The commit that ends a request is a step of its own, and the client receives the same responses as without that step. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { postgres } from "#platform/postgres"
import { isSqlStatement } from "#simulator/kit"
import { defineScenario } from "#simulator/run"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { fixture, responsesOf, simulate, statementsOf } from "./runs.ts"

const system = defineNodeSystem<"db", { race: unknown; converse: unknown }>({
  name: "commits",
  description: "A client sends statements outside a transaction.",
  nodes: {
    db: postgres({
      setup: `
        CREATE TABLE t (n int); CREATE TABLE counter AS SELECT 0 AS n;
        CREATE TABLE jobs AS SELECT generate_series(1, 30) AS id, false AS taken;
        CREATE TABLE late (n int UNIQUE DEFERRABLE INITIALLY DEFERRED);
        CREATE FUNCTION next(int) RETURNS int LANGUAGE plpgsql AS $$ DECLARE old int = (SELECT n FROM counter);
          BEGIN UPDATE counter SET n = old + 1; RETURN old; END $$;
        CREATE PROCEDURE take(INOUT n int) LANGUAGE plpgsql AS $$ BEGIN n = next(n); END $$;
        CREATE PROCEDURE twice() LANGUAGE plpgsql AS $$ BEGIN INSERT INTO t VALUES (1); COMMIT; INSERT INTO t VALUES (2); END $$;
        CREATE FUNCTION say() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'commits'; RETURN NULL; END $$;
        CREATE CONSTRAINT TRIGGER says AFTER INSERT ON late INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION say()`,
    }),
  },
  client: fixture("commits.ts"),
  clients: 1,
  calls: { race: fc.constant(null), converse: fc.constant(null) },
  invariants: () => ({}),
})

const calling = (_tag: "race" | "converse", input: unknown, faults = "") =>
  simulate(
    defineScenario({
      name: "commits/script",
      system,
      script: {
        calls: [{ at: 100, client: 1, call: { _tag, input } }],
        ...(faults && { faults }),
        calmAt: 2000,
        until: 9000,
      },
    }),
  )

const claim =
  "UPDATE jobs SET taken = true WHERE id = (SELECT id FROM jobs WHERE NOT taken AND $1 > 0 ORDER BY id LIMIT 1)"
const insert = "INSERT INTO t SELECT $1::int WHERE NOT EXISTS (SELECT FROM t WHERE n = $1) RETURNING n"

describe.skipIf(findPostgres() === undefined)("a request that commits", () => {
  it.each([
    [`${claim} RETURNING id`, "simple", ["same rows"]],
    [`${claim} RETURNING id`, "extended", ["same rows"]],
    [`${claim.replace("LIMIT 1", "LIMIT 1 FOR UPDATE SKIP LOCKED")} RETURNING id`, "extended", []],
    ["SELECT next($1)", "extended", ["same rows"]],
    ["CALL take($1)", "simple", ["same rows"]],
    [`SET LOCAL work_mem = '1MB'; ${insert}`, "simple", ["same rows"]],
    [`BEGIN; ${insert}; COMMIT;`, "simple", ["same rows"]],
    ["/* ; */ CREATE TABLE IF NOT EXISTS t$1 ()", "simple", ["23505"]],
  ])("can race with another: %s (%s)", async (sql, protocol, outcomes) => {
    expect(responsesOf(await calling("race", [sql, protocol]))).toEqual([outcomes])
  })

  it.each(["simple", "extended"])("has a fact for its commit only if another came first (%s)", async (protocol) => {
    const facts = statementsOf(await calling("race", [insert, protocol]))
    const count = (pattern: RegExp) => facts.filter((each) => pattern.test(each)).length
    expect(count(/INSERT 1: n=\d+ \(not yet committed\)$/)).toBeGreaterThan(0)
    expect(count(/: COMMIT$/)).toBe(count(/not yet committed/))
    expect([count(/: INSERT INTO/), count(/INSERT 0 \(not/)]).toEqual([24, 0])
  })

  it.each(["crash", "stop"])(
    "is neither acknowledged nor recorded as committed after a %s before its commit",
    async (kind) => {
      const input = [["INSERT INTO t VALUES (1)"], false]
      const committed = [...(await calling("converse", input)).trace].find(({ value }) => isSqlStatement(value))
      const result = await calling("converse", input, `${kind}:db@${(committed?.at ?? 0) - 1}us+100ms`)
      expect(statementsOf(result).map((each) => each.replace(/.*→ /, ""))).toEqual(
        kind === "crash" ? [] : ["INSERT 1 (not yet committed)", "terminating connection due to administrator command"],
      )
      expect(JSON.stringify([...result.trace].map(({ value }) => value))).not.toContain("INSERT 0 1")
    },
  )

  it("gets the same bytes as from a server that receives it whole", async () => {
    const queries = [
      ...["", "-- nothing", "SELECT 1 / n FROM counter", "SELECT $1", "SELECT 1 +", "SELECT 'open", "SHOW work_mem"],
      ...["INSERT INTO t VALUES (1) RETURNING n;", "INSERT INTO t VALUES (0) RETURNING 1 / n", "CREATE TABEL x"],
      ...[
        "INSERT INTO late VALUES (1)",
        "INSERT INTO late VALUES (1) RETURNING n",
        "DO $$ BEGIN INSERT INTO late VALUES (1); END $$",
      ],
      ...[
        "VACUUM t",
        "CREATE INDEX CONCURRENTLY i ON t (n)",
        "DROP INDEX CONCURRENTLY i",
        "CALL twice()",
        "CALL take(1)",
      ],
      ...["LOCK t", "LOCK t; DELETE FROM t", "SET LOCAL work_mem = 99", "SAVEPOINT a", "DECLARE c CURSOR FOR SELECT 1"],
      ...["INSERT INTO t VALUES (2); VACUUM t", "INSERT INTO t VALUES (3); SELECT 1 / 0", "COPY t TO STDOUT"],
      ...["LISTEN news", "INSERT INTO t VALUES (4); SET application_name = 'a;b'; NOTIFY news"],
      ...["BEGIN; INSERT INTO t VALUES (5); COMMIT", "BEGIN; SELECT 1 / 0; COMMIT", "SELECT 1; COMMIT", "ROLLBACK"],
      ...["BEGIN; INSERT INTO late VALUES (1); END", "BEGIN; INSERT INTO t VALUES (6)", "DELETE FROM late; COMMIT"],
      "CREATE FUNCTION one() RETURNS int BEGIN ATOMIC SELECT 1; END",
      "CREATE RULE r AS ON UPDATE TO t DO (NOTIFY a; NOTIFY b)",
      "SELECT xmin, * FROM t",
    ]
    const [[split], [whole]] = [
      responsesOf(await calling("converse", [queries, false])),
      responsesOf(await calling("converse", [queries, true])),
    ]
    expect(whole).toHaveLength(queries.length)
    expect(split).toEqual(whole)
  })
})
