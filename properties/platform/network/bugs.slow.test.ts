/** The slow counterpart of bugs.test.ts. */
import { connect, createServer } from "node:net"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { holds } from "#search/testing"
import { outsidePromises } from "#simulator/kernel"
import { always, type Design, type System } from "#simulator/kit"
import { scenarioOf } from "#simulator/run"
import { framing } from "../../support/fixtures/node/framing.ts"
import { saga } from "../../support/fixtures/node/saga.ts"
import { findingWithin } from "../../support/known-violation.ts"
import { runs } from "../../support/thorough/scale.ts"
import { reportOfScript } from "./bugs.fixtures.ts"
import { sleep } from "./simulate.ts"

describe("a request that arrives after its client has timed out", () => {
  const place = { _tag: "place", input: null }
  const fault = "isolate:stock@400+1s"

  it("is explained with the request that overtook it", async () => {
    const report = await reportOfScript(saga, { release: "delete" }, [place, place], fault)
    expect(report).toMatch(
      /“POST \/hold\/(\S+)” reaches stock [\d.]+ ms after orders has closed the connection\. The later “POST \/release\/\1” has overtaken it\./,
    )
    expect(report).toMatch(/POST \/release\/\S+ ─+▶.* POST \/hold\/\S+ ─+▶/)
    expect(report).not.toContain("opens the connection")
  })

  it("is not blamed if it is a heartbeat", async () => {
    const system = defineNodeSystem({
      name: "beating",
      description: "A monitor counts heartbeats.",
      nodes: {
        monitor: ({ record }) => {
          createServer((socket) => socket.on("error", () => {}).on("data", () => record("beat", Date.now()))).listen(80)
        },
        worker: () => {
          setInterval(() => {
            const socket = connect(80, "monitor").on("error", () => {})
            setTimeout(() => socket.write("beat"), 50)
            setTimeout(() => socket.end(), 150)
          }, 200)
        },
      },
      invariants: ({ facts }) => ({
        regular: always("Heartbeats are less than 1 s apart.", ({ on, check }) => {
          let last: number | undefined
          on(facts("beat"), (at) => {
            check(Number(at) - (last ?? Number(at)) < 1000, () => "a heartbeat is missing")
            last = Number(at)
          })
        }),
      }),
    })
    expect(await reportOfScript(system, {}, [], "pause:monitor@420+1500")).toContain("“beat” reaches monitor")
    const report = await reportOfScript(system, {}, [], "pause:monitor@1020+1500")
    expect(report).toContain("A heartbeat is missing")
    expect(report).not.toContain("“beat” reaches monitor")
  })
})

describe("a read", () => {
  it("that splits a write is explained", async () => {
    const report = await reportOfScript(framing, { message: "one-read" }, [{ _tag: "upload", input: 200_000 }])
    expect(report).toMatch(/server gets only \d+ of 200001 bytes in one read\..*split read: \d+ of 200001 bytes/)
  })

  it("that joins writes is explained", async () => {
    const system = defineNodeSystem({
      name: "joining",
      description: "A server takes each read for one message.",
      nodes: {
        server: ({ record }) =>
          createServer((socket) => socket.on("data", (data) => record("message", String(data)))).listen(7),
      },
      calls: { send: fc.constant(null) },
      client: () => ({
        async send() {
          const socket = connect(7, "server")
          await sleep(50)
          for (const message of "abcdefgh") socket.write(message)
        },
      }),
      invariants: ({ facts }) => ({
        single: always("Each message is one letter.", ({ on, check }) =>
          on(facts("message"), (message) => check(String(message).length === 1, () => `got ${message}`)),
        ),
      }),
    })
    const report = await reportOfScript(system, {}, [{ _tag: "send", input: null }])
    expect(report).toMatch(/server gets (\d) writes in one read\..*joined read: \1 writes/)
  })
})

describe.each<[string, System, Design, string, number]>([
  ["saga", saga, { release: "delete" }, "nothing-stays-held", 58],
  ["framing", framing, { message: "one-read" }, "whole", 1],
])("a search of %s", (_, system, design, invariant, knownRun) => {
  it("finds the bug", async () => {
    const search = () => findingWithin(scenarioOf(system), { seed: 1, design, invariant }, { numRuns: 200, knownRun })
    expect(await outsidePromises(search)).toMatchObject({ invariant })
  })

  it("finds none in the correct design", () => holds(system, { seed: 1, numRuns: runs(5) }))
})
