/** The load balancers: failure detection time, slow start, and where carts are stored. */
import { describe, expect, it } from "vitest"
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
