/** The watchdog: which time it counts, and which input it reports. */
import { tmpdir } from "node:os"
import { join } from "node:path"
import { range } from "effect/Array"
import * as Effect from "effect/Effect"
import { expect, it, onTestFinished, vi } from "vitest"
import { BatchAggregator, inputOfBatch } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { type Input, scenarioOf } from "#simulator/run"
import { StartWorker, shakeInPool } from "../../../src/cli/pool/pool.ts"
import { WorkerProcess } from "../../../src/cli/pool/worker-process.ts"
import { slowStart } from "../../support/fixtures/slow-start.ts"
import { restarting, stuckAfterRestart } from "../../support/fixtures/stuck-after-restart.ts"

/** Gives a pool workers that time out as soon as they execute a matching input, and never earlier. */
const killingAt = <A, E>(hangs: (input: Input) => boolean, pool: Effect.Effect<A, E>) => {
  class Killed extends WorkerProcess {
    readonly #timer = setInterval(() => {
      const input = this.latestInput()
      if (input !== undefined && hangs(input)) this.lose({ cause: "code", why: "it hangs" })
    }, 50)

    override kill(): void {
      clearInterval(this.#timer)
      super.kill()
    }
  }
  return Effect.provideService(pool, StartWorker, (...args) => new Killed(...args))
}

it("a worker that stays stopped is lost to an outside cause", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] })
  onTestFinished(() => void vi.useRealTimers())
  const onLost = vi.fn()
  const worker = new WorkerProcess({ load: [] }, { watchdogMillis: 60_000 }, { onMessage: () => {}, onLost })
  onTestFinished(() => worker.kill())
  // This test never yields, so it receives no response to a ping.
  vi.advanceTimersByTime(599_000)
  expect(onLost).not.toHaveBeenCalled()
  vi.advanceTimersByTime(2000)
  expect(onLost).toHaveBeenCalledExactlyOnceWith(worker, { cause: "outside", why: "its process was stopped for 600 s" })
})

it.each([
  ["a", tmpdir()],
  ["no", join(import.meta.dirname, "missing")],
])(
  "with %s temporary folder, a killed run of plain Node programs is reported with its input, whose calls wait for the nodes",
  async (_, folder) => {
    vi.stubEnv("TMPDIR", folder)
    onTestFinished(() => void vi.unstubAllEnvs())
    const scenario = scenarioOf(slowStart)
    const batch = { scenario: scenario.name, seed: 1, keepGoing: false }
    const load = [join(import.meta.dirname, "../../support/fixtures/slow-start.ts")]
    const options = {
      batch,
      load,
      sum: new BatchAggregator(batch, 0, 1),
      jobs: 1,
      watchdogMillis: Number.POSITIVE_INFINITY,
      onProgress: () => {},
    }
    const { result } = await Effect.runPromise(
      killingAt(({ operations }) => operations.length > 0, shakeInPool(scenario, options)),
    )
    const input = await outsidePromises(() => inputOfBatch(scenario, batch, 0))
    expect(input.operations[0]?.at).toBeGreaterThan(3_000_000)
    expect(result.defect).toMatchObject({ hung: true, input })
  },
)

it("a killed run of Effect programs is reported with the faults that its strategy had chosen", async () => {
  const scenario = scenarioOf(stuckAfterRestart)
  const batch = { scenario: scenario.name, seed: 1, keepGoing: false }
  const load = [join(import.meta.dirname, "../../support/fixtures/stuck-after-restart.ts")]
  const restartsIn = ({ faults = [] }: Partial<Input> = {}) => faults.filter(({ kind }) => /crash|bounce/.test(kind))
  // A twin that does not hang shows in which run the strategy chooses a restart while the run proceeds.
  const twin = scenarioOf(restarting(() => {}))
  const restarts = (nth: number, mayRun: boolean) => restartsIn(inputOfBatch(twin, batch, nth, mayRun)).length > 0
  const nth = range(0, 99).findIndex((each) => !restarts(each, false) && restarts(each, true))
  expect(nth).toBeGreaterThan(0)
  const options = {
    batch,
    load,
    sum: new BatchAggregator(batch, nth, nth + 1),
    jobs: 1,
    watchdogMillis: Number.POSITIVE_INFINITY,
    onProgress: () => {},
  }
  const { result } = await Effect.runPromise(
    killingAt((input) => restartsIn(input).length > 0, shakeInPool(scenario, options)),
  )
  expect(result.defect?.hung).toBe(true)
  expect(restartsIn(result.defect?.input)).not.toEqual([])
})
