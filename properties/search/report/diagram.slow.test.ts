/** Tests details of a report's diagram and workload, of the matrix's errors, and of long text in a diff. */
import { fileURLToPath } from "node:url"
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import { noteExports } from "#search"
import { formatReport, reportOf } from "#search/report"
import { breaks, matrix } from "#search/testing"
import { agreement, atMostOnce, client, defineSystem, facts, leadsTo, record, serve, table } from "#simulator/kit"
import { firstViolated, run, scenarioOf } from "#simulator/run"
import { differingPart } from "../../../src/search/report/diff/format.ts"

const Vote = RpcGroup.make(Rpc.make("vote", { payload: { candidate: Schema.String } }))
const Ask = RpcGroup.make(Rpc.make("ask"))
const Votes = table("/votes", Schema.String, Schema.Int)
const Elected = Schema.TaggedStruct("Elected", { term: Schema.Int, leader: Schema.String })

const nothing = facts(Elected)
  .filter(() => false)
  .map(({ leader }) => leader)

const candidate = (id: string) =>
  serve(
    Ask,
    Effect.gen(function* () {
      const { vote } = client(Vote, "voter", { deadline: "1 second" })
      yield* Effect.forkScoped(Effect.andThen(vote({ candidate: id }), record(Elected, { term: 1, leader: id })))
      return { ask: () => Effect.void }
    }),
  )

const election = defineSystem({
  name: "election",
  description: "The node that has the vote is the leader.",
  nodes: {
    voter: serve(
      Vote,
      Effect.map(Votes, (votes) => ({ vote: ({ candidate }) => votes.set(1, candidate) })),
    ),
    first: candidate("first"),
    second: candidate("second"),
  },
  calls: Ask,
  client: client(Ask, "first"),
  designs: { hope: { values: { none: "votes again", vain: { description: "votes again too", breaks: ["asked"] } } } },
  invariants: {
    "one-leader": agreement(
      "No term has two leaders.",
      facts(Elected).map(({ term, leader }) => ({ key: `${term}`, value: leader })),
    ),
    asked: leadsTo("Nothing begins.", nothing, nothing),
  },
})

const mute = defineSystem({
  name: "mute",
  description: "Its node dies as it starts.",
  nodes: { node: Effect.die(new Error("no voice")) },
  calls: Ask,
  client: client(Ask, "node"),
  invariants: {
    asked: atMostOnce("Nothing is said.", nothing),
  },
})

const reported = (system: typeof election | typeof mute) => {
  const scenario = scenarioOf(system)
  const result = run(scenario, scenario.script(1))
  const report = reportOf({ scenario, input: result.input, result, invariant: firstViolated(result)?.name ?? "" })
  return { result, report, lines: formatReport(report) }
}

describe("the diagram of a report", () => {
  it("shows the stored facts of a node without relevant messages, such as a double vote", () => {
    const { lines } = reported(election)
    const votes = lines.filter((line) => /■ votes: 1 = (first|second)/.test(line))
    expect(votes).toHaveLength(2)
    expect(lines.join()).not.toMatch(/no events shown for [^)]*voter/)
  })

  it("shows a call at the same time as the WORKLOAD section", () => {
    const { report } = reported(election)
    for (const { id, at } of report.workload) {
      const row = report.diagram.rows.find(({ drawn, text }) => drawn === "called" && text.startsWith(`${id}:`))
      if (row !== undefined) expect(at).toBe(row.at)
    }
  })

  it("keeps the WORKLOAD heading if no operation is shown", () => {
    expect(formatReport(reported(mute).report, { verbose: true }).join("\n")).toMatch(
      /^ WORKLOAD 12 operations, none of them in the diagram$/m,
    )
  })
})

it("a design that contradicts its declaration is reported with a replay command", async () => {
  const replay =
    /one-leader is declared as holds, but the result is violated.*\n {2}replay {2}npx snowglobe (run|replay) /
  // A system gets commands only if a module other than a test exports it.
  const exported = new URL("../../../demos/guide/tutorial/election.ts", import.meta.url)
  noteExports(fileURLToPath(exported), [scenarioOf(election)])
  await expect(matrix(election, { numRuns: 5 })).rejects.toThrow(replay)
  await expect(breaks(election, { design: { hope: "vain" }, invariant: "asked", numRuns: 5 })).rejects.toThrow(
    /asked holds in/,
  )
})

it("long text in a diff is shortened to the part that differs", () => {
  const [one, other] = ["seen: o7v9du = 2026-01-01T00:00:00.027Z 1", "seen: o7v9du = 2026-01-01T00:00:00.027Z 2"]
  expect(differingPart(one, [other])).toBe("seen: o7v9du…27Z 1")
  expect(differingPart(one, ["nothing like it", one])).toBe(one)
  expect(differingPart("short", ["shore"])).toBe("short")
})
