/** Tests that the labels and sentences of a report name what happened, in a system that supplies no words of its own. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { expect, it } from "vitest"
import { formatReport, reportOf } from "#search/report"
import {
  agreement,
  atEnd,
  atMostOnce,
  client,
  defineSystem,
  facts,
  leadsTo,
  notify,
  record,
  serve,
} from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"

const Calls = RpcGroup.make(Rpc.make("read"), Rpc.make("ping"))
const Accepted = Schema.TaggedStruct("Accepted", { seq: Schema.Int })
const FullyCommitted = Schema.TaggedStruct("FullyCommitted", { seq: Schema.Int })
const accepted = facts(Accepted).map(({ seq }) => seq)

const accept = record(Accepted, { seq: 1 })
const system = defineSystem({
  name: "words",
  description: "Two replicas accept the same number.",
  nodes: {
    r: {
      count: 2,
      program: serve(Calls, { read: () => Effect.andThen(accept, notify(Calls, "r2").ping()), ping: () => accept }),
    },
  },
  calls: Calls,
  client: client(Calls, "r1"),
  invariants: {
    commits: leadsTo(
      "It is committed.",
      accepted,
      facts(FullyCommitted).map(({ seq }) => seq),
    ),
    once: atMostOnce("It is accepted once.", accepted),
    owner: agreement(
      "It has one owner.",
      accepted.map((key, { node }) => ({ key, value: node })),
    ),
    checked: atEnd(Calls, "The last check passes.", () => Effect.fail("it is wrong")),
  },
})

const calls = [{ at: 100, client: 1, call: { _tag: "read" } }] as const
const scenario = defineScenario({ system, name: "words/script", script: { calls, calmAt: 200, until: 5000 } })
const result = run(scenario, scenario.script(1))
const reportOn = (invariant: string) =>
  formatReport(reportOf({ ...result, result, invariant }, { alone: true }), { width: 160 }).join("\n")

it.each([
  ["commits", /no node has recorded fully committed 1\..*records accepted 1\./s],
  ["once", /accepted 1 is recorded twice.*r1 records accepted 1 for the first time.*r2 records accepted 1 again/s],
  ["owner", /r1 records accepted 1 as r1, and r2 records accepted 1 as r2/],
])("a sentence names the fact that it read: %s", (invariant, sentence) => {
  expect(reportOn(invariant)).toMatch(sentence)
})

it("a request without a payload is drawn as its name", () => {
  expect(reportOn("once")).toMatch(/─ ping ─/)
})

it("a call of a script is not named like a node", () => {
  expect(reportOn("once")).toContain("#1: read")
})

it("a final check responds with what is wrong", () => {
  expect(reportOn("checked")).toContain("check: it is wrong")
})
