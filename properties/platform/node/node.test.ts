/** Plain Node programs as nodes: their modules behave like Node's, their lifecycle, what is refused, and the deposits example. */
import { hash } from "node:crypto"
import { once } from "node:events"
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import http from "node:http"
import { connect, createServer } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { parseArgs } from "node:util"
import * as fc from "fast-check"
import { describe, expect, it, onTestFinished } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { inputOfRun } from "#search"
import { type Entry, Kind, outsidePromises } from "#simulator/kernel"
import { always, formatPlainData } from "#simulator/kit"
import { defineScenario, run, scenarioOf } from "#simulator/run"
import { deposits } from "../../../demos/services/deposits/system.ts"
import { collectGarbage } from "../../../src/cli/process/heap.ts"
import { missingInternal } from "../../../src/platform/node/internals.ts"
import { probes } from "../../support/fixtures/node/probes.ts"
import { idle, simulate, systemOf } from "./node.fixtures.ts"

const labelsOf = (trace: Iterable<Entry> = []) =>
  [...trace].flatMap(({ kind, value }) => (kind === Kind.send ? formatPlainData(value) : []))

const get = () => ({ call: async (url: string) => (await fetch(`http://${url}`)).text() })

describe("the simulated modules", () => {
  const clients = {
    module: systemOf(idle, "../../support/fixtures/node/probes.ts"),
    function: systemOf(idle, () => ({ call: (name) => probes[name as keyof typeof probes]() })),
  }

  it.each(Object.entries(probes))(
    "behave like the real ones, for a module and for a function: %s",
    async (name, probe) => {
      const real = await probe()
      for (const system of Object.values(clients)) {
        const { defect, responses } = await simulate(system, [name])
        expect({ defect, responses }).toEqual({ defect: undefined, responses: [real] })
      }
    },
  )

  it("split some reads, but keep the bytes in order", async () => {
    const server = () => createServer((socket) => socket.pipe(socket)).listen(7)
    const call = async () => {
      const socket = connect(7, "server")
      const reads: string[] = []
      socket.on("data", (data) => reads.push(String(data)))
      for (let sent = 1; sent <= 40; sent++) {
        socket.write("hello")
        while (reads.join("").length < 5 * sent) await once(socket, "data")
      }
      return [reads.join(""), reads.length > 40]
    }
    expect(
      (
        await simulate(
          systemOf({ server }, () => ({ call })),
          [""],
        )
      ).responses,
    ).toEqual([["hello".repeat(40), true]])
  })
})

describe("the module loader", () => {
  const main = "../../support/fixtures/node/modules/main.ts"

  it("keeps the host's paths out of stack traces", async () => {
    const { responses } = await simulate(systemOf(idle, main), ["stack"])
    expect(responses[0]).toContain("/app/properties/support/fixtures/node/modules/main.ts:")
    expect(responses[0]).not.toContain(join(import.meta.dirname, "../../.."))
  })
})

describe("a server", () => {
  const counter = systemOf(
    { n: { count: 2, program: "../../support/fixtures/node/counter.ts", env: ({ id }) => ({ NAME: id }) } },
    get,
  )

  it("has its own modules, globals and environment, and loses them in a crash", async () => {
    const { responses } = await simulate(counter, ["n1", "n1", "n2", "n1", "n3"], "crash:n1@4500+100")
    expect(responses.slice(0, 3)).toEqual([
      "n1: request 1, start 1, saved nothing",
      "n1: request 2, start 1, saved nothing",
      "n2: request 1, start 1, saved nothing",
    ])
    expect(responses.slice(3)).toEqual([responses[0], "unknown"])
  })

  it("receives SIGTERM when it is stopped", async () => {
    const { responses } = await simulate(counter, ["n1", "n1"], "stop:n1@500+100")
    expect(responses[1]).toBe("n1: request 1, start 1, saved 1 before SIGTERM")
  })

  it("closes its connections when it exits, and is restarted", async () => {
    const { responses, defect } = await simulate(counter, ["n1/exit", "n1"])
    expect([defect, ...responses]).toEqual([undefined, "unknown", "n1: request 1, start 1, saved nothing"])
  })

  it.each([
    ["throw", /a bug.*counter\.ts:18:/s],
    ["http2", /connect of node:http2.*counter\.ts:19:/s],
    ["worker", /Worker of node:worker_threads.*counter\.ts:20:/s],
    ["addon", /the native addon.*counter\.ts:21:/s],
  ])("ends the run with the line of its TypeScript source: %s", async (path, message) => {
    const { defect, invariants } = await simulate(counter, [`n1/${path}`])
    expect(defect ?? invariants[0]?.violation?.because).toMatch(message)
  })
})

describe("a process", () => {
  const system = systemOf(idle, "../../support/fixtures/node/process.ts")

  it.each([
    [
      "rejections",
      ["unhandledRejection: no listener", "listener: rejected, true", "uncaughtException: from the listener"],
    ],
    ["inheritance", ["hello", "HTTP/1.1 200 OK"]],
    ["console", [false, "patched"]],
    ["host", ["node", [], []]],
    ["flush", "flushed"],
    ["stdout", [true, 1]],
    ["env", "80"],
    ["globals", 1],
    ["globalAgent", 1],
    ["isMain", [true, false]],
  ])("behaves as in Node, and sees nothing of the host or of an earlier run: %s", async (name, response) => {
    for (const { defect, responses } of [await simulate(system, [name]), await simulate(system, [name])])
      expect({ defect, responses }).toEqual({ defect: undefined, responses: [response] })
  })

  it("gets a hint that applies to a plain program", async () => {
    expect((await simulate(system, ["channel"])).defect).toMatch(
      /BroadcastChannel at .*process\.ts:\d+:\d+: it is not simulated for plain Node programs/,
    )
  })

  it("fails on an error at startup, even if it listens for unhandled rejections", async () => {
    const server = () => {
      process.on("unhandledRejection", () => {})
      throw new Error("no configuration")
    }
    const { invariants } = await simulate(systemOf({ server }, get), [])
    expect(invariants[0]?.violation?.because).toContain("no configuration")
  })
})

describe("a role", () => {
  it("gives its program arguments", async () => {
    const program = () =>
      http.createServer((_, response) => response.end(parseArgs({ strict: false }).positionals.join())).listen(80)
    const system = systemOf({ n: { program, count: 2, args: ({ id }) => ["serve", id] } }, get)
    expect((await simulate(system, ["n2"])).responses).toEqual(["serve,n2"])
  })

  it("needs a list of them", () => {
    expect(() => systemOf({ n: { program: () => {}, args: "serve" as never } }, get)).toThrow(
      "nodes.n.args must be a list",
    )
  })
})

describe("a node with several programs", () => {
  const host = ["../../support/fixtures/node/sibling.ts", "../../support/fixtures/node/sibling.ts"]
  const system = systemOf({ host }, get)

  it("runs each as a process with its own modules, and shares the disk and the ports", async () => {
    const { responses } = await simulate(system, ["host:80", "host:81", "host:80"])
    expect(responses).toEqual([
      "process 1: request 1, log 1",
      "process 2: request 1, log 1 2",
      "process 1: request 2, log 1 2 1",
    ])
  })

  it("restarts only the process that exits, which frees its port", async () => {
    const { responses, defect } = await simulate(system, ["host:81", "host:80/exit", "host:80", "host:81"])
    expect([defect, ...responses.slice(1)]).toEqual([
      undefined,
      "unknown",
      "process 3: request 1, log 2 3",
      "process 2: request 2, log 2 3 2",
    ])
  })

  it("lets the processes send signals to each other", async () => {
    const { responses } = await simulate(system, ["host:81/SIGTERM", "host:81/ping", "host:80"])
    expect(responses[2]).toBe("process 3: request 1, log SIGTERM 2 ESRCH 2 3")
    const killed = await simulate(system, ["host:81/SIGKILL", "host:80"])
    expect(killed.responses[1]).toBe("process 3: request 1, log 2 3")
  })

  it("sends SIGTERM to each process when the node is stopped", async () => {
    const { responses } = await simulate(system, ["host:80", "host:80"], "stop:host@500+100")
    expect(responses[1]).toBe("process 1: request 1, log 1 SIGTERM SIGTERM 1")
  })
})

describe("a client", () => {
  it("starts again after a failed start, and its invariants see its calls, failures and facts", async () => {
    const seen: unknown[] = []
    const system = defineNodeSystem({
      name: "test",
      description: "A test.",
      nodes: idle,
      calls: { call: fc.string() },
      client: ({ record }) => {
        if (performance.now() < 1000) throw new Error("too early")
        return {
          call: async (input) => {
            record("got", [input])
            if (input === "no") throw Object.assign(new Error("no"), { name: "Refused" })
            return input.toUpperCase()
          },
        }
      },
      invariants: ({ successes, failures, facts }) => ({
        observer: always("It only observes.", ({ on }) => {
          seen.length = 0
          on(failures("call"), ({ input, outcome }) => seen.push(`${input}: ${outcome}`))
          on(successes("call"), ({ input, response }) => seen.push(`${input}: ${response}`))
          on(facts("got"), (value) => seen.push(value))
        }),
      }),
    })
    await simulate(system, ["early", "no", "yes"])
    expect(seen).toEqual(["early: unknown", ["no"], "no: refused", ["yes"], "yes: YES"])
  })
})

describe("the trace", () => {
  it("shows HTTP messages and WebSocket frames", async () => {
    const server = () =>
      http
        .createServer()
        .listen(80)
        .on("upgrade", ({ headers }, socket) => {
          const accept = hash("sha1", `${headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`, "base64")
          socket.write(
            `HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
          )
          // The server sends a binary frame of 2 bytes, and then the text "ok".
          socket.once("data", () => socket.write(Buffer.from([0x82, 2, 0, 0, 0x81, 2, ...Buffer.from("ok")])))
        })
    const call = async (text: string) => {
      const socket = new WebSocket("ws://server/chat")
      socket.onopen = () => socket.send(text)
      return new Promise((resolve) =>
        socket.addEventListener("message", ({ data }) => typeof data === "string" && resolve(data)),
      )
    }
    const long = "x".repeat(300)
    const { trace, responses } = await simulate(
      systemOf({ server }, () => ({ call })),
      [long],
    )
    expect(responses).toEqual(["ok"])
    expect(labelsOf(trace).slice(3)).toEqual([
      "GET /chat",
      "GET /chat → 101",
      `WebSocket ${long}`,
      "WebSocket 2 bytes, WebSocket ok",
    ])
  })
})

describe("a finished run", () => {
  it("is garbage collected even if an HTTP connection is still open", async () => {
    const server = () => http.createServer((_, response) => response.end()).listen(80)
    const system = systemOf({ server }, get)
    const traceOfRun = async () => new WeakRef((await simulate(system, ["server"])).trace)
    const first = await traceOfRun()
    // The sandbox keeps the most recent simulation.
    await traceOfRun()
    await outsidePromises(collectGarbage)
    expect(first.deref() === undefined).toBe(true)
  })
})

describe("the definition", () => {
  it("reports a missing module in one line", () => {
    expect(() => systemOf({ server: "./missing.ts" }, get)).toThrow(
      /^test: nodes\.server: there is no module .*missing\.ts$/,
    )
  })

  it("reports a syntax error in CommonJS with its line", () => {
    const folder = mkdtempSync(join(realpathSync(tmpdir()), "snowglobe-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const server = join(folder, "server.cjs")
    writeFileSync(server, "\nconst a = {;")
    expect(() => systemOf({ server }, get)).toThrow(`test: nodes.server: Unexpected token ';' at ${server}:2`)
  })

  it("names the internal that a version of Node lacks", () => {
    expect(missingInternal()).toBeUndefined()
    expect(missingInternal({})).toContain("process._tickCallback")
    expect(missingInternal({ _tickCallback: () => {} })).toContain("process.binding")
  })
})

describe("the deposits example", () => {
  const storm = scenarioOf(deposits)

  it("deposits twice after a late response, unless the server deduplicates", async () => {
    const script = {
      calls: [100, 1000].map((at) => ({ at, client: 1, call: { _tag: "deposit", input: 5 } })),
      faults: "cut:server->c1@900+700",
      calmAt: 2000,
      until: 10_000,
    }
    const [flawed, correct] = await outsidePromises(() =>
      (["applied", "deduplicated"] as const).map((resends) => {
        const scenario = defineScenario({
          system: deposits,
          name: "deposits/late",
          summary: "A test.",
          design: { resends },
          script,
        })
        return run(scenario, scenario.script(1))
      }),
    )
    expect([flawed?.verdict, correct?.verdict]).toEqual(["violated", "holds"])
    expect(labelsOf(correct?.trace)).toEqual(
      expect.arrayContaining(['POST /deposit {"amount":5}', 'POST /deposit → 200 {"balance":5}']),
    )
  })

  it("has the same digests when the inputs run in the opposite order", async () => {
    const inputs = [2, 4, 6]
      .map((nth) => inputOfRun(storm, 1, nth))
      .map((input) => ({ ...input, operations: input.operations.slice(0, 10) }))
    const digestsOf = (all: typeof inputs) => outsidePromises(() => all.map((input) => run(storm, input).digest))
    const forwards = await digestsOf(inputs)
    expect(new Set(forwards).size).toBe(inputs.length)
    expect((await digestsOf(inputs.toReversed())).reverse()).toEqual(forwards)
  })
})
