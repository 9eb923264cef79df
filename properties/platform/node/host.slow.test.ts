/** No silent difference from Node: each probe of host-probes.cjs has the result of real Node, or the run names what is not simulated. */
import { execFileSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { networkInterfaces } from "node:os"
import { join } from "node:path"
import { beforeAll, describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { Kind, outsidePromises } from "#simulator/kernel"
import { defineScenario, run } from "#simulator/run"
import { projects } from "./programs.ts"

const project = projects()

const files = {
  "main.cjs": readFileSync(join(import.meta.dirname, "../../support/fixtures/node/host-probes.cjs"), "utf8"),
  "state.json": "1",
  "removed.js": "",
  "hidden.json": "0",
  "old/index.js": "module.exports = require('./inner/value')",
  "old/inner/value.js": "module.exports = 'moved'",
  "node_modules/installed/index.js": "module.exports = 'installed'",
}

/** The probes that differ, each with what the run names. */
const named: Readonly<Record<string, string>> = {
  "process.chdir": "process.chdir",
  "process.setuid": "process.setuid",
  "/dev/null": "the file /dev/null",
  "/proc": "the file /proc/self/status",
  "/etc/hosts": "the file /etc/hosts",
  "fs.watch": "watch of node:fs",
  "fs.symlink": "symlink of node:fs",
  "fs.promises.link": "link of node:fs/promises",
  "fs.promises.glob": "glob of node:fs/promises",
  "fs.statfs": "statfsSync of node:fs",
  "a Unix domain socket": "a Unix domain socket",
  "dns.lookupService": "lookupService of node:dns/promises",
  "Module.findPackageJSON": "findPackageJSON of node:module",
  execFile: "execFile of node:child_process",
  spawn: "spawn of node:child_process",
  spawnSync: "spawnSync of node:child_process",
}

type Results = Readonly<Record<string, unknown>>

const addresses = Object.values(networkInterfaces()).flat()
const isUsualHost =
  process.platform === "linux" &&
  addresses.some((each) => each?.address === "::1") &&
  addresses.some((each) => each?.family === "IPv4" && !each.internal)

describe.skipIf(!isUsualHost)("what servers commonly use", () => {
  let [real, simulated]: Results[] = []
  let warnings: readonly string[]

  beforeAll(async () => {
    const cwd = project(files)
    const options = { cwd, env: { PATH: process.env.PATH }, input: "", stdio: "pipe" } as const
    real = JSON.parse(String(execFileSync(process.execPath, ["main.cjs", "--port=80", "--print"], options)))
    const system = defineNodeSystem({
      name: "probes",
      description: "A program probes its host.",
      nodes: { app: { program: join(project(files), "main.cjs"), args: ["--port=80", "other"] } },
      invariants: () => ({}),
    })
    const scenario = defineScenario({ system, name: "probes/all", script: { calls: [], calmAt: 5000, until: 6000 } })
    const result = await outsidePromises(() => run(scenario, scenario.script(1)))
    expect(result.defect ?? result.invariants[0]?.violation).toBeUndefined()
    const facts = [...result.trace].flatMap(({ kind, value }) => (kind === Kind.fact ? [Object(value)] : []))
    simulated = facts.find(({ name }) => name === "results")?.value
    warnings = result.warnings
  })

  it("has the results of real Node", () => {
    const others = (results: Results = {}) => Object.entries(results).filter(([name]) => !(name in named))
    expect(others(real).filter(([, value]) => /^throws/.test(String(value)))).toEqual([
      ["dns.setServers with a name", "throws ERR_INVALID_IP_ADDRESS"],
      ["dns.setDefaultResultOrder with another word", "throws ERR_INVALID_ARG_VALUE"],
      ["require of a removed file", "throws MODULE_NOT_FOUND"],
    ])
    expect(others(real).length).toBeGreaterThan(30)
    expect(Object.fromEntries(others(simulated))).toEqual(Object.fromEntries(others(real)))
  })

  it("or fails, and is named with its line", () => {
    for (const name of Object.keys(named)) expect(simulated?.[name], name).not.toEqual(real?.[name])
    const names = warnings.map((warning) => /not simulated: (.*) at .*main\.cjs:\d+/s.exec(warning)?.[1])
    expect(names.sort()).toEqual(Object.values(named).sort())
  })
})
