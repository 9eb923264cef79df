// @module-tag slow
/** The growing site: each missing scaling technique causes a failure on a particular day. */
import { describe, expect, it } from "vitest"
import { faults, playing, violated, withoutStacks } from "../play.ts"

const { play } = playing("site")
withoutStacks()

const scaled = {
  ...{ index: "yes", servers: "yes", rolling: "yes", cdn: "yes", queue: "yes" },
  ...{ cache: "yes", pooler: "yes", shards: "yes", regions: "yes" },
}
const day = 24_000_000
/** Runs a single day on the fully scaled site, with the given overrides. */
const runDay = (nth: number, design: Readonly<Record<string, string>>, faultText = "") =>
  play("growing-up", {
    size: { day: nth },
    design: { ...scaled, ...design },
    faults: faultText === "" ? [] : faults(faultText),
    calmAt: day + 2_000_000,
    until: day + 3_000_000,
  })

describe("the fully scaled site", () => {
  it("survives all 12 days without read replicas", { tags: "thorough" }, () => {
    expect(violated(play("growing-up", { design: scaled }))).toEqual([])
  })
})

describe("the scripted run of site/storm", () => {
  it("lasts a whole day, so that it includes the evening peak", () => {
    const result = play("storm", { size: { day: 10 }, design: { shards: "no" } })
    expect(result).toMatchObject({ outcome: "done", virtualMicros: day })
    expect(violated(result)).toContain("disks-keep-up-with-orders")
  })
})

describe("a site that lacks one scaling technique", () => {
  it.each([
    [3, "index", "searches-are-fast"],
    [4, "servers", "pages-render-in-time"],
    [5, "rolling", "deploys-cause-no-downtime"],
    [6, "cdn", "network-is-not-saturated"],
    [7, "queue", "orders-do-not-wait-for-email"],
    [8, "cache", "queries-are-fast"],
    [9, "pooler", "databases-accept-connections"],
    [10, "shards", "disks-keep-up-with-orders"],
  ])("fails on day %i without %s", { tags: "thorough" }, (nth, technique, invariant) => {
    // The techniques for later days are absent too.
    const later = Object.fromEntries(
      Object.keys(scaled)
        .slice(Object.keys(scaled).indexOf(technique))
        .map((each) => [each, "no"]),
    )
    expect(violated(runDay(nth, later))).toEqual([invariant])
    expect(violated(runDay(nth, { ...later, [technique]: "yes" }))).toEqual([])
  })

  it("fails in a power outage, unless there is a second region", () => {
    expect(violated(runDay(11, { regions: "no" }, "power:east@18s+6s"))).toEqual(["site-survives-a-region-outage"])
    expect(violated(runDay(11, {}, "power:east@18s+6s"))).toEqual([])
  })

  it("violates no invariant because of an injected CPU slowdown", () => {
    expect(violated(runDay(8, {}, "slow-cpu:east=20x@12s+6s"))).toEqual([])
  })
})
