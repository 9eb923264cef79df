/** Runs each program in plain Node and in a simulation, and compares what it observes. */
import { execFileSync } from "node:child_process"
import net from "node:net"
import { hostname } from "node:os"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { sharedClasses } from "../../../src/platform/node/replacements.ts"
import { connectionProbes, probes } from "../../support/fixtures/node/replacement-probes.ts"
import { callOnce, simulate, sleep } from "../network/simulate.ts"

const system = defineNodeSystem({
  name: "probes",
  description: "A client runs small programs.",
  nodes: { idle: () => {} },
  client: "../../support/fixtures/node/replacement-probes.ts",
  calls: { probe: fc.constant(null) },
  invariants: () => ({}),
})

/** Snowglobe has wrapped the built-in modules of this process, so the program runs in another one. */
const inPlainNode = (name: string): unknown => {
  const url = new URL("../../support/fixtures/node/replacement-probes.ts", import.meta.url)
  const script = `import main from "${url}"; console.log(JSON.stringify(await main().probe(process.argv[1])))`
  const args = ["--no-warnings", "--input-type=module", "--eval", script, name]
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" }))
}

const compare = async (name: string) =>
  expect((await callOnce(system, "probe", name)).response).toEqual(inPlainNode(name))

describe("as in real Node", () => {
  it.each(Object.keys(probes))("%s", compare)
  // Other systems have only one loopback address.
  it.runIf(process.platform === "linux").each(Object.keys(connectionProbes))("%s", compare)
})

it.each([
  ["Socket", () => new (class extends net.Socket {})()],
  ["MessageChannel", () => new (class extends MessageChannel {})()],
])("refuses a subclass of the real %s, whose methods the simulated object would lack", async (name, create) => {
  const result = await simulate({ idle: () => {} }, () => void create())
  expect(result.response).toContain(`c1 used a subclass of ${name} at `)
})

it("gives a restarted node its former host name and pid", async () => {
  const ids: string[] = []
  const server = () => void ids.push(`${hostname()} ${process.pid}`)
  await simulate({ server }, () => sleep(1000), "crash:server@200+100")
  expect(ids).toEqual(["server 1", "server 1"])
})

// `BuiltIns` keeps and compares each of these classes forever, so new ones for each process would slow down all later runs.
it.each(sharedClasses)("all processes get the same classes from node:%s", async (module) => {
  const classes: unknown[][] = []
  const load = () => {
    const members = Object.entries(process.getBuiltinModule(`node:${module}`) as object)
    classes.push(members.filter(([name, value]) => /^[A-Z]/.test(name) && typeof value === "function"))
  }
  await simulate({ a: load, b: load }, () => sleep(1))
  expect(classes).toEqual([classes[0], classes[0]])
})
