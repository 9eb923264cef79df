/** Fixtures for lifecycle.test.ts and lifecycle.slow.test.ts. */
import { existsSync, writeFileSync } from "node:fs"
import { connect, createServer, type Socket } from "node:net"
import * as fc from "fast-check"
import { defineNodeSystem, type NodeSystemSpec } from "#platform/node"
import { outsidePromises } from "#simulator/kernel"
import { always } from "#simulator/kit"
import { defineScenario, readyAt, type Scenario } from "#simulator/run"
import { sleep } from "../network/simulate.ts"

export type Spec = NodeSystemSpec<never, Record<never, never>, string, { call: null }>

export const echo = (onData = () => {}) =>
  createServer((socket) =>
    socket
      .on("error", () => {})
      .on("data", (data) => socket.write(data))
      .on("data", onData),
  ).listen(7)

/** A connection whose errors are uncaught exceptions, like that of a database driver without a listener. */
export const open = (host: string, port = 7) =>
  connect(port, host).on("end", () => Promise.reject(new Error("terminated")))
export const query = (socket: Socket, text = "?") =>
  new Promise<string>((resolve) => socket.once("data", (data) => resolve(`${data}`)).write(text))

const callApp = () =>
  new Promise((resolve, reject) => {
    const socket = connect(7, "app").on("error", reject).on("end", reject)
    void query(socket)
      .then(resolve)
      .then(() => socket.destroy())
  })

export const scenarioWith = (nodes: Spec["nodes"], more: Partial<Spec> = {}) =>
  defineScenario({
    system: defineNodeSystem<string, { call: null }>({
      name: "test",
      description: "A test.",
      nodes,
      calls: { call: fc.constant(null) },
      client: () => ({ call: callApp }),
      invariants: () => ({}),
      ...more,
    }),
    storm: { operations: 8, faults: 8 },
  })

export const available: Partial<Spec> = { invariants: ({ available }) => ({ available: available("Calls succeed.") }) }

export const db = () => void echo()
export const sleeping = (millis: () => number) => () => sleep(millis()).then(db)
export const polling = (millis: number) => async () => {
  for (const socket = open("db"); ; await (millis > 0 && sleep(millis))) await query(socket)
}

/** A server whose first start writes a marker, and its data 30 ms later. A restart in between violates `hasData`. */
export const setsUp = async (
  { record }: { readonly record: (name: string, value: unknown) => void },
  listensAfter = 0,
) => {
  if (!existsSync("/marker")) {
    writeFileSync("/marker", "")
    await sleep(30)
    writeFileSync("/data", "")
  }
  record("started", existsSync("/data"))
  if (listensAfter > 0) await sleep(listensAfter)
  echo()
}
export const hasData: Spec["invariants"] = ({ facts }) => ({
  "has-data": always("A node has its data.", ({ on, check }) => on(facts("started"), (has) => check(has === true))),
})

export const readyMillis = (scenario: Scenario) => outsidePromises(() => readyAt(scenario, scenario.script(1)) / 1000)
