/** How a plain Node process ends: by a crash that it has logged, by its own exit, or by the fault `kill`. */
import { existsSync, writeFileSync } from "node:fs"
import { connect, createServer, type Server } from "node:net"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { checkRange, inputOfRun, warningsOf } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { scenarioOf, withFaults } from "#simulator/run"
import { oneNode } from "../../../demos/register.ts"
import { runWithStrategy } from "../../../src/search/strategies/running-strategy.ts"
import { simulate, sleep } from "../network/simulate.ts"

const bug = () => {
  throw new TypeError("a bug")
}
const failures = { uncaughtException: bug, unhandledRejection: async () => bug() }

/** A server that fails after 1 s, and has a listener for that. */
const failing = (event: keyof typeof failures, listener: (server: Server) => unknown) => () => {
  const server = createServer().listen(7)
  process.on(event, () => void listener(server))
  setTimeout(failures[event], 1000)
}

const defectOf = async (nodes: Parameters<typeof simulate>[0], faults = "") =>
  (await simulate(nodes, () => sleep(3000), faults)).invariants[0]?.violation?.because

describe.each(["uncaughtException", "unhandledRejection"] as const)(
  "an error that a listener for %s receives",
  (event) => {
    it.each<[string, (server: Server) => unknown]>([
      ["exits at once", () => process.exit(1)],
      ["exits with 0", () => process.exit(0)],
      ["exits later", () => setTimeout(() => process.exit(1), 500)],
      ["signals itself", () => process.kill(process.pid, "SIGTERM")],
      ["lets its event loop become empty", (server) => server.close()],
    ])("is a defect if the process %s, unless its role restarts", async (_, listener) => {
      const program = failing(event, listener)
      expect(await defectOf({ server: program })).toMatch(/^server: TypeError: a bug/)
      expect(await defectOf({ server: [program, () => {}] })).toMatch(/^server: TypeError: a bug/)
      expect(await defectOf({ server: { program, restart: true } })).toBeUndefined()
    })

    it.each(["", "stop:server@1500ms+5s", "kill:server@1500ms+5s"])(
      "is no defect if the process continues: %s",
      async (faults) => {
        expect(await defectOf({ server: failing(event, () => {}) }, faults)).toBeUndefined()
      },
    )

    it("is a defect of a client that exits", async () => {
      const client = () => {
        process.on(event, () => process.exit(1))
        setTimeout(failures[event], 10)
        return sleep(100)
      }
      expect((await simulate({ server: () => {} }, client)).invariants[0]?.violation?.because).toMatch(/^c1: TypeError/)
    })
  },
)

it("restarts a program that logs that it cannot reach another node while it starts", async () => {
  const app = () => {
    process.on("uncaughtException", () => process.exit(1))
    connect(7, "db", () => createServer().listen(7))
  }
  const result = await simulate({ app, db: () => sleep(500).then(() => createServer().listen(7)) }, () => sleep(3000))
  expect([result.verdict, result.exits]).toEqual(["holds", {}])
})

describe("a pass", () => {
  const exiting = () => {
    createServer().listen(0)
    setTimeout(() => process.exit(3), 1500)
  }

  it("counts the exits before the first fault", async () => {
    const nodes = { app: exiting, host: [exiting, () => {}] }
    expect((await simulate(nodes, () => {}, "pause:app@5s+1s")).exits).toEqual({
      "app: the process exited with code 3": 2,
      "host: a process exited with code 3": 2,
    })
  })

  it("warns about them", async () => {
    const program = failing("uncaughtException", () => process.exit(1))
    const nodes = { app: { program, restart: true } }
    const scenario = scenarioOf(
      defineNodeSystem({ name: "test", description: "A test.", nodes, invariants: () => ({}) }),
    )
    const { tally } = await outsidePromises(() => checkRange(scenario, { seed: 1 }, 0, 1))
    expect(warningsOf(scenario, tally, {})).toEqual([
      expect.stringMatching(/^Programs exited once before any fault \(app: TypeError: a bug\)\.$/),
    ])
  })
})

describe("a kill", () => {
  const server = () => {
    process.on("SIGTERM", () => writeFileSync("/signalled", "")).on("exit", () => writeFileSync("/signalled", ""))
    createServer((socket) => {
      socket.write(`${["/file", "/signalled"].filter(existsSync)}.`)
      writeFileSync("/file", "not synced")
    }).listen(7)
  }
  /** Connects, and returns what happens to the connection within 1 s. */
  const visit = async () => {
    const events: string[] = []
    const socket = connect(7, "server")
    socket.on("data", (data) => events.push(`${data}`)).on("end", () => events.push("end"))
    socket.on("error", ({ code }: NodeJS.ErrnoException) => events.push(`${code}`))
    await sleep(1000)
    return events.join("")
  }

  it.each([
    ["kill:server@500ms+1s", [".ECONNRESET", "ECONNREFUSED", "/file."]],
    ["kill:server=close@500ms+1s", [".end", "ECONNREFUSED", "/file."]],
    ["pause:server@400ms+200ms,kill:server@500ms+1s", [".ECONNRESET", "ECONNREFUSED", "/file."]],
  ])("ends connections at once and keeps files that were not synced: %s", async (faults, expected) => {
    const visits = async () => [await visit(), await visit(), await visit()]
    const { response } = await simulate({ server }, visits, faults)
    expect(response).toEqual(expected)
  })

  const scenario = scenarioOf(
    defineNodeSystem({
      name: "test",
      description: "A test.",
      nodes: { server, safe: { program: server, crashes: false } },
      faults: { exclude: ["power-loss"] },
      invariants: () => ({}),
    }),
  )

  it("is generated for the programs that may crash, also in place of an excluded power loss", async () => {
    const random = Array.from({ length: 20 }, (_, nth) => inputOfRun(scenario, 1, nth + 1))
    const nextFaults = (id: string) =>
      ["server", "safe"].map((target) => ({ id: id + target, kind: "bounce", target, at: 2000 }) as const)
    const aimed = await outsidePromises(() => {
      const run = runWithStrategy(scenario, { ...scenario.script(1), faults: [] }, (run) => ({
        wakesAt: () => (run.now < 1000 ? 1000 : 0),
        nextFaults,
      }))
      return [run.runToEnd().input]
    })
    for (const inputs of [random, aimed]) {
      const kills = inputs.flatMap(({ faults }) => faults.filter(({ kind }) => kind === "kill"))
      expect(new Set(kills.map(({ target }) => target))).toEqual(new Set(["server"]))
    }
  })

  it("is refused for another node", () => {
    const other = scenarioOf(oneNode)
    expect(withFaults(other, other.script(1), "kill:server@1s+1s")).toMatchObject({
      failure: expect.stringMatching(/^server is not a plain Node program.*use crash:server=kept/),
    })
  })
})
