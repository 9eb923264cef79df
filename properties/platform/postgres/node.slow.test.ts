/** A real Postgres as a node: its behaviour in simulated time, determinism, faults, reports and errors. */
import { describe, expect, it } from "vitest"
import { determinismCheck, formatNondeterminism, inputOfRun, targetedRun } from "#search"
import { formatReport, reportOf } from "#search/report"
import { Kind, outsidePromises } from "#simulator/kernel"
import { DefinitionError } from "#simulator/kit"
import { entryFormatter, type InvariantResult, Run, run } from "#simulator/run"
import { faultShape } from "#simulator/world"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { Slice } from "../../../src/search/report/analysis/slice.ts"
import { runCli } from "../../cli/run-cli.ts"
import { probing } from "../../support/fixtures/postgres/system.ts"
import { fixture, responsesOf, simulate, statementsOf } from "./runs.ts"

describe.skipIf(findPostgres() === undefined)("a Postgres node", () => {
  it.each(
    Object.entries({
      time: [true, 3, "current_timestamp", "current_date", "2026-01-02"],
      identifiers: [12, 20],
      sleep: [
        ["3", 3],
        [true, 0.5],
      ],
      deadlock: [["40P01", 1], "ok"],
      waiters: ["23505", "23505", "ok"],
      timeouts: [["55P03", 0.5], ["57014", 1.5], ["55P03", 2], "0"],
      role: ["42501", "25P03"],
      notify: ["hello", true],
      signals: ["57014", "57P01"],
      large: 600_000,
      queue: [[0, 1, 2], 1],
      text: [true, true, true, "alice Bob Émile zoe"],
      defaults: [true, true, true],
      parameters: [true, true, true, true],
      cursor: ["ok", "lost"],
      validTimeouts: ["ok"],
      invalidTimeouts: ["22023", "22023", "22023", "22023"],
    }),
  )("behaves like Postgres in simulated time, with the same trace twice: %s", async (name, expected) => {
    const scenario = probing([name])
    const [first, second] = [await simulate(scenario), await simulate(scenario)]
    expect(responsesOf(first)).toEqual([expected])
    expect(second.digest).toBe(first.digest)
  })

  it("records statements with their values and lock waits, and labels every message", async () => {
    const result = await simulate(probing(["transfer"]))
    expect(statementsOf(result)).toEqual([
      "c1#1: BEGIN",
      "c1#1: UPDATE items SET n = n + 5 WHERE id = 1 → UPDATE 1",
      "c1#2: UPDATE items SET n = n + 1 WHERE id = 1 RETURNING n → waits for c1#1",
      "c1#1: COMMIT",
      "c1#2: UPDATE items SET n = n + 1 WHERE id = 1 RETURNING n → UPDATE 1: n=6",
    ])
    const labels = [...result.trace].filter(({ kind }) => kind === Kind.send).map(entryFormatter(result))
    expect(labels).toEqual(expect.arrayContaining(["opens a session", "UPDATE items SET n = n + 5 WHERE id = 1"]))
    expect(labels.join()).not.toMatch(/·|bytes/)
  })

  it("shows only committed rows to invariants, and only statements in the diagram", async () => {
    const result = await simulate(probing(["transfer"]))
    const report = (
      await outsidePromises(() => formatReport(reportOf({ ...result, result, invariant: "small" }, { alone: true })))
    ).join("\n")
    expect(report.match(/first is now n=\d/g)?.slice(-2)).toEqual(["first is now n=5", "first is now n=6"])
    expect(report).toMatch(/c1#1: COMMIT.*RETURNING.*UPDATE 1:.*n=6/s)
    expect(report).not.toMatch(/opens a session|connects to port/)
  })

  it("shows which connection is in a transaction and which awaits its lock, and a statement whose response was lost", async () => {
    const reportAt = async (millis: number, faults = "") => {
      const result = await simulate(probing(["transfer"], faults))
      const entry = result.trace.since(millis * 1000) - 1
      const violation = { because: "it is late", evidence: [entry], entry, at: millis * 1000 }
      const invariants = result.invariants.map((each) => ({ ...each, violation }))
      return reportOf({ ...result, result: { ...result, invariants }, invariant: "small" }, { alone: true })
    }
    expect((await reportAt(500)).connections).toEqual([
      expect.stringMatching(
        /^c1#1→db: in a transaction since .*; has 1 uncommitted write; holds a lock that blocks c1#2$/,
      ),
      expect.stringMatching(/^c1#2→db: awaits a lock of c1#1; awaits the response to “UPDATE items/),
    ])
    expect((await reportAt(1500)).connections).toEqual([])
    const { rows } = (await reportAt(1500, "clog:db->c1@500+400,reset:c1->db@800")).diagram
    expect(rows.filter(({ isUnanswered }) => isUnanswered).map(({ text }) => text)).toContain("c1#1: COMMIT")
  })

  it("names a transaction that a connection never ended, and whose writes the server rolled back", async () => {
    const result = await simulate(probing(["transfer"], "reset:c1->db@550ms"))
    const entry = result.trace.length - 1
    const violation = { because: "it is lost", evidence: [entry], entry, at: result.virtualMicros }
    const violated = { ...(result.invariants.find(({ name }) => name === "small") as InvariantResult), violation }
    expect(new Slice(result, violated).clues.map(({ what }) => what)).toContain(
      "c1#1 begins a transaction and never ends it, so the server rolls back its 1 write",
    )
  })

  it.each([
    ["crash:db@300ms+100ms", 0],
    ["stop:db@300ms+100ms", 0],
    ["reset:c1->db@300ms", 1],
    ["crash:db@1s+100ms", 6],
  ])("keeps exactly the committed transactions after %s", async (fault, value) => {
    expect(responsesOf(await simulate(probing(["transfer", "read"], fault))).at(-1)).toBe(value)
  })

  it.each([
    ["crash", [34, 0]],
    ["stop", [2, 1]],
  ])("skips sequence values and empties unlogged tables only after a crash: %s", async (fault, second) => {
    const result = await simulate(probing(["insert", "insert"], `${fault}:db@1s+100ms`))
    expect(responsesOf(result)).toEqual([[1, 0], second])
  })

  it("gets no generated faults of the disk, which would have no effect", () => {
    const scenario = probing(["read"])
    const kinds = Array.from({ length: 30 }, (_, nth) =>
      inputOfRun(scenario, 1, nth + 1).faults.flatMap(({ kind, target }) => (target === "db" ? kind : [])),
    ).flat()
    expect(kinds).toContain("crash")
    expect(kinds.filter((kind) => faultShape(kind).family === "disk")).toEqual([])
  })

  it("does not count a fault of a disk that no program uses", async () => {
    const { faultsFired } = await simulate(probing(["read"], "full:idle@10ms+1s,pause:db@10ms+1s"))
    expect(faultsFired).toEqual({ pause: 1 })
  })

  it("lets a call without a timeout wait forever after a crash, which is not an error", async () => {
    const result = await simulate(probing(["sleep"], "crash:db@300ms+100ms"))
    expect([result.outcome, result.verdict, responsesOf(result)]).toEqual(["done", "holds", []])
  })

  it("keeps two unfinished runs apart", async () => {
    const scenario = probing(["transfer"])
    const { digest } = await simulate(scenario)
    const digests = await outsidePromises(() => {
      const runs = [new Run(scenario, scenario.script(1)), new Run(scenario, scenario.script(1))]
      for (const each of runs) each.advance(400_000)
      return runs.map((each) => each.runToEnd().digest)
    })
    expect(digests).toEqual([digest, digest])
  })

  it("is searched with faults that delay a COMMIT", async () => {
    const scenario = probing(["transfer"])
    const delaysCommit = (nth: number) => {
      const { input, begun } = targetedRun(
        scenario,
        (drawn) => ({ ...drawn, operations: drawn.operations.slice(0, 2) }),
        1,
        2 * nth,
        "transactions",
      )
      begun?.stop()
      const result = run(scenario, input)
      const commits = [...result.trace].filter(
        (entry) => entry.kind === Kind.send && entryFormatter(result)(entry) === "COMMIT",
      )
      return commits.some(({ n }) =>
        input.faults.some(({ kind, target }) => kind === "late" && target === `c1->db#${result.keyOf(n)}`),
      )
    }
    expect(await outsidePromises(() => [0, 1, 2, 3, 4, 5, 6, 7].some(delaysCommit))).toBe(true)
  })

  it("names the likely cause of a run that does not repeat", async () => {
    const scenario = probing(["sql: SELECT pg_conf_load_time()::text"])
    expect(await outsidePromises(() => determinismCheck(scenario, scenario.script(1))())).toBe(false)
    expect(formatNondeterminism(scenario)).toContain("`pg_conf_load_time` in SQL is the likely cause")
  })

  it.each([
    [{ setup: "BEGIN; CREATE TABLE t ()" }, "setup leaves a transaction open; end it with COMMIT"],
    [{ watch: { all: "SELECT * FROM t" } }, 'watch.all fails: relation "t" does not exist (SQLSTATE 42P01)'],
  ])("reports an error in %j in one line", async (options, line) => {
    await expect(simulate(probing(["read"], "", options))).rejects.toEqual(new DefinitionError(`postgres: ${line}`))
  })

  it("makes shake reject a setup that fails as bad input", async () => {
    expect(await runCli("shake", "probes/script", "--load", fixture("bad-setup.ts"))).toEqual({
      code: 3,
      out: "",
      err: ['snowglobe: postgres: setup[1] fails in line 2: syntax error at or near "TABEL" (SQLSTATE 42601)'],
    })
  })
})
