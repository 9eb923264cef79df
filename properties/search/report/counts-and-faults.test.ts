/** A diagram counts each step once and on the right side of an outage, numbers the faults by time, and puts each in its node's lane. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { expect, it } from "vitest"
import { cardOf, formatReport, reportOf } from "#search/report"
import { always, defineSystem, facts, notify, record, serve } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"
import { viewLines } from "#ui/diagrams"
import { findingOf } from "./findings.ts"

const Peer = RpcGroup.make(Rpc.make("ping"))
const Counted = Schema.TaggedStruct("Counted", {})

/** n1 sends a ping every 100 ms, and n2 must not receive `limit` of them, or miss 9. */
const resultOf = (limit: number, faults: string) => {
  const system = defineSystem({
    name: "pings",
    description: "A node counts pings.",
    nodes: {
      n1: Effect.forever(Effect.andThen(Effect.sleep(100), notify(Peer, "n2").ping())),
      n2: serve(Peer, { ping: () => record(Counted, {}) }),
    },
    invariants: {
      few: always("Few pings arrive.", ({ on, check }) => {
        const all: Parameters<typeof check>[2][] = []
        on(facts(Counted), (_, at) => check(all.push(at) < limit, "too many pings arrive", ...all.slice(-2)))
      }),
      regular: always("Pings arrive regularly.", ({ on, check }) => {
        let last = 0
        on(facts(Counted), (_, { time }) => {
          check(time - last < 950, "a ping comes late")
          last = time
        })
      }),
    },
  })
  const scenario = defineScenario({ system, script: { calls: [], faults, calmAt: 9000, until: 10_000 } })
  return run(scenario, scenario.script(1))
}

const reportFor = (limit: number, faults: string): string =>
  formatReport(reportOf(findingOf(resultOf(limit, faults))), { version: "0" }).join("\n")

/** The number of events for which the matching rows of a text stand. */
const countIn = (text: string, row: RegExp): number =>
  text
    .split("\n")
    .filter((line) => row.test(line))
    .reduce((sum, line) => sum + Number(/×(\d+)/.exec(line)?.[1] ?? 1), 0)

it("draws each stalled message once", () => expect(countIn(reportFor(5, "clog:n1->n2@50+520"), /╌>│/)).toBe(5))

it.for(["n1", "n2"])("has no count that reaches across an outage of %s", (node) => {
  // 20 pings arrive before the outage, and 20 after it.
  const [, after = ""] = reportFor(40, `crash:${node}@2050+200`).split("↑ restarts")
  expect(countIn(after, /─ ping ─+▶/)).toBe(20)
})

it("has no count that reaches across a different fact of a type that the invariant cites", () => {
  const Probed = Schema.TaggedStruct("Probed", { result: Schema.String })
  const results = [...Array(5).fill("ok"), ...Array(10).fill("failed"), ...Array(8).fill("ok")]
  const system = defineSystem({
    name: "probes",
    description: "A node probes another.",
    nodes: { n1: Effect.forEach(results, (result) => Effect.delay(record(Probed, { result }), 100)) },
    invariants: {
      few: always("There are few probes.", ({ on, check }) => {
        const all: Parameters<typeof check>[2][] = []
        on(facts(Probed), (_, at) =>
          check(
            all.push(at) < results.length,
            "too many probes",
            ...all.filter((_, nth) => results[nth] !== results[nth + 1]),
          ),
        )
      }),
    },
  })
  const scenario = defineScenario({ system, script: { calls: [], calmAt: 9000, until: 10_000 } })
  const lines = formatReport(reportOf(findingOf(run(scenario, scenario.script(1)))), { version: "0" })
  const rows = lines.filter((line) => /^ +\d+ +■/.test(line))
  const drawn = rows.flatMap((row) => Array(countIn(row, /■/)).fill(row.includes("failed") ? "failed" : "ok"))
  expect(drawn, rows.join("\n")).toEqual(results)
})

it("numbers the faults by their time, in the list and in the diagram", () => {
  const report = reportFor(8, "bounce:n2@650,pause:n1@210+50")
  expect(report).toMatch(/① pause n1.*② restart n2.*① is paused.*② down/s)
})

it.for(["n1", "n2"])("draws a fault of %s in the lane of that node", (node) => {
  const lines = viewLines(cardOf(resultOf(99, `isolate:${node}@250+1s`))?.problem.views ?? [], 76, false)
  const row = lines.find((line) => line.includes(`▲ isolate ${node}`)) ?? expect.unreachable()
  const lane = lines.find((line) => /n1 +n2/.test(line))?.indexOf(node) ?? expect.unreachable()
  expect(Math.abs(row.indexOf("isolate") - lane), lines.join("\n")).toBeLessThan(10)
})

it("also does that for a kind of fault that can have several nodes", () => {
  const lines = viewLines(cardOf(resultOf(99, "upgrade:n2@250+3s"))?.problem.views ?? [], 76, false)
  expect(lines.join("\n")).toMatch(/│ +▲ rolling restart n2/)
})
