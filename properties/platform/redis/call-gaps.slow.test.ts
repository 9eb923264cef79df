/** A service that responds with an error of its own, because a real server has refused something that is not simulated, is not accused. */

import { createServer } from "node:http"
import { connect } from "node:net"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { redis } from "#platform/redis"
import type { System } from "#simulator/kit"
import { hasRedis } from "../../support/fixtures/redis/conversation.ts"
import { callOnce } from "../network/simulate.ts"

const serviceThatSends = (command: string) =>
  defineNodeSystem({
    name: "test",
    description: "A service responds with the status 500 to any error of Redis.",
    nodes: {
      db: redis(),
      server: () =>
        createServer((_, response) => {
          let reply = ""
          const socket = connect(6379, "db").on("data", (bytes) => {
            reply += bytes
            if (reply.endsWith("\r\n")) response.writeHead(reply.startsWith("-") ? 500 : 200).end()
          })
          socket.write(`*1\r\n$${command.length}\r\n${command}\r\n`)
        }).listen(80),
    },
    calls: { call: fc.constant(null) },
    client: () => ({
      call: async () => {
        if (!(await fetch("http://server")).ok) throw new Error("it fails")
      },
    }),
    invariants: ({ available }) => ({ available: available("Calls succeed.") }),
  })

/** The final check of `available` fails for as long as the run lasts. */
const callBriefly = (system: System) => callOnce(system, "call", null, "", 1, 80_000)

describe.skipIf(!hasRedis)("a call that fails", () => {
  it("at a Redis command that is not simulated has no verdict", async () => {
    const { verdict, invariants } = await callBriefly(serviceThatSends("LASTSAVE"))
    expect([verdict, invariants[0]?.undecided]).toEqual(["unknown", expect.stringContaining("LASTSAVE")])
  })

  it("at a wrong Redis command is a violation", async () => {
    expect((await callBriefly(serviceThatSends("GET"))).verdict).toBe("violated")
  })
})
