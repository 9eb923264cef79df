/** `dgram`, `dns` and `WebSocket`: they behave like the real ones on loopback, and faults affect them between nodes. */
import { createSocket } from "node:dgram"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { probes } from "../../support/fixtures/node/network-probes.ts"
import { callOnce, simulate, sleep } from "./simulate.ts"

describe("as in real Node", () => {
  const system = defineNodeSystem({
    name: "probes",
    description: "A client runs small programs on its loopback interface.",
    nodes: { idle: () => {} },
    client: "../../support/fixtures/node/network-probes.ts",
    calls: { probe: fc.constant(null) },
    invariants: () => ({}),
  })

  it.each(Object.entries(probes))("%s", async (name, probe) => {
    expect((await callOnce(system, "probe", name)).response).toEqual(await probe())
  })
})

describe("datagrams between nodes", () => {
  const all = Array.from({ length: 30 }, (_, nth) => nth)

  /** Sends numbers to an echo server, 10 ms apart, and returns those that come back. */
  const echoesUnder = async (faults: string) => {
    const server = () => {
      const socket = createSocket("udp4", (message, { port, address }) => socket.send(message, port, address)).bind(53)
    }
    const call = async () => {
      const echoes: number[] = []
      const socket = createSocket("udp4", (message) => echoes.push(Number(message)))
      for (const nth of all) {
        socket.send(String(nth), 53, "server")
        await sleep(10)
      }
      await sleep(2000)
      return echoes
    }
    return (await simulate({ server }, call, faults)).response as number[]
  }

  it("all arrive without faults", async () => {
    expect((await echoesUnder("")).sort((a, b) => a - b)).toEqual(all)
  })

  it("are not retransmitted after a partition", async () => {
    expect((await echoesUnder("cut:c1->server@0+195")).sort((a, b) => a - b)).toEqual(all.slice(10))
  })

  it("can be duplicated", async () => {
    const echoes = await echoesUnder("duplicate:c1->server=50%@0+1s")
    expect([new Set(echoes).size, echoes.length > all.length]).toEqual([all.length, true])
  })

  it("can be reordered", async () => {
    const echoes = await echoesUnder("latency:c1->server=500ms@0+150")
    expect([echoes.length, echoes.indexOf(0) > echoes.indexOf(29)]).toEqual([all.length, true])
  })
})
