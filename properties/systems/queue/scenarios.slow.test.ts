/** The queue scenarios: each shows what it claims, and its metrics respond to its parameters. */

import { describe, expect, it } from "vitest"
import { type Input, type RunResult, run } from "#simulator/run"
import { queue } from "#systems/queue"
import { runValid } from "../../support/run-valid.ts"
import { faults, figure, playing, withoutStacks } from "../play.ts"

const { named } = playing("queue")
withoutStacks()

const runScript = (name: string, more: Partial<Input> = {}, seed = 1): RunResult =>
  runValid(named(name), { ...named(name).script(seed), ...more }, { keep: "nothing", digest: false })

/** Evenly spaced calls of one client; times in milliseconds. */
const calls = (call: Input["operations"][number]["call"], millis: number, times: number, from = 500, client = "c1") =>
  Array.from({ length: times }, (_, nth) => ({
    id: `${client}.${nth}`,
    client,
    at: (from + nth * millis) * 1000,
    call,
  }))

const publish = { _tag: "publish", poison: false, delay: 0 }

describe("the uploads", () => {
  it("are buffered: 850 are queued after 1 minute, and the last is done after 6.5 minutes", () => {
    const result = runScript("uploads")
    expect(result.verdict).toBe("holds")
    expect(Math.abs(figure(result, "max depth") - 850)).toBeLessThan(20)
    expect(Math.abs(figure(result, "drained after") / 1000 - 400)).toBeLessThan(5)
    // Processing takes twice as long as a lease, so workers renew their leases.
    expect(figure(result, "tries")).toBe(1000)
  })

  /** Runs with 10 % of the scenario's work per message and 10 % of its workers. */
  const scaledDown = (workers: number, operations: Input["operations"], work = 400) => {
    const size = { workers, work }
    const core = queue.nodes(size).map(({ id }) => id)
    return runScript("uploads", { operations, size, core, calmAt: 16_000_000, until: 300_000_000 })
  }

  it("need 67 workers to keep up, or a tenth as many for a tenth of the work", () => {
    const [six, seven] = [6, 7].map((workers) => figure(scaledDown(workers, calls(publish, 60, 250)), "max depth"))
    expect(six).toBeGreaterThan(25)
    expect(seven).toBeLessThan(14)
  })

  it("drain 6× faster with 6× the workers, if the workers are the bottleneck", () => {
    const [two, twelve] = [2, 12].map(
      (workers) => figure(scaledDown(workers, calls(publish, 5, 120), 1000), "drained after") / 1000,
    ) as [number, number]
    expect(Math.abs(two - 120 / 2)).toBeLessThan(3)
    expect(Math.abs(twelve - 120 / 12)).toBeLessThan(1)
  })
})

describe("an upload", () => {
  it("takes 200 ms on a fast link, and 2 s on a typical one", () => {
    const publishLatency = (size: Input["size"] = {}) => figure(runScript("slow-upload", { size }), "publish p50")
    expect(Math.abs(publishLatency({ uplink: 200 }) - 205)).toBeLessThan(10)
    expect(Math.abs(publishLatency() - 2005)).toBeLessThan(10)
    expect(Math.abs(publishLatency({ picture: 1000 }) - 405)).toBeLessThan(10)
    expect(figure(runScript("slow-upload"), "end-to-end latency p50")).toBeGreaterThan(5000)
  })
})

describe("when the consumers are down", () => {
  const outage = (millis: number) =>
    runScript("poison-message", {
      design: {},
      operations: calls(publish, 20, 200),
      faults: faults(`crash:w1@500+${millis},crash:w2@500+${millis}`),
      size: { depth: 1000, work: 5 },
      calmAt: 6_000_000,
      until: 20_000_000,
    })

  it("the queue grows with the length of the outage, and nothing is lost", () => {
    const [short, long] = [outage(1000), outage(3000)]
    expect(figure(short, "max depth")).toBeGreaterThan(40)
    expect(figure(long, "max depth")).toBeGreaterThan(2 * figure(short, "max depth"))
    for (const result of [short, long]) expect(figure(result, "answered")).toBe(200)
  })
})

describe("the poison message", () => {
  it("is attempted the configured number of times, and no more", () => {
    for (const tries of [2, 5]) {
      const result = runScript("poison-message", { design: { retry: "dead-letter" }, size: { tries } })
      expect(figure(result, "failures")).toBe(tries)
      expect(figure(result, "dead letters")).toBe(1)
    }
    expect(figure(runScript("poison-message"), "failures")).toBeGreaterThan(50)
  })
})

describe("a message", () => {
  /** The times of a message's attempts, in milliseconds after publication. It is published once all nodes are up. */
  const attemptTimes = (message: object, backoff = "jittered") => {
    const scenario = named("poison-message")
    const since = 1500
    const operations = calls({ ...publish, ...message }, 1, 1, since)
    const design = { retry: "dead-letter", backoff }
    const { trace } = run(scenario, { ...scenario.script(1), operations, design, size: { tries: 6, work: 0 } })
    return [...trace].flatMap(({ at, value }) =>
      (value as { readonly _tag?: string } | undefined)?._tag === "AttemptStarted" ? [at / 1000 - since] : [],
    )
  }
  const pauses = (backoff: string) => {
    const tries = attemptTimes({ poison: true }, backoff)
    return tries.slice(1).map((at, nth) => at - (tries[nth] ?? 0))
  }

  it("with a delay is delivered once, when it is due", () => {
    for (const delay of [0, 300, 900]) {
      const [at = 0, ...more] = attemptTimes({ delay })
      expect(more).toEqual([])
      expect(at).toBeGreaterThan(delay)
      expect(at).toBeLessThan(delay + 45)
    }
  })

  it("that fails is retried with jittered exponential backoff, or with a fixed delay", () => {
    const [doubled, fixed] = [pauses("jittered"), pauses("fixed")]
    expect(doubled).toHaveLength(5)
    // Allow for the broker's 20 ms polling interval and for network latency.
    for (const [nth, pause] of doubled.entries()) {
      expect(pause).toBeGreaterThan(25 * 2 ** nth)
      expect(pause).toBeLessThan(50 * 2 ** nth + 45)
    }
    for (const pause of fixed) expect(Math.abs(pause - 72)).toBeLessThan(23)
  })
})

describe("the four services", () => {
  it("each get 25 % of the orders from a shared queue, and all of them from their own queues", () => {
    const [one, each] = ["one-queue", "queue-per-group"].map((fanout) =>
      figure(runScript("competing-consumers", { design: { fanout } }), "tries"),
    )
    expect(one).toBe(80)
    expect(each).toBe(4 * 80)
  })
})
