/** `available` and calls that outlast the faults. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as fc from "fast-check"
import { expect, it, vi } from "vitest"
import { holds } from "#search/testing"
import { type AvailableOptions, available, client, defineSystem, serve } from "#simulator/kit"
import { run, scenarioOf, tokenOfRun } from "#simulator/run"
import { runs } from "../../../support/thorough/scale.ts"

const Files = RpcGroup.make(Rpc.make("download"))
const forever = Number.POSITIVE_INFINITY
type Options = AvailableOptions<RpcGroup.Rpcs<typeof Files>>

/** A download that meets a fault takes `millis` longer. New downloads work. Without `ticks`, a run with a call that hangs has no events left. */
const systemOf = (millis: number, options: Options, ticks = true) =>
  defineSystem({
    name: "files",
    description: "A client resumes a download.",
    nodes: {
      server: serve(Files, { download: () => Effect.void }),
      ticker: ticks ? Effect.forever(Effect.sleep("5 seconds")) : Effect.never,
    },
    calls: Files,
    client: {
      download: () =>
        Effect.catch(client(Files, "server").download(), () =>
          millis === forever ? Effect.never : Effect.sleep(millis),
        ),
    },
    invariants: { available: available("Downloads succeed.", Files, options) },
  })

/** One download starts during a crash, and the faults stop 1 s later. */
const withCrash = (system: ReturnType<typeof systemOf>, core = ["server", "ticker"]) => {
  const scenario = scenarioOf(system)
  const faults = [{ id: "f", kind: "crash", target: "server", at: 990_000, for: 50_000 }] as const
  return run(scenario, { ...scenario.script(1), faults, core })
}

it("is violated exactly if a call outlasts `returnsWithin`", () => {
  const limits = fc.constantFrom(undefined, 5000, 100_000, forever)
  const durations = fc.constantFrom(3000, 8000, 29_000, 32_000, 99_000, 102_000, forever)
  const property = fc.property(limits, durations, fc.boolean(), fc.boolean(), (limit, millis, recovers, ticks) => {
    const options = { recovers, ...(limit !== undefined && { returnsWithin: limit }) }
    expect(withCrash(systemOf(millis, options, ticks)).verdict).toBe(millis > (limit ?? 30_000) ? "violated" : "holds")
  })
  return fc.assert(property, { numRuns: runs(60), examples: [[undefined, forever, true, true]] })
})

it("names the call and the option, even if the call may fail", () => {
  const { invariants } = withCrash(systemOf(forever, { mayFail: () => true }))
  expect(invariants[0]?.violation?.because).toMatch(/^the download call of c\d does not return .* set returnsWithin/)
})

it("gives a call the time of `recovery` too", () => {
  const verdictOf = (millis: number) => withCrash(systemOf(millis, { recovery: "1 minute" })).verdict
  expect([89_000, 92_000].map(verdictOf)).toEqual(["holds", "violated"])
})

it("does not blame an exempt call, or one that may be waiting for a node that stays down", () => {
  expect(withCrash(systemOf(forever, { exempt: () => () => true })).verdict).toBe("holds")
  expect(withCrash(systemOf(forever, {}), ["ticker"]).verdict).toBe("holds")
})

it("makes every pass of `holds` count the calls that hang", async () => {
  const info = vi.spyOn(console, "info").mockImplementation(() => {})
  const system = systemOf(forever, { returnsWithin: forever })
  await holds(system, { seed: 1, numRuns: 10, unknown: "allow" })
  await holds(system, { token: tokenOfRun(withCrash(system)) as string })
  expect(info.mock.calls.flat()).toEqual([
    expect.stringMatching(/holds in 10 runs\. \d+ calls never returned\. At most/),
    "snowglobe: files/storm holds in 1 run. 1 call never returned. At most 2 calls ran at once. The longest outage lasted 50 ms.",
  ])
  info.mockRestore()
})
