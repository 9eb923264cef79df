// @module-tag slow
/** The stories of many regions say what happens in them, and their figures follow from what they set: change the cause, and they change. */
import { describe, expect, it } from "vitest"
import { type Input, parseFaults, type RunResult, run, type Scenario } from "#run"
import { scenarios } from "#scenarios"

const named = (name: string): Scenario => {
  const found = scenarios.find((scenario) => scenario.name === `geodns/${name}`)
  if (found === undefined) throw new Error(`No scenario ${name}.`)
  return found
}

const play = (name: string, more: Partial<Input> = {}, seed = 1): RunResult =>
  run(named(name), { ...named(name).story(seed), ...more }, { keep: "nothing", digest: false })

const figure = (result: RunResult, name: string): number => {
  const found = result.figures.find((each) => each.name === name)
  if (found === undefined) throw new Error(`No figure ${name}: ${result.figures.map((each) => each.name).join(", ")}.`)
  return found.value
}

const broken = ({ invariants }: RunResult): readonly string[] =>
  invariants.filter(({ verdict }) => verdict === "violated").map(({ name }) => name)

const faults = (text: string): Input["faults"] => {
  const parsed = parseFaults(text)
  if (parsed._tag === "Failure") throw new Error(parsed.failure)
  return parsed.success
}

/** Evenly spaced calls of one client; times in milliseconds. */
const calls = (call: Input["operations"][number]["call"], millis: number, times: number, from: number, client = "c1") =>
  Array.from({ length: times }, (_, nth) => ({
    id: `${client}.${nth}`,
    client,
    at: (from + nth * millis) * 1000,
    call,
  }))

const stories = scenarios.filter(({ name, expects }) => name.startsWith("geodns/") && expects === "violated")

describe.each(stories.map((scenario) => [scenario.name.slice(7), scenario] as const))("%s", (name, scenario) => {
  it("breaks what it is about, and nothing under the sound design", () => {
    for (const seed of [1, 2]) {
      for (const each of scenario.about) expect(broken(play(name, {}, seed)), `seed ${seed}`).toContain(each)
    }
    const designs = Object.values(scenario.parts).flatMap(({ design, system }) =>
      Object.keys(design).map((choice) => [choice, system.designs[choice]?.default] as const),
    )
    expect(designs.length).toBeGreaterThan(0)
    expect(broken(play(name, { design: Object.fromEntries(designs) as Input["design"] }))).toEqual([])
  })
})

describe("a region that is lost", () => {
  /** Lost just after it was probed, when every user has come; times in seconds. */
  const lose = (region: string, size: Input["size"], ttl = 60, design: Input["design"] = {}) => {
    const at = 2 * ttl
    const lasts = ttl + 60
    return play("region-lost", {
      operations: [],
      design,
      size: { orders: 0, ttl: ttl * 1000, ...size },
      faults: faults(`power:${region}@${at * 1000 + 300}ms+${lasts}s`),
      calmAt: (at + lasts + 1) * 1_000_000,
      until: (at + lasts + 1) * 1_000_000,
    })
  }

  it("leaves its users alone until it is detected and their caches have run out: 60 s of 90 at a TTL of 60, 180 of 330 at 300", () => {
    for (const [ttl, mean, longest] of [
      [30, 45, 60],
      [60, 60, 90],
      [300, 180, 330],
    ] as const) {
      const result = lose("us-east", {}, ttl)
      expect(Math.abs(figure(result, "us-east known to be down after") - 30)).toBeLessThan(2)
      expect(Math.abs(figure(result, "outage, mean") - mean), `mean at ${ttl} s`).toBeLessThan(0.07 * mean)
      expect(Math.abs(figure(result, "outage, longest") - longest), `longest at ${ttl} s`).toBeLessThan(0.07 * longest)
      expect(figure(result, "of them served again")).toBe(16)
    }
  })

  it("is left after three announcements that do not come, where all regions share one address", () => {
    const result = lose("us-east", { pace: 2000 }, 60, { address: "anycast" })
    expect(figure(result, "outage, longest")).toBeLessThan(3 + 2 + 1)
    expect(figure(result, "of them served again")).toBe(16)
  })

  it("is forgotten no later by those who share an answer with others", () => {
    const longest = figure(lose("us-east", {}, 60, { locate: "resolver" }), "outage, longest")
    expect(longest).toBeGreaterThan(30)
    expect(longest).toBeLessThan(95)
  })

  it("is known to be down after as many probes as are asked for", () => {
    const detected = (size: Input["size"]) => figure(lose("us-east", size), "us-east known to be down after")
    expect(Math.abs(detected({ failures: 2 }) - 20)).toBeLessThan(2)
    expect(Math.abs(detected({ probe: 5000 }) - 15)).toBeLessThan(2)
  })

  it("leaves 2.33 times its load to the next, if that had 30 % and gets 40 more", () => {
    const load = (region: string) => figure(lose(region, {}), "load of the busiest survivor")
    expect(load("us-east")).toBeCloseTo(70 / 30, 1)
    expect(load("us-west")).toBeCloseTo(70 / 40, 1)
  })

  it("has its users turned away by the next, unless that has room for them", () => {
    expect(figure(lose("us-east", {}), "turned away")).toBeGreaterThan(100)
    expect(figure(lose("us-east", { room: 300 }), "turned away")).toBe(0)
  })

  it("is given up by both name servers and trusted again, and the next never, which has time for a probe however full it is", () => {
    const lost = { faults: faults("power:us-east@120300ms+120s"), calmAt: 250_000_000, until: 250_000_000 }
    const result = play("region-lost", { ...lost, operations: [], size: { orders: 0, probe: 1000 } })
    expect(figure(result, "turned away")).toBeGreaterThan(100)
    expect(figure(result, "regions taken for healthy or down")).toBe(4)
  })

  it("is cold when it returns, and has room for users who come back bit by bit, not for all at once", () => {
    const lost = { faults: faults("power:us-east@120300ms+120s"), calmAt: 500_000_000, until: 500_000_000 }
    const turnedAway = (failback: string) => {
      const size = { orders: 0, room: 240, warm: 600_000 }
      return figure(play("region-lost", { ...lost, operations: [], design: { failback }, size }), "turned away")
    }
    expect(turnedAway("at-once")).toBeGreaterThan(0)
    expect(turnedAway("slow-start")).toBe(0)
  })

  it("shares the traffic as the articles do, and as the policy says", () => {
    const shares = ({ figures }: RunResult) =>
      figures.flatMap(({ name, value }) => (/^traffic/.test(name) ? [value] : []))
    const quiet = { operations: [], faults: [], calmAt: 130_000_000, until: 130_000_000 }
    const usual = shares(play("region-lost", { ...quiet, size: { orders: 0 } }))
    for (const [nth, share] of [40, 30, 20, 10].entries()) expect(Math.abs((usual[nth] ?? 0) - share)).toBeLessThan(1)
    const first = play("region-lost", { ...quiet, size: { orders: 0, room: 1000 }, design: { policy: "in-order" } })
    expect(shares(first)).toEqual([100, 0, 0, 0])
  })
})

describe("a name that cannot be asked for", () => {
  it("is asked for again at once: everybody is served as soon as the name servers are back", () => {
    const gone = {
      faults: faults("isolate:nameserver1@0+100s,isolate:nameserver2@0+100s"),
      calmAt: 400_000_000,
      until: 500_000_000,
    }
    expect(broken(play("region-lost", { ...gone, operations: [], size: { orders: 0 } }))).toEqual([])
  })

  it("is taken for one that does not exist for as long as that is said to be good, where nobody knows of a healthy region", () => {
    const blind = [1, 2, 3, 4].map((nth) => `isolate:prober${nth}@0+70s`).join(",")
    const lost = (negative: number) =>
      broken(
        play("region-lost", {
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
  it("takes the orders with it until another has taken its place, which depends on how long silence is borne", () => {
    const stopped = (election: number) => {
      const lost = { faults: faults("power:us-east@20300ms"), calmAt: 60_000_000, until: 60_000_000 }
      return figure(play("region-lost", { ...lost, size: { election, users: 0 } }), "no orders taken for")
    }
    const [quick, slow] = [stopped(500), stopped(8000)]
    expect(quick).toBeLessThan(5)
    expect(slow).toBeGreaterThan(8)
  })

  /** Out of touch with the others, and within reach of those who order twenty times a second. */
  const alone = (ack: string, seconds: number, { rpo = 500, from = 2000, apart = false } = {}) => {
    const cuts = ["us-east|us-west+eu-west+ap-southeast"]
    if (apart) cuts.push("us-west|eu-west+ap-southeast", "eu-west|ap-southeast")
    const result = play("region-lost", {
      design: { ack },
      size: { users: 0, rpo },
      operations: calls({ _tag: "buy" }, 50, 20 * (seconds + 3), from),
      faults: faults(cuts.map((groups) => `partition:${groups}@4s+${seconds}s`).join(",")),
      calmAt: (seconds + 6) * 1_000_000,
      until: (seconds + 30) * 1_000_000,
    })
    return figure(result, "of them lost")
  }

  it("loses what it has acknowledged alone, for as long as that lasts", () => {
    const [three, six] = [alone("async", 3), alone("async", 6)]
    expect(Math.abs(three - 3 * 20)).toBeLessThan(12)
    expect(Math.abs(six - 6 * 20)).toBeLessThan(12)
  })

  it("loses nothing where no other can take its place, and brings it to the others afterwards", () => {
    expect(alone("async", 3, { apart: true })).toBe(0)
  })

  it("loses no more than was said, or nothing", () => {
    // The second has its first order alone, and learns that another region leads while somebody waits for the answer.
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
    figure(
      play("last-write-wins", { design: { merge }, faults: faults(`skew:us-east=+${skew}ms@0`) }),
      "of them lost unseen",
    )

  it("loses every change that is made elsewhere 150 ms later, and one that is 100 ms fast none", () => {
    expect(lost(200)).toBeGreaterThanOrEqual(9)
    expect(lost(100)).toBe(0)
  })

  it("loses none where clocks are never behind what they have seen, or changes are merged", () => {
    expect([lost(200, "hybrid-clock"), lost(200, "crdt"), lost(200, "home")]).toEqual([0, 0, 0])
  })
})

describe("a change that arrives twice", () => {
  it("is made once, though the region has started again in between", () => {
    const like = { _tag: "change", what: "likes", nth: 0, slot: 0, undo: false }
    const starts = ["2s", "3300ms", "4600ms"].map((at) => `bounce:us-east@${at}`)
    const result = play("region-lost", {
      size: { users: 0, orders: 0, documents: 1 },
      operations: calls(like, 250, 24, 1000),
      faults: faults(`duplicate:c1->us-east=100%@0+9s,latency:c1->us-east=uniform/1s@0+9s,${starts.join(",")}`),
      calmAt: 12_000_000,
      until: 30_000_000,
    })
    expect(figure(result, "changes acknowledged")).toBe(24)
    expect(broken(result)).toEqual([])
  })
})

describe("a user who comes from another region", () => {
  it("is told that their change is not there yet", () => {
    const result = play("stale-profile", { design: { session: "token" } })
    expect(figure(result, "told that a region is behind")).toBeGreaterThan(0)
    expect(broken(result)).not.toContain("sessions-see-their-own-changes")
  })
})

describe("a bad line", () => {
  it("changes the mind of whoever believes each probe, again and again", () => {
    const changes = (health: string) =>
      figure(play("flapping", { design: { health } }), "regions taken for healthy or down")
    expect(changes("each-probe")).toBeGreaterThan(5 * changes("quorum"))
  })
})
