/** The logic of a name server, without a network: health checks, routing policies and slow start. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Design } from "#simulator/kit"
import { parametersOf } from "../../../src/systems/geodns/algorithm/config.ts"
import { everyRegion, namesOf, populations } from "../../../src/systems/geodns/algorithm/geography.ts"
import type { HealthChecker } from "../../../src/systems/geodns/algorithm/health-check.ts"
import { timedOut } from "../../../src/systems/geodns/algorithm/messages.ts"
import { byDistance, byLatency, byWeight, SlowStart } from "../../../src/systems/geodns/algorithm/name-server.ts"
import { usersOf } from "../../../src/systems/geodns/client.ts"
import { classes } from "../../../src/systems/geodns/nodes.ts"

const parameters = parametersOf({ probe: 100, failures: 3, regions: 3 })
const cities = ["new-york", "los-angeles", "london"]
const healthOf = (design: Design = {}) => new (classes.HealthChecker(design))(parameters)

/** Applies rounds of probes at 100 ms intervals. Each round lists whether each prober got a response. Returns the status after each round. */
const probeRounds = (health: HealthChecker, rounds: readonly (readonly boolean[])[], from = 0): readonly boolean[] =>
  rounds.map((round, nth) => {
    for (const [prober, responded] of round.entries()) {
      health.onReport(cities[prober] as string, { "us-east": responded ? 5000 : timedOut }, (from + nth) * 100)
    }
    return health.isHealthy("us-east")
  })

const [yes, no] = [
  [true, true, true],
  [false, false, false],
]

describe("a name server", () => {
  it("marks a region down after 3 consecutive failures at 2 of 3 probers, and no sooner", () => {
    expect(probeRounds(healthOf(), [no, no, no])).toEqual([true, true, false])
    expect(probeRounds(healthOf(), [no, no, yes, no, no])).not.toContain(false)
    const [alone, two] = [
      [false, true, true],
      [false, false, true],
    ]
    expect(probeRounds(healthOf(), [alone, alone, alone, alone])).not.toContain(false)
    expect(probeRounds(healthOf(), [two, two, two])).toEqual([true, true, false])
    expect(probeRounds(healthOf({ health: "one-prober" }), [alone, alone, alone])).toEqual([true, true, false])
  })

  it("holds a health status for at least the detection time", async () => {
    const health = healthOf()
    expect(probeRounds(health, [no, no, no, yes, yes, yes, yes])).toEqual([true, true, false, false, false, true, true])
    const changes = (design: Design, rounds: readonly (readonly boolean[])[]) => {
      const states = [true, ...probeRounds(healthOf(design), rounds)]
      return states.flatMap((up, nth) => (nth > 0 && up !== states[nth - 1] ? [nth] : []))
    }
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.boolean(), fc.boolean(), fc.boolean()), { maxLength: 60 }), (rounds) => {
        const at = changes({}, rounds)
        for (const [nth, change] of at.slice(1).entries())
          expect(change - (at[nth] as number)).toBeGreaterThanOrEqual(3)
      }),
    )
    expect(changes({ health: "each-probe" }, [no, yes, no, yes])).toEqual([1, 2, 3, 4])
  })

  it("marks a region up after 3 consecutive successes, and no sooner", () => {
    const health = healthOf()
    expect(probeRounds(health, [no, no, no, no, no, no]).at(-1)).toBe(false)
    expect(probeRounds(health, [yes, yes, no, yes, yes, yes, yes], 6)).toEqual([
      false,
      false,
      false,
      false,
      false,
      true,
      true,
    ])
  })

  it("treats a region without probe results as up, or as down with empty=nxdomain", () => {
    expect(healthOf().isHealthy("us-east")).toBe(true)
    expect(healthOf({ empty: "nxdomain" }).isHealthy("us-east")).toBe(false)
    const unchecked = healthOf({ health: "none" })
    probeRounds(unchecked, [no, no, no, no])
    expect(unchecked.isHealthy("us-east")).toBe(true)
  })
})

describe("a routing policy", () => {
  const regions = everyRegion

  it("routes a city to the nearest region, or to the one with the lowest latency", () => {
    const first = (city: string) => byDistance(`${city}/1`, regions)[0]
    expect(["new-york", "los-angeles", "london", "tokyo"].map(first)).toEqual(regions.map(({ name }) => name))
    const roundTrips = { "us-east": 95_000, "us-west": 70_000, "eu-west": 30_000, "ap-southeast": 90_000 }
    expect(byLatency("new-york/1", regions, roundTrips)).toEqual(["eu-west", "us-west", "ap-southeast", "us-east"])
  })

  it("routes by weight, and redistributes a failed region's share proportionally", () => {
    const many = 20_000
    const counts = new Map<string, number>()
    const without = new Map<string, number>()
    const rankedSets = new Set<string>()
    for (let nth = 0; nth < many; nth++) {
      const ranked = byWeight(`london/${nth}`, regions)
      rankedSets.add(ranked.toSorted().join())
      const [first, second] = ranked as [string, string]
      const instead = first === "us-east" ? second : first
      counts.set(first, (counts.get(first) ?? 0) + 100 / many)
      without.set(instead, (without.get(instead) ?? 0) + 100 / many)
    }
    expect([...rankedSets]).toEqual([namesOf(regions).toSorted().join()])
    for (const { name, share } of regions) {
      expect(Math.abs((counts.get(name) ?? 0) - share), name).toBeLessThan(1)
      if (name !== "us-east") expect(Math.abs((without.get(name) ?? 0) - (share * 100) / 60), name).toBeLessThan(1)
    }
  })
})

describe("a recovered region", () => {
  it("gets the share of a burst of queries that matches the elapsed share of its warm-up, whatever came before", async () => {
    const burst = fc.record({ pause: fc.nat({ max: 200 }), queries: fc.nat({ max: 100 }) })
    await fc.assert(
      fc.property(fc.array(burst, { maxLength: 20 }), (bursts) => {
        const slowStart = new SlowStart(1000)
        slowStart.begin("us-east", 0)
        let now = 0
        for (const { pause, queries } of bursts) {
          now += pause
          const chosen = Array.from({ length: queries }, () => slowStart.choose(["us-east", "us-west"], "us-east", now))
          const admitted = chosen.filter((region) => region === "us-east").length
          expect(Math.abs(admitted - queries * Math.min(1, now / 1000))).toBeLessThan(1.001)
        }
      }),
    )
    const slowStart = new SlowStart(1000)
    slowStart.begin("us-east", 0)
    expect([slowStart.isCold("us-east", 999), slowStart.isCold("us-east", 1000)]).toEqual([true, false])
  })
})

describe("slow start", () => {
  it("gives a cold region only its own users, or all users if no other region is warm", () => {
    const slowStart = new SlowStart(1000)
    slowStart.begin("us-west", 0)
    const choose = (home: string, healthy = ["us-west", "eu-west"]) => slowStart.choose(healthy, home, 500)
    expect([choose("us-west"), choose("us-west"), choose("us-west")]).toEqual(["eu-west", "us-west", "eu-west"])
    expect([choose("us-east"), choose("us-east")]).toEqual(["eu-west", "eu-west"])
    expect(choose("us-east", ["us-west"])).toBe("us-west")
    expect(slowStart.choose(["us-west", "eu-west"], "us-east", 1000)).toBe("us-west")
  })
})

describe("the users", () => {
  it("are distributed over the cities in proportion to the traffic, for any number of users", async () => {
    expect(populations(parametersOf({}))).toEqual([4, 3, 2, 1])
    expect(populations(parametersOf({ users: 100 }))).toEqual([40, 30, 20, 10])
    await fc.assert(
      fc.property(fc.nat({ max: 400 }), fc.constantFrom(3, 4), (users, regions) => {
        const given = parametersOf({ users, regions })
        const all = Array.from({ length: regions }, (_, city) => usersOf(city, given)).flat()
        expect(new Set(all.map(({ subnet }) => subnet)).size).toBe(users)
        expect(all.filter(({ resolver }) => resolver >= regions)).toEqual([])
      }),
    )
  })
})
