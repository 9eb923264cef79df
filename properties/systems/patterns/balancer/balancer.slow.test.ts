/** The load balancers: failure detection time, slow start, and where carts are stored. */
import { describe, expect, it } from "vitest"
import { facts, returns } from "#simulator/kit"
import { collect, defineScenario, every, run } from "#simulator/run"
import { balancer } from "#systems/patterns/balancer"
import { Sent } from "../../../../src/systems/patterns/balancer/load-balancer.ts"
import { Site } from "../../../../src/systems/patterns/balancer/servers.ts"
import { faults, figure, playing, violated, withoutStacks } from "../../play.ts"

const { named: scenario, play } = playing("balancer")
withoutStacks()

const timeouts = "requests that timed out"
const detectionTime = "milliseconds to eject a dead server"

describe("a dead server", () => {
  it("gets half of all first attempts until 3 probes have failed, and no client sees an error", () => {
    const probed = play("dead-server")
    expect(violated(probed)).toEqual(scenario("dead-server").about)
    expect(figure(probed, detectionTime)).toBeGreaterThan(10_000)
    expect(figure(probed, detectionTime)).toBeLessThan(15_000)
    expect(figure(probed, timeouts)).toBe(figure(probed, detectionTime) / 20)
    expect(figure(probed, "answered")).toBe(3000)
  })

  it("is detected within 3 probes at any probe interval", () => {
    for (const probe of [500, 1000, 2000]) {
      const millis = figure(play("dead-server", { size: { probe } }), detectionTime)
      expect(millis).toBeGreaterThan(2 * probe)
      expect(millis).toBeLessThan(3 * (probe + 200))
    }
  })

  it("is detected after 3 request timeouts with passive checks, as is a server that is too slow", () => {
    const design = { health: "passive" }
    const passive = play("dead-server", { design })
    expect(violated(passive)).toEqual([])
    expect(figure(passive, detectionTime)).toBeLessThan(300)
    expect(figure(passive, timeouts)).toBeLessThan(15)
    const slow = play("dead-server", { design, faults: faults("slow-cpu:server1=30x@5s+12s") })
    expect(figure(slow, timeouts)).toBeGreaterThan(0)
    expect(figure(slow, timeouts)).toBeLessThan(25)
  })

  it("is slow after its restart, and times out if it gets its full share at once", () => {
    const timeoutsAfterRestart = (rejoin: string) =>
      figure(play("dead-server", { design: { health: "passive", rejoin } }), timeouts) -
      figure(
        play("dead-server", { design: { health: "passive", rejoin }, faults: faults("crash:server1@5s") }),
        timeouts,
      )
    expect(timeoutsAfterRestart("slow-start")).toBe(0)
    expect(timeoutsAfterRestart("at-once")).toBeGreaterThan(20)
  })

  it("is distinguished from a server whose stores are down", () => {
    const result = play("storm", { faults: faults("crash:sessions@1s+2s,crash:db@4s+2s") })
    expect(figure(result, "unknown")).toBeGreaterThan(0)
    expect(figure(result, timeouts)).toBe(0)
  })
})

describe("under a steady load", () => {
  /** Each of 20 browsers makes 5 calls per second for 12 s. */
  const runWithLoad = (_tag: "page" | "order", text: string) => {
    const calls = Array.from({ length: 20 }, (_, nth) =>
      every(200, 60, (at) => ({ at, client: nth + 1, call: { _tag } }), 100 + 10 * nth),
    )
    const script = { calls, faults: text, sorted: true, calmAt: 13_000, until: 20_000 }
    const steadyLoad = defineScenario({ system: balancer, parameters: { clients: 20 }, script })
    return run(steadyLoad, steadyLoad.script(1), { digest: false })
  }

  it.for(["server1", "server4", "server2 and server3"])("the others share the requests of %s equally", (names) => {
    const down = names.split(" and ")
    const result = runWithLoad("page", down.map((server) => `crash:${server}@0+13s`).join())
    const sent = facts(Sent).filter(({ purpose }, { time }) => purpose === "first" && time > 2000)
    const shares = [...Map.groupBy(collect(sent, result), ({ server }) => server).values()].map(({ length }) => length)
    expect(shares).toHaveLength(4 - down.length)
    expect(Math.max(...shares) - Math.min(...shares)).toBeLessThanOrEqual(1)
  })

  const slowServers = [1, 2, 3, 4].map((nth) => `slow-cpu:server${nth}=100x@1s+9s`).join()
  it.for(["stall:db@1s+9s", "pause:db@1s+9s", slowServers])("all orders succeed soon after %s", (text) => {
    const later = returns(Site).map(({ outcome }, { time }) => (time > 11_200 ? outcome._tag : undefined))
    expect(new Set(collect(later, runWithLoad("order", text)))).toEqual(new Set(["ok"]))
  })
})

describe("a cart", () => {
  const incompleteCarts = (result: ReturnType<typeof play>) => figure(result, "carts that lack an item")

  it("in server memory is incomplete on 50 % of pages with 2 servers, and on 75 % with 4", () => {
    expect(figure(play("lost-session"), "carts shown")).toBe(100)
    expect(incompleteCarts(play("lost-session"))).toBe(50)
    expect(incompleteCarts(play("lost-session", { size: { servers: 4 } }))).toBe(75)
  })

  it("in a sticky session is lost when its server crashes", () => {
    const crash = faults("crash:server1@5s+1s")
    expect(incompleteCarts(play("lost-session", { design: { cart: "sticky" } }))).toBe(0)
    expect(incompleteCarts(play("lost-session", { design: { cart: "sticky" }, faults: crash }))).toBeGreaterThan(40)
    expect(incompleteCarts(play("lost-session", { design: { cart: "versioned" }, faults: crash }))).toBe(0)
  })

  it("loses an item in 4 of the 6 interleavings of two tabs", () => {
    // The latencies of the two tabs to and from the session store, in milliseconds.
    const orders = {
      "read write READ WRITE": [0, 0, 60, 0],
      "read READ write WRITE": [0, 40, 20, 40],
      "read READ WRITE write": [0, 60, 20, 0],
      "READ read write WRITE": [20, 0, 0, 60],
      "READ read WRITE write": [20, 40, 0, 40],
      "READ WRITE read write": [60, 0, 0, 0],
    }
    const lossyOrders = (cart: string) =>
      Object.entries(orders).flatMap(([order, [request, response, REQUEST, RESPONSE]]) => {
        const latencies = faults(
          `latency:server1->sessions=${request}ms@2900+900,latency:sessions->server1=${response}ms@2900+900,` +
            `latency:server2->sessions=${REQUEST}ms@2900+900,latency:sessions->server2=${RESPONSE}ms@2900+900`,
        )
        return incompleteCarts(play("lost-cart-update", { design: { cart }, faults: latencies })) === 0 ? [] : [order]
      })
    expect(lossyOrders("last-write-wins")).toEqual(Object.keys(orders).slice(1, 5))
    expect(lossyOrders("versioned")).toEqual([])
  })
})
