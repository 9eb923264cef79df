/** Fixtures for faults.test.ts and faults.slow.test.ts. */
import { connect, createServer, type Socket } from "node:net"
import * as Result from "effect/Result"
import * as fc from "fast-check"
import { defineNodeSystem } from "#platform/node"
import { always } from "#simulator/kit"
import { type Input, scenarioOf, withFaults } from "#simulator/run"

/** An echo server that must not crash, and a client that reconnects after an error. */
export const scenario = scenarioOf(
  defineNodeSystem({
    name: "sessions",
    description: "A test.",
    clients: 1,
    nodes: {
      server: {
        crashes: false,
        program: ({ record }) => {
          record("start")
          createServer((socket) => socket.on("error", () => record("error")).pipe(socket)).listen(7)
        },
      },
      other: () => {},
    },
    calls: { ping: fc.constant(null) },
    client: () => {
      let socket: Socket | undefined
      return {
        ping: () => {
          if (socket?.destroyed !== false) socket = connect(7, "server").on("error", () => {})
          socket.resume().write("ping")
        },
      }
    },
    invariants: ({ facts }) => ({
      "no-error": always("No connection fails.", ({ on, check }) =>
        on(facts("error"), () => check(false, () => "failed")),
      ),
      "one-start": always("The server starts once.", ({ on, check }) => {
        let starts = 0
        on(facts("start"), () => check(++starts === 1, () => "restarted"))
      }),
    }),
  }),
)
export const withText = (text: string): Input => Result.getOrThrow(withFaults(scenario, scenario.script(1), text))

/** The rule: no generated fault ends the server's process. A rolling restart may be generated if it covers only other nodes. */
export const endsServer = /(crash|bounce|kill|stop|wipe):server|upgrade:[^@]*(\*|server)|power:east/
