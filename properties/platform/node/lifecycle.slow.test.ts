/** The slow counterpart of lifecycle.test.ts. */
import { writeFileSync } from "node:fs"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { inputOfBatch, runOfBatch, shrink } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { run } from "#simulator/run"
import { faultShape } from "#simulator/world"
import { runs } from "../../support/thorough/scale.ts"
import { sleep } from "../network/simulate.ts"
import { available, db, echo, polling, readyMillis, scenarioWith, sleeping } from "./lifecycle.fixtures.ts"

describe("a node is ready", () => {
  it("after 5 s if it polls without a pause", async () => {
    expect(await readyMillis(scenarioWith({ db, worker: polling(0) }))).toBeLessThan(5600)
  })
})

describe("generated runs", () => {
  it("call a server only when it listens, however long it takes to start", async () => {
    const property = fc.asyncProperty(fc.nat(8000), fc.nat(3000), fc.nat(40), async (least, jitter, nth) => {
      const scenario = scenarioWith({ app: sleeping(() => least + jitter * Math.random()) })
      const { calls } = await outsidePromises(() =>
        run(scenario, { ...inputOfBatch(scenario, { seed: 1 }, nth), faults: [] }),
      )
      expect(calls.succeeded).toBe(calls.started)
    })
    await fc.assert(property, { numRuns: runs(10), examples: [[5000, 0, 0]] })
  })

  it("have most faults after the start, many deploys, and disk faults only where there are files", async () => {
    const saves = () =>
      void process.on("SIGTERM", () => {
        writeFileSync("/tmp/state", "x")
        process.exit(0)
      })
    const scenario = scenarioWith({ app: sleeping(() => 5000), saves })
    const inputs = await outsidePromises(() =>
      Array.from({ length: 70 }, (_, nth) => inputOfBatch(scenario, { seed: 1 }, nth)),
    )
    const runsWith = (test: (fault: (typeof inputs)[0]["faults"][0]) => boolean) =>
      inputs.filter(({ faults }) => faults.some(test)).length
    expect(runsWith(({ at }) => at < 5_000_000)).toBeGreaterThan(3)
    expect(runsWith(({ at }) => at < 5_000_000)).toBeLessThan(20)
    expect(runsWith(({ kind }) => kind === "upgrade")).toBeGreaterThan(7)
    const disks = inputs.flatMap(({ faults }) => faults.filter(({ kind }) => faultShape(kind).family === "disk"))
    expect(new Set(disks.map(({ target }) => target))).toEqual(new Set(["saves"]))
  })

  it("do not shrink to a call that comes too early", async () => {
    let calls = 0
    const app = async () => {
      await sleep(3000)
      calls = 0
      const server = echo(() => void (++calls === 2 && server.close()))
    }
    const scenario = scenarioWith({ app }, available)
    const { input } = await outsidePromises(() =>
      shrink(scenario, runOfBatch(scenario, { seed: 1 }, 0).input, "available"),
    )
    expect(input.operations.map(({ at }) => at > 3_000_000)).toEqual([true, true, true])
  })
})
