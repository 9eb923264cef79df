/** The projection scenarios: each shows what it claims, and its metrics respond to its parameters. */
import { describe, expect, it } from "vitest"
import { returns } from "#simulator/kit"
import { collect, defineScenario, every, type Input, run } from "#simulator/run"
import { Kind } from "#simulator/world"
import { projection } from "#systems/projection"
import { Calls } from "../../../src/systems/projection/algorithm/messages.ts"
import { duplicateOf } from "../../support/old-duplicate.ts"
import { faults, figure, playing, testFlawedScenarios, violated, withoutStacks } from "../play.ts"

const { named, play } = playing("projection")

withoutStacks()

testFlawedScenarios(projection)

/** The size and node list of a scenario with other parameters. */
const sized = (name: string, size: Input["size"]): Partial<Input> => ({
  size,
  core: projection.nodes({ ...named(name).parameters, ...size }).map(({ id }) => id),
})

it("a rebuild may be rejected while an old duplicate repeats another one after a restart", () => {
  const item = { _tag: "add", payment: 0, product: 0, euros: 5, build: 2, currency: "EUR" } as const
  const items = every(50, 10, (at) => ({ at, client: 1, call: item }), 200)
  const rebuilds = [1000, 4020].map((at) => ({ at, client: 2, call: { _tag: "rebuild", view: 0 } as const }))
  const script = { calls: [items, ...rebuilds], faults: "bounce:p1@2s", sorted: true, calmAt: 5000, until: 20_000 }
  const scenario = defineScenario({ system: projection, parameters: { work: 10 }, script })
  const input = scenario.script(1)
  const copy = duplicateOf(run(scenario, input), "replay", 3000)
  const result = run(scenario, { ...input, faults: [copy, ...input.faults] })
  expect(collect(returns(Calls, "rebuild"), result).map(({ outcome }) => outcome._tag)).toEqual(["ok", "refused"])
  expect(violated(result)).toEqual([])
})

describe("a view", () => {
  const burst = (work: number, many: number, more: Partial<Input> = {}) =>
    play("rebuild-live", {
      ...sized("rebuild-live", { views: 1, work }),
      operations: Array.from({ length: many }, (_, nth) => ({
        id: `a${nth}`,
        client: `c${(nth % 3) + 1}`,
        at: 200_000,
        call: { _tag: "add", payment: nth % 9, product: 0, euros: 5, build: 2, currency: "EUR" },
      })),
      calmAt: 2_000_000,
      ...more,
    })

  it("lags by its backlog divided by its throughput", () => {
    const lags = [
      [10, 60],
      [20, 60],
      [20, 120],
    ].map(([work = 0, many = 0]) => {
      const result = burst(work, many)
      const lag = figure(result, "p1: longest lag")
      const expected = (figure(result, "p1: most behind") / figure(result, "p1: throughput")) * 1000
      expect(Math.abs(lag - expected) / lag, `${work} ms, ${many} events`).toBeLessThan(0.15)
      return lag
    })
    expect(lags).toEqual([...lags].sort((a, b) => a - b))
    expect(lags[2]).toBeGreaterThan(1.8 * (lags[1] ?? 0))
  })

  it("has a lag that depends on its sync mechanism", () => {
    const [trigger, subscription, polling] = ["trigger", "subscription", "polling"].map((sync) => {
      const result = play("rebuild-live", { ...sized("rebuild-live", { views: 1, work: 0 }), design: { sync } })
      return [50, 99].map((percent) => figure(result, `p1: lag p${percent}`))
    }) as [number[], number[], number[]]
    const [usual = 0, worst = 0] = subscription
    expect(trigger).toEqual([0, 0])
    expect(usual).toBeGreaterThan(1)
    expect(usual).toBeLessThan(15)
    expect(worst).toBeLessThan(60)
    expect(polling[0]).toBeGreaterThan(50)
    expect(polling[1]).toBeGreaterThan(150)
    expect(polling[1]).toBeLessThan(300)
  })

  it("serves no reads after losing its disk, until it has replayed the log", () => {
    const wiped = play("rebuild-live", { faults: faults("wipe:p1@1500+50") })
    expect(violated(wiped)).toEqual([])
    expect(figure(wiped, "show p99")).toBeGreaterThan(10 * figure(play("rebuild-live"), "show p99"))
  })

  it("is rebuilt on each request, one rebuild at a time", () => {
    const script = named("rebuild-live").script(1)
    const again = ["c1", "c2", "c1"].map((client, nth) => ({
      id: `again${nth}`,
      client,
      at: nth === 2 ? 3_000_000 : 2_000_000,
      call: { _tag: "rebuild", view: 0 },
    }))
    const result = play("rebuild-live", {
      operations: [...script.operations.filter(({ id }) => !id.startsWith("r")), ...again],
    })
    expect(violated(result)).toEqual([])
    const replaced = result.invariants.find(({ name }) => name === "rebuild-equals-live")
    expect(replaced?.exercised).toBe(2)
  })

  it("receives each event once if no message is lost", () => {
    for (const fault of ["", "bounce:store@1s"]) {
      const scenario = named("rebuild-live")
      const script = scenario.script(1)
      const operations = script.operations.filter(({ id }) => !id.startsWith("r"))
      const input = { ...script, operations, faults: fault === "" ? [] : faults(fault) }
      const { trace, world } = run(scenario, input)
      const sent = [...trace].flatMap(({ kind, node, value }) => {
        if (kind !== Kind.deliver || world.nodes[node]?.id !== "p2") return []
        // Count the events that the store pushes and those in its responses.
        const { payload = value } = value as { readonly payload?: unknown }
        const { events = [] } = payload as { readonly events?: readonly { readonly position: number }[] }
        return events.map(({ position }) => position)
      })
      expect(new Set(sent).size).toBeGreaterThan(70)
      // A few events are requested while they are in flight.
      expect(sent.length - new Set(sent).size).toBeLessThan(8)
    }
  })

  it("never returns older data than another view did, unless reads may be stale", () => {
    const adds = Array.from({ length: 20 }, (_, nth) => ({
      id: `a${nth}`,
      client: "c1",
      at: (200 + 40 * nth) * 1000,
      call: { _tag: "add", payment: 0, product: 0, euros: 5, build: 2, currency: "EUR" },
    }))
    const shows = Array.from({ length: 20 }, (_, nth) => ({
      id: `s${nth}`,
      client: "c3",
      at: (300 + 40 * nth) * 1000,
      call: { _tag: "show", payment: 0, view: nth % 2 },
    }))
    const alternately = (read: string) =>
      play("rebuild-live", {
        design: { read },
        operations: [...adds, ...shows] as Input["operations"],
        faults: faults("latency:store->p2=150ms@1"),
        calmAt: 2_000_000,
      })
    expect(violated(alternately("token"))).toEqual([])
    expect(violated(alternately("any"))).toEqual(["monotonic-reads"])
  })

  it("slows down commands if it is updated in the same transaction", () => {
    const p50 = (sync: string) => figure(burst(30, 20, { design: { sync } }), "add p50")
    expect(p50("trigger") - p50("subscription")).toBeGreaterThan(25)
  })
})

describe("a report", () => {
  it("delays other requests by using the CPU, unless it runs on a separate store", () => {
    const played = (report: string) => play("report-on-oltp", { design: { report } })
    const [operational, sink] = [played("operational"), played("sink")]
    // Each of the report's 8 threads gets a 10 ms time slice, and adding an item waits for the CPU twice.
    expect(figure(operational, "add p99")).toBeGreaterThan(2 * 8 * 10)
    expect(figure(sink, "add p99")).toBeLessThan(30)
    expect(violated(operational)).toEqual(["reports-do-not-delay-commands"])
    expect(violated(sink)).toEqual([])
  })

  it("reads whole rows from a row store, and only the needed columns from a column store", () => {
    const read = (report: string) =>
      figure(play("report-on-oltp", { design: { report } }), "read for a row of a report")
    expect([read("operational"), read("sink")]).toEqual([6, 2])
  })
})

describe("a write to two stores", () => {
  /** Sets the extra latency of each of the two writers to the old and the new store, in milliseconds. */
  const interleaved = (old: readonly [number, number], copy: readonly [number, number]) => {
    const ways = [1, 2].flatMap((client, nth) => [
      `latency:c${client}->store=${old[nth]}ms@0`,
      `latency:c${client}->products=${copy[nth]}ms@0`,
    ])
    const scenario = named("dual-write")
    const input: Input = {
      ...scenario.script(1),
      operations: ["a", "b"].map((id, nth) => ({
        id,
        client: `c${nth + 1}`,
        at: 300_000,
        call: { _tag: "label", product: 0 },
      })),
      faults: faults(ways.join(",")),
    }
    const result = run(scenario, input, { keep: "everything" })
    const order = [...result.trace].flatMap(({ value }) => {
      const fact = value as {
        readonly _tag?: string
        readonly event?: { readonly request: string }
        readonly state?: { readonly label: string }
      }
      if (fact?._tag === "EventAppended") return [`${fact.event?.request}1`]
      return fact?._tag === "ProductSaved" ? [`${fact.state?.label}2`] : []
    })
    return [order.join(" "), violated(result).includes("two-stores-agree")] as const
  }

  it("leaves the stores different in 2 of 6 interleavings", () => {
    const all = [
      interleaved([1, 50], [1, 1]),
      interleaved([1, 10], [60, 120]),
      interleaved([1, 10], [120, 1]),
      interleaved([10, 1], [1, 120]),
      interleaved([10, 1], [120, 60]),
      interleaved([50, 1], [1, 1]),
    ]
    expect(all).toEqual([
      ["a1 a2 b1 b2", false],
      ["a1 b1 a2 b2", false],
      ["a1 b1 b2 a2", true],
      ["b1 a1 a2 b2", true],
      ["b1 a1 b2 a2", false],
      ["b1 b2 a1 a2", false],
    ])
  })
})

describe("a read that has moved to the new store", () => {
  const labelled = (read: string) =>
    play("dual-write", {
      design: { extract: "one-log", read },
      size: { shadow: 1 },
      operations: (["look", "label", "look"] as const).map((_tag, nth) => ({
        id: `${_tag}${nth}`,
        client: "c1",
        at: (300 + nth * 60) * 1000,
        call: { _tag, product: 0 },
      })),
      // The new store lags by 200 ms.
      faults: faults("latency:store->products=200ms@350"),
      calmAt: 1_500_000,
    })

  it("returns the preceding write, unless reads may be stale", () => {
    expect(violated(labelled("token"))).toEqual([])
    expect(violated(labelled("any"))).toContain("read-your-writes")
  })
})

describe("an item whose product is withdrawn", () => {
  const call = (id: string, client: string, at: number, what: object) => ({ id, client, at: at * 1000, call: what })
  const withdrawn = (references: string) =>
    play("dual-write", {
      design: { extract: "one-log", references },
      operations: [
        call("a", "c1", 200, { _tag: "add", payment: 0, product: 0, euros: 5, build: 2, currency: "EUR" }),
        call("w", "c2", 300, { _tag: "withdraw", product: 0 }),
      ] as Input["operations"],
      // The product store cannot notify the payments store for 1 s.
      faults: faults("cut:products->store@250+1s"),
      calmAt: 1_500_000,
    })

  it("is removed by tombstones or reconciliation, and stays forever if references are unchecked", () => {
    expect(violated(withdrawn("tombstones"))).toEqual([])
    expect(violated(withdrawn("reconciliation"))).toEqual([])
    expect(violated(withdrawn("unchecked"))).toEqual(["no-reference-dangles"])
  })
})

describe("a bound that grows with the parameters still catches", () => {
  it("a report on the operational store, if commands are expensive", () => {
    const result = play("report-on-oltp", sized("report-on-oltp", { query: 10 }))
    expect(violated(result)).toContain("reports-do-not-delay-commands")
  })

  it("a slow view that syncs too rarely, although calls to it may time out", () => {
    const result = play("rebuild-live", { ...sized("rebuild-live", { work: 20 }), design: { sync: "nightly" } })
    expect(violated(result)).toContain("views-are-recent")
  })
})
