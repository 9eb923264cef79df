// @module-tag slow
/** The watchdog counts the time in which a job could have been heard: not that between Ctrl-Z and `fg`. */
import { expect, it, onTestFinished, vi } from "vitest"
import { Job } from "../../../src/cli/pool/worker-process.ts"

it("a job is given up after a minute of silence, and not after a day in which the command was suspended", async () => {
  const lost = vi.fn()
  const job = new Job(
    { load: [], batch: { scenario: "table/storm", seed: 1, keepGoing: false } },
    { hear: () => {}, lost },
  )
  onTestFinished(() => job.kill())
  job.ask({ _tag: "sweep", from: 0, to: 1 })
  await vi.waitUntil(() => job.at !== undefined, { timeout: 60_000 })

  let now = performance.now()
  using _ = vi.spyOn(performance, "now").mockImplementation(() => now)
  const watchAfter = (seconds: number) => {
    now += seconds * 1000
    job.watch(60_000)
  }
  watchAfter(86_400)
  for (let second = 1; second < 60; second++) watchAfter(1)
  expect(lost).not.toHaveBeenCalled()
  watchAfter(2)
  expect(lost).toHaveBeenCalledWith(job, "it timed out after 60 s")
})
