/** The start of a service: which calls wait for it, what the report says if it goes wrong, and which clocks it resets. */
import { execSync } from "node:child_process"
import { createServer } from "node:net"
import { uptime } from "node:os"
import * as Result from "effect/Result"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { checkRange, inputOfBatch } from "#search"
import { formatReport, reportOf } from "#search/report"
import { holds } from "#search/testing"
import { outsidePromises } from "#simulator/kernel"
import { firstViolated, type Input, run, type Scenario, tokenOfRun, withFaults } from "#simulator/run"
import { sleep } from "../network/simulate.ts"
import {
  available,
  db,
  echo,
  hasData,
  open,
  readyMillis,
  type Spec,
  scenarioWith,
  setsUp,
  sleeping,
} from "./lifecycle.fixtures.ts"

describe("a start that fails ends the search with the program's own error", () => {
  const findingOf = async (app: Spec["nodes"][string], others: Spec["nodes"] = { db }) => {
    const scenario = scenarioWith({ app, ...others }, available)
    const { findings } = await outsidePromises(() => checkRange(scenario, { seed: 1 }, 0, 1))
    const [finding] = findings
    if (finding?._tag === "defect") return finding.line
    return firstViolated(await outsidePromises(() => run(scenario, inputOfBatch(scenario, { seed: 1 }, 0))))?.violation
      ?.because
  }

  it.each([
    [50, { db }],
    [3000, { db }],
    [15_000, {}],
    [8000, { db }],
  ])("if it throws after %i ms", async (millis, others) => {
    const app = () => sleep(millis).then(() => Promise.reject(new Error("no such table")))
    expect(await findingOf(app, others)).toMatch(/^app: Error: no such table/)
  })

  it("if it uses something that is not simulated", async () => {
    expect(await findingOf(() => sleep(500).then(() => void execSync("ls")))).toMatch(/app used execSync/)
  })

  it("if a peer refuses its connection at every start", async () => {
    expect(await findingOf(() => sleep(10_000).then(() => void open("db", 8)))).toMatch(
      /^app: fails at every start: .*ECONNREFUSED db:8/,
    )
  })
})

it("the error of a worker's rare job postpones no call", async () => {
  const cron = () => sleep(45_000).then(() => void execSync("ls"))
  expect(await readyMillis(scenarioWith({ app: sleeping(() => 50), cron }))).toBe(100)
})

it("nor does it if the server starts slowly", async () => {
  const cron = () => sleep(45_000).then(() => void execSync("ls"))
  expect(await readyMillis(scenarioWith({ app: sleeping(() => 2000), cron }))).toBeLessThan(3000)
})

describe("a saved input", () => {
  const prepared = (scenario: Scenario, saved: Input) =>
    outsidePromises(() => inputOfBatch(scenario, { seed: 1, corpus: [saved] }, -1))
  const timesOf = ({ operations, faults }: Input) => [...faults, ...operations].map(({ at }) => at / 1000)
  /** A restart at 20 ms, and a call at 100 ms. */
  const savedFor = (scenario: Scenario): Input => {
    const script = scenario.script(1)
    const operations = script.operations.slice(0, 1).map((call) => ({ ...call, at: 100_000 }))
    return { ...script, operations, faults: [{ id: "f1", kind: "kill", target: "app", at: 20_000, for: 1 }] }
  }

  it.each([
    ["keeps its times if the nodes are ready for its calls", 50, [20, 100]],
    ["is postponed with its faults if they are not", 500, [520, 600]],
  ])("%s", async (_, millis, times) => {
    const scenario = scenarioWith({ app: sleeping(() => millis) })
    expect(timesOf(await prepared(scenario, savedFor(scenario)))).toEqual(times)
  })

  it("keeps the time of a fault that still shows a bug of the start", async () => {
    const scenario = scenarioWith({ app: (context) => setsUp(context, 470) }, { invariants: hasData })
    expect(timesOf(await prepared(scenario, savedFor(scenario)))).toEqual([20, 600])
  })

  it("keeps its times if its calls do not need the slower node", async () => {
    const scenario = scenarioWith({ app: db, other: sleeping(() => 500) })
    expect(timesOf(await prepared(scenario, savedFor(scenario)))).toEqual([20, 100])
  })

  it("is postponed if a proxy rejects its call while the backend starts", async () => {
    const proxy = async () => {
      const rejecting = createServer((socket) => socket.end()).listen(7)
      await sleep(500)
      rejecting.close(db)
    }
    const scenario = scenarioWith({ app: proxy, other: sleeping(() => 500) })
    expect(timesOf(await prepared(scenario, savedFor(scenario)))).toEqual([520, 600])
  })

  it("keeps an early call as the token of unchanged code", async () => {
    const scenario = scenarioWith({ app: sleeping(() => 500) }, available)
    const result = await outsidePromises(() => run(scenario, { ...savedFor(scenario), faults: [] }))
    await expect(holds(scenario, { token: tokenOfRun(result) as string, shrink: 0 })).rejects.toThrow("ECONNREFUSED")
  })

  it.each([
    [
      "says that it was postponed for a program that does not listen yet",
      500,
      [/postponed by 500 ms/, /✔ available holds/],
    ],
    ["is not postponed if it needs no delay", 20, [/✔ available holds/]],
  ])("as the token of changed code, %s", async (_, millis, lines) => {
    const before = scenarioWith({ app: () => sleep(400).then(db), other: () => console.log("old code") }, available)
    const result = await outsidePromises(() => run(before, { ...savedFor(before), faults: [] }))
    const after = scenarioWith({ app: sleeping(() => millis), other: db }, available)
    const info = vi.spyOn(console, "info").mockImplementation(() => {})
    onTestFinished(() => info.mockRestore())
    await holds(after, { token: tokenOfRun(result) as string })
    expect(info.mock.calls.flat()).toEqual(lines.map((line) => expect.stringMatching(line)))
  })
})

describe("the report of a failed call", () => {
  // With a time for recovery, the calls after a fault are checked too.
  const available: Partial<Spec> = {
    invariants: ({ available }) => ({ available: available("Calls succeed.", { recovery: 1 }) }),
  }
  const reportUnder = (scenario: Scenario, faults: string, alone = false) =>
    outsidePromises(() => {
      const result = run(scenario, Result.getOrThrow(withFaults(scenario, scenario.script(1), faults)))
      expect(firstViolated(result)?.name).toBe("available")
      const report = reportOf({ scenario, input: result.input, result, invariant: "available" }, { alone })
      return { because: report.because, text: formatReport(report).join("\n").replace(/\s+/g, " ") }
    })
  const late = () => sleep(60_000).then(db)

  it("names the options startup and ready if the same calls pass later", async () => {
    const { because, text } = await reportUnder(scenarioWith({ app: late }, available), "none")
    expect(text).toMatch(/HINT The same calls pass if they come \d+ s later\. .* option startup, .* option ready\./)
    expect(because).not.toContain("startup")
  })

  it("names them for a server that listens at once, and rejects calls for 300 ms", async () => {
    const warmsUp = async () => {
      const cold = createServer((socket) => socket.end()).listen(7)
      await sleep(300)
      cold.close(db)
    }
    const { text } = await reportUnder(scenarioWith({ app: warmsUp }, available), "none")
    expect(text).toMatch(/HINT The same calls pass if they come 1 s later\. .* option ready\./)
  })

  it("does not blame the start if later calls fail too, or if it has no reruns", async () => {
    const rejects = () => void createServer((socket) => socket.end()).listen(7)
    const broken = await reportUnder(scenarioWith({ app: rejects }, available), "none")
    const alone = await reportUnder(scenarioWith({ app: late }, available), "none", true)
    expect(broken.text + alone.text).not.toContain("HINT")
  })

  it("does not blame the start after a call has succeeded, or after a fault", async () => {
    const servesOnce = () => {
      const server = echo(() => void server.close())
    }
    const afterSuccess = await reportUnder(scenarioWith({ app: servesOnce }, { ...available, clients: 1 }), "none")
    const afterFault = await reportUnder(scenarioWith({ app: late }, available), "pause:app@0+1")
    expect(afterSuccess.text + afterFault.text).not.toContain("HINT")
  })
})

describe("after a restart", () => {
  const readClocks = () => ({
    now: performance.now(),
    uptime: process.uptime(),
    wall: Math.round(performance.timeOrigin + performance.now() - Date.now()),
    machine: [Number(process.hrtime.bigint()) / 1e9, uptime()],
  })
  /** The readings of each process of `app`, at its start and 250 ms later. */
  const readingsOf = async (appWith: (program: () => Promise<void>) => Spec["nodes"][string], faults: string) => {
    const readings: ReturnType<typeof readClocks>[] = []
    const program = async () => {
      readings.push(readClocks())
      await sleep(250)
      readings.push(readClocks())
    }
    const scenario = scenarioWith({ app: appWith(program) })
    const input = Result.getOrThrow(withFaults(scenario, { ...scenario.script(1), operations: [] }, faults))
    await outsidePromises(() => run(scenario, input))
    return readings
  }
  /** A process that has started at `seconds`. It never reads 0, which lru-cache takes for "no time". */
  const restartedAt = (seconds: number) => [
    { now: 0.001, uptime: 0.000_001, wall: 0, machine: [seconds, seconds] },
    { now: 250, uptime: 0.25, wall: 0, machine: [seconds + 0.25, seconds + 0.25] },
  ]

  it.each(["crash", "kill", "stop"])(
    "by a %s, the clocks of the process start again, and those of the machine continue",
    async (kind) => {
      const readings = await readingsOf((program) => program, `${kind}:app@1s+1s`)
      expect(readings.slice(-2)).toEqual(restartedAt(2))
    },
  )

  it("of one of several processes, only its own clocks start again", async () => {
    let sibling = 0
    const stays = async () => {
      await sleep(1500)
      sibling = performance.now()
    }
    const exits = (program: () => Promise<void>) => () => program().then(() => process.exit(0))
    const readings = await readingsOf((program) => ({ program: [stays, exits(program)] }), "none")
    expect(readings.slice(2, 4)).toEqual(restartedAt(1.25))
    expect(sibling).toBe(1500)
  })
})
