/** The GeoDNS scenarios: each shows what it claims, and its metrics respond to its parameters. */

import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import {
  defineScenario,
  type Input,
  parseFaults,
  type RunResult,
  run,
  type Scenario,
  withParameters,
} from "#simulator/run"
import { scenarios } from "#systems"
import { geodns } from "#systems/geodns"
import { runValid } from "../../support/run-valid.ts"
import { withoutStacks } from "../play.ts"

withoutStacks()

const scenarioNamed = (name: string): Scenario => {
  const found = scenarios.find((scenario) => scenario.name === `geodns/${name}`)
  if (found === undefined) throw new Error(`No scenario ${name}.`)
  return found
}

const runScript = (name: string, more: Partial<Input> = {}, seed = 1): RunResult =>
  runValid(scenarioNamed(name), { ...scenarioNamed(name).script(seed), ...more }, { keep: "nothing", digest: false })

const metric = (result: RunResult, name: string): number => {
  const found = result.metrics.find((each) => each.name === name)
  if (found === undefined) throw new Error(`No metric ${name}: ${result.metrics.map((each) => each.name).join(", ")}.`)
  return found.value
}

const violated = ({ invariants }: RunResult): readonly string[] =>
  invariants.filter(({ verdict }) => verdict === "violated").map(({ name }) => name)

const faults = (text: string): Input["faults"] => {
  const parsed = parseFaults(text)
  if (parsed._tag === "Failure") throw new Error(parsed.failure)
  return parsed.success
}

/** Returns evenly spaced calls of one client. Times are in ms. */
const calls = (call: Input["operations"][number]["call"], millis: number, times: number, from: number, client = "c1") =>
  Array.from({ length: times }, (_, nth) => ({
    id: `${client}.${nth}`,
    client,
    at: (from + nth * millis) * 1000,
    call,
  }))

describe("a region failure", () => {
  /** Fails a region just after a probe, once all users have arrived. Times are in seconds. */
  const lose = (region: string, size: Input["size"], ttl = 60, design: Input["design"] = {}) => {
    const at = 2 * ttl
    const lasts = ttl + 60
    return runScript("region-lost", {
      operations: [],
      design,
      size: { orders: 0, ttl: ttl * 1000, ...size },
      faults: faults(`power:${region}@${at * 1000 + 300}ms+${lasts}s`),
      calmAt: (at + lasts + 1) * 1_000_000,
      until: (at + lasts + 1) * 1_000_000,
    })
  }

  it("lasts until it is detected and DNS caches expire: mean 60 s and maximum 90 s at TTL 60, 180 s and 330 s at TTL 300", () => {
    for (const [ttl, mean, longest] of [
      [30, 45, 60],
      [60, 60, 90],
      [300, 180, 330],
    ] as const) {
      const result = lose("us-east", {}, ttl)
      expect(Math.abs(metric(result, "us-east marked as down after") - 30)).toBeLessThan(2)
      expect(Math.abs(metric(result, "outage, mean") - mean), `mean at ${ttl} s`).toBeLessThan(0.07 * mean)
      expect(Math.abs(metric(result, "outage, longest") - longest), `longest at ${ttl} s`).toBeLessThan(0.07 * longest)
      expect(metric(result, "users who reached another region")).toBe(16)
    }
  })

  it("ends after 3 missed announcements with anycast", () => {
    const result = lose("us-east", { pace: 2000 }, 60, { address: "anycast" })
    expect(metric(result, "outage, longest")).toBeLessThan(3 + 2 + 1)
    expect(metric(result, "users who reached another region")).toBe(16)
  })

  it("lasts no longer for users who share a resolver's cached record", () => {
    const longest = metric(lose("us-east", {}, 60, { locate: "resolver" }), "outage, longest")
    expect(longest).toBeGreaterThan(30)
    expect(longest).toBeLessThan(95)
  })

  it("is detected after the configured number of failed probes", () => {
    const detected = (size: Input["size"]) => metric(lose("us-east", size), "us-east marked as down after")
    expect(Math.abs(detected({ failures: 2 }) - 20)).toBeLessThan(2)
    expect(Math.abs(detected({ probe: 5000 }) - 15)).toBeLessThan(2)
  })

  it("puts 2.33× the load on the next region, which had 30 % of the traffic and gets 40 % more", () => {
    const load = (region: string) => metric(lose(region, {}), "load of the busiest survivor")
    expect(load("us-east")).toBeCloseTo(70 / 30, 1)
    expect(load("us-west")).toBeCloseTo(70 / 40, 1)
  })

  it("makes the next region shed load, unless it has spare capacity", () => {
    expect(metric(lose("us-east", {}), "rejected")).toBeGreaterThan(100)
    expect(metric(lose("us-east", { room: 300 }), "rejected")).toBe(0)
  })

  it("is marked down and then up by both name servers, while the overloaded next region keeps passing its probes", () => {
    const lost = { faults: faults("power:us-east@120300ms+120s"), calmAt: 250_000_000, until: 250_000_000 }
    const result = runScript("region-lost", { ...lost, operations: [], size: { orders: 0, probe: 1000 } })
    expect(metric(result, "rejected")).toBeGreaterThan(100)
    expect(metric(result, "health status changes")).toBe(4)
  })

  it("leaves the region cold, so it can take its users back gradually but not all at once", () => {
    const lost = { faults: faults("power:us-east@120300ms+120s"), calmAt: 500_000_000, until: 500_000_000 }
    const rejected = (failback: string) => {
      const size = { orders: 0, room: 240, warm: 600_000 }
      return metric(runScript("region-lost", { ...lost, operations: [], design: { failback }, size }), "rejected")
    }
    expect(rejected("at-once")).toBeGreaterThan(0)
    expect(rejected("slow-start")).toBe(0)
  })

  it("splits the traffic by the regions' shares, and according to the routing policy", () => {
    const shares = ({ metrics }: RunResult) =>
      metrics.flatMap(({ name, value }) => (/^traffic/.test(name) ? [value] : []))
    const quiet = { operations: [], faults: [], calmAt: 130_000_000, until: 130_000_000 }
    const usual = shares(runScript("region-lost", { ...quiet, size: { orders: 0 } }))
    for (const [nth, share] of [40, 30, 20, 10].entries()) expect(Math.abs((usual[nth] ?? 0) - share)).toBeLessThan(1)
    const first = runScript("region-lost", {
      ...quiet,
      size: { orders: 0, room: 1000 },
      design: { policy: "in-order" },
    })
    expect(shares(first)).toEqual([100, 0, 0, 0])
  })
})

describe("a failed DNS lookup", () => {
  it("is retried at once, so all users are served as soon as the name servers return", () => {
    const gone = {
      faults: faults("isolate:nameserver1@0+100s,isolate:nameserver2@0+100s"),
      calmAt: 400_000_000,
      until: 500_000_000,
    }
    expect(violated(runScript("region-lost", { ...gone, operations: [], size: { orders: 0 } }))).toEqual([])
  })

  it("is cached as NXDOMAIN for the negative TTL when no region is known to be healthy", () => {
    const blind = [1, 2, 3, 4].map((nth) => `isolate:prober${nth}@0+70s`).join(",")
    const lost = (negative: number) =>
      violated(
        runScript("region-lost", {
          design: { empty: "nxdomain" },
          operations: [],
          size: { orders: 0, negative },
          faults: faults(blind),
          calmAt: 400_000_000,
          until: 500_000_000,
        }),
      )
    expect(lost(900_000)).toContain("users-reach-a-live-region")
    expect(lost(1000)).toEqual([])
  })
})

describe("the active region", () => {
  it("stops orders when it fails, for a time that depends on the election timeout", () => {
    const stopped = (election: number) => {
      const lost = { faults: faults("power:us-east@20300ms"), calmAt: 60_000_000, until: 60_000_000 }
      return metric(runScript("region-lost", { ...lost, size: { election, users: 0 } }), "order downtime")
    }
    const [quick, slow] = [stopped(500), stopped(8000)]
    expect(quick).toBeLessThan(5)
    expect(slow).toBeGreaterThan(8)
  })

  /** Partitions the active region from the others, while clients send it 20 orders per second. */
  const alone = (ack: string, seconds: number, { rpo = 500, from = 2000, apart = false } = {}) => {
    const cuts = ["us-east|us-west+eu-west+ap-southeast"]
    if (apart) cuts.push("us-west|eu-west+ap-southeast", "eu-west|ap-southeast")
    const result = runScript("region-lost", {
      design: { ack },
      size: { users: 0, rpo },
      operations: calls({ _tag: "buy" }, 50, 20 * (seconds + 3), from),
      faults: faults(cuts.map((groups) => `partition:${groups}@4s+${seconds}s`).join(",")),
      calmAt: (seconds + 6) * 1_000_000,
      until: (seconds + 30) * 1_000_000,
    })
    return metric(result, "orders lost")
  }

  it("loses the orders that it acknowledged asynchronously during a partition", () => {
    const [three, six] = [alone("async", 3), alone("async", 6)]
    expect(Math.abs(three - 3 * 20)).toBeLessThan(12)
    expect(Math.abs(six - 6 * 20)).toBeLessThan(12)
  })

  it("loses nothing if no other region can take over, and replicates its orders afterwards", () => {
    expect(alone("async", 3, { apart: true })).toBe(0)
  })

  it("loses at most the RPO with bounded lag, and nothing with a quorum", () => {
    // In the second run, only the partitioned region has the first order, and it learns of the new leader while the
    // client still waits.
    expect([alone("quorum", 3), alone("quorum", 3, { from: 4100 })]).toEqual([0, 0])
    const [half, whole] = [alone("bounded", 3), alone("bounded", 3, { rpo: 1000 })]
    expect(half).toBeGreaterThan(0)
    expect(half).toBeLessThanOrEqual(11)
    expect(whole).toBeGreaterThan(half)
    expect(whole).toBeLessThanOrEqual(21)
  })
})

describe("a clock that is 200 ms fast", () => {
  const lost = (skew: number, merge = "wall-clock") =>
    metric(
      runScript("last-write-wins", { design: { merge }, faults: faults(`skew:us-east=+${skew}ms@0`) }),
      "changes lost",
    )

  it("loses every change made elsewhere 150 ms later, but a clock that is 100 ms fast loses none", () => {
    expect(lost(200)).toBeGreaterThanOrEqual(9)
    expect(lost(100)).toBe(0)
  })

  it("loses no change with hybrid clocks, CRDTs or a home region", () => {
    expect([lost(200, "hybrid-clock"), lost(200, "crdt"), lost(200, "home")]).toEqual([0, 0, 0])
  })
})

describe("a duplicated change", () => {
  it("is applied once, even if the region restarts in between", () => {
    const like = { _tag: "change", what: "likes", nth: 0, slot: 0, undo: false }
    const starts = ["2s", "3300ms", "4600ms"].map((at) => `bounce:us-east@${at}`)
    const result = runScript("region-lost", {
      size: { users: 0, orders: 0, documents: 1 },
      operations: calls(like, 250, 24, 1000),
      faults: faults(`duplicate:c1->us-east=100%@0+9s,latency:c1->us-east=uniform/1s@0+9s,${starts.join(",")}`),
      calmAt: 12_000_000,
      until: 30_000_000,
    })
    expect(metric(result, "changes acknowledged")).toBe(24)
    expect(violated(result)).toEqual([])
  })
})

describe("a user who comes from another region", () => {
  it("gets an error if the region does not have their change yet", () => {
    const result = runScript("stale-profile", { design: { session: "token" } })
    expect(metric(result, "reads rejected")).toBeGreaterThan(0)
    expect(violated(result)).not.toContain("sessions-see-their-own-changes")
  })
})

describe("a lossy link", () => {
  it("causes flapping if the name server acts on every probe", () => {
    const changes = (health: string) => metric(runScript("flapping", { design: { health } }), "health status changes")
    expect(changes("each-probe")).toBeGreaterThan(5 * changes("quorum"))
  })
})

it("advises a timeout with which every city can order", () => {
  const scenario = defineScenario({
    system: geodns,
    name: "geodns/one-order-per-city",
    topology: scenarioNamed("by-hand").topology,
    parameters: { clients: 4, users: 0, orders: 1 },
    script: {
      calls: [1, 2, 3, 4].map((client) => ({ at: 1500, client, call: { _tag: "buy" } })),
      calmAt: 6000,
      until: 7000,
    },
  })
  const refusal = Result.getOrThrow(Result.flip(withParameters(scenario, { timeout: 100 })))
  const timeout = Number(/try timeout=(\d+)$/.exec(refusal)?.[1])
  const advised = Result.getOrThrow(withParameters(scenario, { timeout }))
  expect(run(advised, advised.script(1)).calls).toEqual({ started: 4, succeeded: 4 })
})
