/** How plain Node programs start and stop: readiness, restarts during start-up, deploys, and the faults that suit them. */
import { createSocket } from "node:dgram"
import { existsSync, readFileSync, writeFile, writeFileSync } from "node:fs"
import { createServer as createHttpServer } from "node:http"
import { connect, type Socket } from "node:net"
import { describe, expect, it } from "vitest"
import { executeBatchRun, targetedRun } from "#search"
import { Kind, outsidePromises } from "#simulator/kernel"
import { always } from "#simulator/kit"
import {
  eventCostOf,
  firstViolated,
  type Input,
  ifBudgetAllows,
  observingInputs,
  run,
  type Scenario,
  withFaults,
  withinEvents,
} from "#simulator/run"
import { simulate, sleep } from "../network/simulate.ts"
import { db, echo, open, polling, query, readyMillis, type Spec, scenarioWith, sleeping } from "./lifecycle.fixtures.ts"

/** Runs migrations for this long, and then listens. */
const migrating = (millis: number) => async () => {
  const socket = open("db")
  for (const end = Date.now() + millis; Date.now() < end; await sleep(200)) await query(socket)
  echo()
}

/** Runs the default script without its calls, under faults. */
const runUnder = (scenario: Scenario, faults: string) => {
  const input = withFaults(scenario, { ...scenario.script(1), operations: [] }, faults)
  if (input._tag === "Failure") throw new Error(input.failure)
  return outsidePromises(() => run(scenario, input.success))
}

it("a server that closes waits for its open connections", async () => {
  let closedAt = Number.NaN
  const closing = () => {
    const server = echo(() => void server.close(() => (closedAt = performance.now())))
  }
  await simulate({ app: closing }, async () => {
    const socket = connect(7, "app")
    await query(socket)
    await sleep(1000)
    socket.end()
  })
  expect(closedAt).toBeGreaterThan(1000)
})

describe("a node is ready", () => {
  const logging = () => {
    echo()
    setTimeout(() => console.log("cache is warm"), 2000)
  }

  it.each<[string, Spec["nodes"], number]>([
    ["at once if it listens", { app: db }, 0],
    ["after its migrations", { db, app: migrating(3000) }, 3000],
    ["after a long sleep", { app: sleeping(() => 40_000) }, 40_000],
    ["when its dependency has let it start", { db: sleeping(() => 2500), app: migrating(200) }, 3200],
    ["when it is idle, if it polls for ever", { db, worker: polling(500) }, 5],
    ["when it has finished", { app: db, job: () => sleep(50).then(() => process.exit(0)) }, 50],
    ["when it logs a line", { app: { program: logging, ready: /is warm/g } }, 2000],
    ["after a given time", { app: { program: db, ready: "7 seconds" } }, 7000],
  ])("%s", async (_, nodes, millis) => {
    const ready = await readyMillis(scenarioWith(nodes))
    expect(ready).toBeGreaterThanOrEqual(millis)
    expect(ready).toBeLessThanOrEqual(millis === 0 ? 0 : 1.15 * millis + 200)
  })

  it("after trials that each count as progress, as does each fault that a strategy then chooses", async () => {
    const scenario = scenarioWith({ db, app: migrating(400) })
    const seen: Input[] = []
    const { input, begun } = await outsidePromises(() =>
      observingInputs(
        (each) => seen.push(each),
        () => targetedRun(scenario, (drawn) => drawn, 1, 1, "connections"),
      ),
    )
    begun?.stop()
    expect(new Set(seen.slice(0, -1).map(({ seed }) => seed))).toEqual(new Set([1, 2, 3, input.seed]))
    expect(input.faults).not.toEqual([])
    expect(seen.at(-1)).toEqual(input)
  })

  it.each([1, 2, 3])("in the other trials, if trial %i cannot start because of a race", async (unlucky) => {
    let trials = 0
    const program = () => {
      // Only a node's first start counts as a trial, and the file makes the failure last.
      if (!existsSync("/tmp/trial")) writeFileSync("/tmp/trial", String(++trials))
      if (readFileSync("/tmp/trial", "utf8") === String(unlucky)) throw new Error("the lock is stuck")
      return sleep(1000).then(() => void echo())
    }
    expect(await readyMillis(scenarioWith({ app: { program, restart: true } }))).toBe(1100)
  })

  it.each<[Spec["nodes"], RegExp]>([
    [
      { app: { program: logging, ready: /is hot/ } },
      /app is not ready after 60 s .* no line of its output matches \/is hot\//,
    ],
    [{ db, app: { program: () => void open("db", 8), restart: true } }, /app is not ready .* ECONNREFUSED db:8/],
  ])("or the search says why not: %#", async (nodes, line) => {
    await expect(readyMillis(scenarioWith(nodes))).rejects.toThrow(line)
  })

  it.each([0, 50, 400, 3000])(
    "or its error is named after 3 starts, if it exits after %i ms without a connection",
    async (millis) => {
      let starts = 0
      const app = async () => {
        starts++
        if (millis > 0) await sleep(millis)
        console.error("PORT is not set")
        process.exit(1)
      }
      await expect(readyMillis(scenarioWith({ db, app }))).rejects.toThrow(/app is not ready .*PORT is not set/)
      // Each of the 3 trials has its own seed.
      expect(starts).toBe(9)
    },
  )
})

it("a budget charges the events of a Node program at their cost", () =>
  outsidePromises(() => {
    const scenario = scenarioWith({ app: db })
    const once = () => run(scenario, scenario.script(1))
    const thriceWithin = (events: number) => withinEvents(events, () => ifBudgetAllows(() => [once(), once(), once()]))
    const { events } = once()
    expect(thriceWithin(4 * events)).toBeUndefined()
    expect(thriceWithin(4 * events * eventCostOf(scenario))).toHaveLength(3)
  }))

describe("generated runs", () => {
  it.each([300, 20_000])("hold a response for longer than a timeout of %i ms, and then call again", async (timeout) => {
    // After a timeout, the client takes the late response for that of its next call.
    const client = () => {
      let socket: Socket | undefined
      const call = (_: null, id: string) => {
        socket = socket?.readable ? socket : connect(7, "app").on("error", () => {})
        return Promise.race([query(socket, id), sleep(timeout).then(() => Promise.reject(new Error("timeout")))])
      }
      return { call }
    }
    const invariants: Spec["invariants"] = ({ successes }) => ({
      own: always("A call gets its own response.", ({ on, check }) =>
        on(successes("call"), ({ id, response }) => check(id.startsWith(`${response}`))),
      ),
    })
    const scenario = scenarioWith({ app: db }, { client, invariants, clients: 1 })
    const isFound = await outsidePromises(() =>
      Array.from({ length: 30 }, (_, nth) => nth).some((nth) => {
        const next = targetedRun(scenario, (input) => input, 1, nth, "timeouts")
        return executeBatchRun(scenario, next).verdict === "violated"
      }),
    )
    expect(isFound).toBe(true)
  })
})

describe("an uncaught exception", () => {
  const listensFirst = () => {
    echo()
    open("db").write("?")
  }
  const exits = () => void connect(8, "db").on("error", () => process.exit(1))
  const parses = () => void (process.hrtime.bigint() > 0n && JSON.parse("{"))

  it.each<[string, Spec["nodes"][string], string, RegExp | undefined]>([
    ["restarts a server whose database is down", migrating(1000), "stop:db@0+3s", undefined],
    ["restarts it in the middle of its migrations", migrating(3000), "stop:db@1500+1s", undefined],
    ["restarts it although it listens first", listensFirst, "stop:db@0+3s", undefined],
    ["restarts a worker whose database is down", polling(500), "stop:db@0+3s", undefined],
    ["is a defect once the server listens", migrating(200), "stop:db@0+1500,stop:db@5s+1s", /^app: Error: terminated/],
    ["is a defect once the worker polls", polling(20), "stop:db@0+1500,stop:db@5s+1s", /^app: Error: terminated/],
    ["is a defect if no peer is the cause", parses, "crash:app@1s+1s", /^app: SyntaxError/],
    ["is a defect at every start", () => void open("db", 8), "none", /^app: fails at every start: .*ECONNREFUSED db:8/],
    ["and so is an exit at every start", exits, "none", /^app: fails at every start: .*exited with code 1/],
  ])("%s", async (_, app, faults, defect) => {
    const result = await runUnder(scenarioWith({ db, app }), faults)
    expect(firstViolated(result)?.violation?.because).toEqual(defect && expect.stringMatching(defect))
    expect(result.outcome).toBe(defect ? "defect" : "done")
  })
})

describe("a graceful stop", () => {
  const ignores = () => void process.on("SIGTERM", () => setInterval(() => {}, 1000))
  const timesOf = async (nodes: Spec["nodes"], faults: string, wanted: Kind) =>
    [...(await runUnder(scenarioWith(nodes), faults)).trace].flatMap(({ kind, at }) =>
      kind === wanted ? at / 1000 : [],
    )

  it("kills a program after its grace period", async () => {
    expect(await timesOf({ app: ignores }, "stop:app@1s+100", Kind.stopped)).toEqual([11_000])
    expect(
      await timesOf({ app: { program: ignores, gracePeriod: "30 seconds" } }, "stop:app@1s+100", Kind.stopped),
    ).toEqual([31_000])
    expect(() => scenarioWith({ app: { program: db, gracePeriod: "30s" as never } })).toThrow(
      "nodes.app.gracePeriod must be a duration",
    )
  })

  const web = () => void createHttpServer((_, response) => response.end()).listen(80)
  const closing = (server: { close(): unknown }) => () => server.close()

  /** Each program returns its listener for SIGTERM. The number is how many milliseconds it should then live. */
  it.each<[string, () => () => unknown, number]>([
    ["nothing to do", () => () => {}, 0],
    ["a port that it closes", () => closing(echo()), 0],
    ["a port that stays open", () => echo() && (() => {}), 10_000],
    ["a port without a reference", () => echo().unref() && (() => {}), 0],
    ["a UDP port", () => createSocket("udp4").bind(7) && (() => {}), 10_000],
    ["an HTTP server that it closes", () => closing(createHttpServer().listen(80)), 0],
    ["a request of fetch, whose connection stays idle", () => () => fetch("http://web").then(() => sleep(100)), 100],
    ["a chain of timers", () => () => sleep(300).then(() => sleep(400)), 700],
    ["a timer that it clears", () => () => clearTimeout(setTimeout(() => {}, 5000)), 0],
    ["timers without a reference", () => () => [setInterval(() => {}, 50).unref(), AbortSignal.timeout(5000)], 0],
    ["an open connection", () => () => connect(7, "db"), 10_000],
    ["a connection without a reference", () => () => connect(7, "db").unref(), 0],
    ["a connection that it ends", () => () => setTimeout((socket) => socket.end(), 500, connect(7, "db")), 500],
    ["a file to write, and then a timer", () => () => writeFile("/tmp/state", "x", () => void sleep(200)), 200],
    ["work that starts in beforeExit", () => () => process.once("beforeExit", () => void sleep(600)), 600],
  ])("ends a program with %s when its event loop is empty, as Node does", async (_, start, millis) => {
    const app = () => void process.on("SIGTERM", start())
    const [stopped = 0] = await timesOf({ db, web, app }, "stop:app@1s+100", Kind.stopped)
    expect(Math.floor(stopped / 100) * 100 - 1000).toBe(millis)
  })

  it.each<[string, () => unknown]>([
    ["in a timer", () => setTimeout(() => process.exit(0), 500)],
    ["in a promise", () => sleep(500).finally(() => process.exit(0))],
    ["in a tick", () => setTimeout(() => process.nextTick(() => process.exit(0)), 500)],
    ["with an empty event loop", () => sleep(500)],
  ])("starts a program again that exits %s, after the fault has ended", async (_, stop) => {
    const app = () => {
      process.on("SIGTERM", stop)
      setTimeout(() => console.log("started"), 10)
    }
    expect(await timesOf({ app }, "stop:app@1s+100", Kind.log)).toEqual([10, 1510])
  })

  it("reaches the next node of a rolling restart only when the last one listens again", async () => {
    const [first = 0, second = 0] = await timesOf(
      { app: { count: 2, program: sleeping(() => 900) } },
      "upgrade:*@1s+2s",
      Kind.stop,
    )
    expect([first, Math.floor(second / 100) * 100]).toEqual([1000, 2900])
  })
})
