/** The slow counterpart of start-up.test.ts: no generated or saved call begins before the nodes are ready. */
import { mkdtempSync, rmSync } from "node:fs"
import { connect } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Result from "effect/Result"
import { describe, expect, it, onTestFinished } from "vitest"
import { exhaustiveKinds, inputOfBatch, saveToCorpus, shake, shrink, sizeOfBatch, targetedRun } from "#search"
import { holds } from "#search/testing"
import { outsidePromises } from "#simulator/kernel"
import { type Input, run, tokenOfRun } from "#simulator/run"
import { scheduleOf } from "../../../src/search/schedule.ts"
import { sleep } from "../network/simulate.ts"
import { available, db, echo, hasData, query, type Spec, scenarioWith, setsUp, sleeping } from "./lifecycle.fixtures.ts"

const range = (length: number) => Array.from({ length }, (_, nth) => nth)

/** The service before a fix has added a step to its start. */
const atOnce = scenarioWith({ app: db }, available)

// The longer start outlasts the usual fault phase.
describe.each([50, 15_000])("a service that listens after %i ms", (millis) => {
  const scenario = scenarioWith({ app: sleeping(() => millis) }, available)

  const expectNoEarlyCall = (source: string, inputs: readonly Input[]) => {
    const times = inputs.flatMap(({ operations }) => operations.map(({ at }) => at / 1000))
    expect(times.length, `the calls of ${source}`).toBeGreaterThan(0)
    expect(Math.min(...times), `the first call of ${source}`).toBeGreaterThan(millis)
  }

  it("gets no earlier call from any strategy, from a saved input or from an exhaustive search", () =>
    outsidePromises(() => {
      // Only 1 in 5 runs lets a strategy begin before the nodes are ready.
      for (const strategy of new Set(scheduleOf(scenario))) {
        const generate = (nth: number) => {
          const { input, begun } = targetedRun(scenario, (drawn) => drawn, 1, nth, strategy)
          begun?.stop()
          return input
        }
        expectNoEarlyCall(strategy, range(25).map(generate))
      }
      const corpus = range(5).map((nth) => inputOfBatch(atOnce, { seed: 1 }, nth))
      expectNoEarlyCall(
        "the corpus",
        corpus.map((_, nth) => inputOfBatch(scenario, { seed: 1, corpus }, -1 - nth)),
      )
      for (const every of exhaustiveKinds) {
        const options = { seed: 1, every }
        const last = (sizeOfBatch(scenario, options) as number) - 1
        expectNoEarlyCall(every, [inputOfBatch(scenario, options, 0), inputOfBatch(scenario, options, last)])
      }
    }))

  it("holds under a token and a corpus from before its start became slow", async () => {
    const script = atOnce.script(1)
    const saved = { ...script, operations: script.operations.slice(0, 1).map((each) => ({ ...each, at: 0 })) }
    const result = await outsidePromises(() => run(atOnce, saved))
    const corpus = mkdtempSync(join(tmpdir(), "corpus-"))
    onTestFinished(() => rmSync(corpus, { recursive: true }))
    Result.getOrThrow(saveToCorpus(corpus, saved, "available", result.digest))
    await holds(scenario, { token: tokenOfRun(result) as string })
    await holds(scenario, { corpus, seed: 1, numRuns: 2, unknown: "allow" })
  })
})

describe("a service that waits for another one", () => {
  /** Sends a request to a node, and retries after 1 s if the connection is refused. */
  const request = async (host: string): Promise<void> => {
    const socket = connect(7, host)
    const isRefused = await new Promise((resolve) => socket.on("error", resolve).on("connect", resolve))
    if (isRefused) return sleep(1000).then(() => request(host))
    await query(socket)
    socket.destroy()
  }

  it("gets no early call in a run in which it loses a race that it has won in every trial", () =>
    outsidePromises(() => {
      // The peer is late with few seeds, and then only by 5 ms.
      const peer = sleeping(() => (Math.random() < 0.15 ? 15 : 0))
      const app = () => sleep(10).then(() => request("peer").then(db))
      const scenario = scenarioWith({ app, peer })
      const inputs = range(40).map((nth) => inputOfBatch(scenario, { seed: 1 }, nth))
      for (const input of inputs) {
        const { calls } = run(scenario, { ...input, faults: [] })
        expect(calls.succeeded).toBe(calls.started)
      }
      expect(inputs.some(({ operations }) => operations.length > 0 && operations.every(({ at }) => at > 1e6))).toBe(
        true,
      )
    }))

  it("is the only kind that pays for a trial in each run", () =>
    outsidePromises(() => {
      let starts = 0
      const app = () => {
        starts++
        return sleep(50).then(db)
      }
      const scenario = scenarioWith({ app, worker: () => sleep(100).then(() => request("app")) })
      for (const seed of range(10)) inputOfBatch(scenario, { seed }, 0)
      expect(starts).toBe(3)
    }))
})

it("shrinking takes no parameters under which the calls come too early", () =>
  outsidePromises(() => {
    // Fewer loaders take longer, and the default is 1. The server fails its second call with any number.
    const app: Spec["nodes"][string] = async ({ parameters }) => {
      await sleep(3000 / ((parameters as Record<string, number>).loaders as number))
      let calls = 0
      const server = echo(() => void (++calls === 1 && server.close()))
    }
    const parameters = { loaders: { description: "Loaders", default: 1, min: 1, max: 10 } }
    const scenario = scenarioWith({ app }, { ...available, parameters, clients: 1 } as Partial<Spec>)
    const script = scenario.script(1)
    const operations = script.operations.slice(0, 2).map((each, nth) => ({ ...each, at: 500_000 + 100_000 * nth }))
    const { input } = shrink(scenario, { ...script, size: { loaders: 10 }, operations }, "available")
    expect(run(scenario, input).calls.succeeded).toBe(1)
  }))

describe("a bug that needs a fault during the start is found", () => {
  it.each<[string, Partial<Spec>]>([
    ["with clients", { invariants: hasData }],
    ["without clients", { invariants: hasData, calls: undefined, client: undefined } as unknown as Partial<Spec>],
  ])("%s", async (_, more) => {
    const { violation } = await outsidePromises(() =>
      shake(scenarioWith({ app: setsUp }, { ...more, faults: { exclude: ["disk", "power-loss"] } }), {
        seed: 1,
        numRuns: 300,
      }),
    )
    expect(violation?.invariant).toBe("has-data")
  })
})
