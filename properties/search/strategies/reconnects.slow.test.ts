/** The search makes one client reconnect several times, also while the server still has its old connection. */
import { connect, createServer, type Socket } from "node:net"
import { expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { executeBatchRun, targetedRun } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { progresses } from "#simulator/kit"
import { defineScenario } from "#simulator/run"
import { scheduleOf } from "../../../src/search/schedule.ts"

/** Sends to its latest subscriber. From the third connection on, the flawed server unsubscribes it when an older connection closes. */
const publisher = (isFixed: boolean) => () => {
  let subscriber: Socket | undefined
  let connections = 0
  createServer((socket) => {
    connections++
    subscriber?.destroy()
    subscriber = socket.resume().on("error", () => {})
    socket.on("close", () => {
      if (subscriber === socket || (!isFixed && connections >= 3)) subscriber = undefined
    })
  }).listen(7)
  setInterval(() => subscriber?.write("news"), 400)
}

/** The verdicts of as many runs of the strategy as a search makes in 200 runs. */
const verdictsOf = (isFixed: boolean) => {
  const system = defineNodeSystem({
    name: "news",
    description: "A subscriber reconnects to a publisher.",
    nodes: {
      publisher: publisher(isFixed),
      subscriber: ({ record }) => {
        const subscribe = () =>
          connect(7, "publisher")
            .on("data", () => record("receives"))
            .on("error", () => {})
            .on("close", () => setTimeout(subscribe, 20))
        subscribe()
      },
    },
    invariants: ({ facts }) => ({
      receives: progresses("The subscriber keeps receiving.", facts("receives")),
    }),
  })
  const scenario = defineScenario({ system })
  const cycle = scheduleOf(scenario)
  const length = (200 * cycle.filter((name) => name === "reconnects").length) / cycle.length
  return outsidePromises(() =>
    Array.from({ length }, (_, nth) => {
      const next = targetedRun(scenario, (input) => input, 1, nth, "reconnects")
      return executeBatchRun(scenario, next).verdict
    }),
  )
}

it("finds a flaw that needs 2 reconnections and a half-open connection, and passes its fix", async () => {
  expect(await verdictsOf(false)).toContain("violated")
  expect(new Set(await verdictsOf(true))).toEqual(new Set(["holds"]))
})
