// @module-tag slow
/** The watchdog does not count the time for which the command is suspended, as between Ctrl-Z and `fg`. */
import { expect, it, onTestFinished, vi } from "vitest"
import { WorkerProcess } from "../../../../src/cli/pool/worker-process.ts"

it("a worker times out after 60 s of silence, but not after the command was suspended for a day", async () => {
  const onLost = vi.fn()
  const worker = new WorkerProcess(
    { load: [], batch: { scenario: "table/storm", seed: 1, keepGoing: false } },
    { onMessage: () => {}, onLost },
  )
  onTestFinished(() => worker.kill())
  worker.send({ _tag: "sweep", from: 0, to: 1 })
  await vi.waitUntil(() => worker.currentRun !== undefined, { timeout: 60_000 })

  let now = performance.now()
  using _ = vi.spyOn(performance, "now").mockImplementation(() => now)
  const watchAfter = (seconds: number) => {
    now += seconds * 1000
    worker.checkTimeout(60_000)
  }
  watchAfter(86_400)
  for (let second = 1; second < 60; second++) watchAfter(1)
  expect(onLost).not.toHaveBeenCalled()
  watchAfter(2)
  expect(onLost).toHaveBeenCalledWith(worker, "it timed out after 60 s")
})
