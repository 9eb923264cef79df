/** What a hand-written property relies on: typed calls, generated faults, and a command that shows its failure. */
import { execFileSync, spawnSync } from "node:child_process"
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import {
  anyFault,
  defineScenario,
  defineSystem,
  Events,
  faultSchedule,
  run,
  type ScriptFault,
  scenarioOf,
} from "snowglobe"
import { formatRun } from "snowglobe/report"
import { systems } from "snowglobe/systems"
import { expect, it, onTestFinished } from "vitest"
import { portableCommand } from "#search"
import { faultsOverBudget, resolveParts } from "#simulator/run"
import { replication } from "#systems/replication"
import { runCliInline } from "../../cli/run-cli.ts"
import { runs } from "../../support/thorough/scale.ts"

const root = join(import.meta.dirname, "../../..")
const times = { calmAt: 1000, until: 3000 }
const simulate = (faults: readonly ScriptFault[], options = {}) => {
  const calls = [{ at: 100, client: 1, call: { _tag: "write", key: 0 } }] as const
  const scenario = defineScenario({ system: replication, ...options, script: { calls, faults, ...times } })
  return run(scenario, scenario.script(1))
}

it("a wrong call does not compile", () => {
  const calls = [{ at: 0, client: 1, call: { _tag: "wirte", key: 0 } }] as const
  // @ts-expect-error: the system has no such call
  expect(() => defineScenario({ system: replication, script: { calls, ...times } }).script(1)).toThrow("wirte")
})

it.for(systems)("a schedule of faults is valid for $name, which tolerates it", (system) =>
  fc.assert(
    fc.property(faultSchedule(system, { until: 1000 }), (faults) => {
      const scenario = defineScenario({ system, script: { calls: [], faults, ...times } })
      const input = scenario.script(1)
      expect(input.faults).toHaveLength(faults.length)
      for (const part of resolveParts(scenario, input))
        expect(faultsOverBudget(part, input.faults, input.calmAt).size).toBe(0)
    }),
    { numRuns: runs(20) },
  ),
)

it("refuses constraints that no fault meets", () =>
  expect(() => anyFault(replication, { targets: ["n1", "n9"], until: 10 })).toThrow("no fault that matches n9"))

it("a failed property shrinks its faults, and prints the command for the shrunk run", async () => {
  const schedule = faultSchedule(replication, { kinds: ["pause", "crash"], until: 1000 })
  const property = fc.property(
    schedule,
    (faults) => !simulate(faults).input.faults.some(({ kind }) => kind === "crash"),
  )
  const shrunk = simulate([{ kind: "crash", target: "n1", at: 0, for: 1 }])
  await expect(fc.assert(property, { seed: 1 })).rejects.toHaveProperty(
    "cause.message",
    expect.stringContaining(`${portableCommand(shrunk)} --tui`),
  )
})

const generatedRun = fc.tuple(
  faultSchedule(replication, { until: 1000 }),
  fc.record({
    name: fc.constantFrom("replication/storm", "replication/lost-write", "my/own"),
    design: fc.record({ read: fc.constantFrom("any", "confirmed") }),
    parameters: fc.record({ nodes: fc.integer({ min: 3, max: 5 }), lag: fc.nat(50) }),
    topology: fc.record({ sync: fc.nat(20).map((max) => [0, max]) }),
  }),
)

const replaysWith = (invoke: (args: string[]) => Promise<string>) =>
  fc.asyncProperty(generatedRun, async (given) => {
    const result = simulate(...given)
    const args = portableCommand(result)?.split(" ").slice(2) ?? []
    expect(JSON.parse(await invoke([...args, "--json"]))).toMatchObject({
      recorded: result.digest.slice(0, 8),
      changed: false,
    })
  })

it("the command of a generated scenario reproduces its digest", () =>
  fc.assert(
    replaysWith(async (args) => (await runCliInline(...args)).out),
    { numRuns: runs(8), endOnFailure: true },
  ))

it("so it does in a new process", { tags: "slow" }, () =>
  fc.assert(
    replaysWith(async (args) => `${spawnSync(process.execPath, [join(root, "src/bin/snowglobe"), ...args]).stdout}`),
    { numRuns: runs(2), endOnFailure: true },
  ),
)

it("the events of a run that died throw its error, and a system in a test file gets no command", () => {
  const nodes = { server: { count: 1, program: () => Effect.die("oops") } }
  const scenario = scenarioOf(defineSystem({ name: "dies", description: "It dies.", nodes, invariants: {} }))
  const result = run(scenario, scenario.script(1))
  expect(() => Events.collect(Events.starts, result)).toThrow(/ended in an error.*oops/)
  expect(portableCommand(result)).toBeUndefined()
})

const created = 'defineSystem({ name: "mine" })'

it.for<[boolean, string]>([
  [true, `export const mine = ${created}`],
  [true, `export default ${created}`],
  [true, `exports.mine = ${created}`],
  [true, `const mine = ${created}\nexport { mine }`],
  [true, `const mine = ${created}\nexport const all = [mine]`],
  [true, `const mine = ${created}\nexport const crash = defineScenario({ system: mine })`],
  [true, `export const mine = ${created}\nconst other = defineSystem({ name: "other" })`],
  [false, `const mine = ${created}\nexport const other = defineSystem({ name: "other" })`],
  [false, `const mine = ${created}\nconst crash = defineScenario({ system: mine })`],
  [false, `const mine = ${created}\nexport const check = () => holds(mine)`],
  [false, `const mine = ${created}\nexport const fixtures = { mine }`],
  [false, `const mine = ${created}\nexport type Mine = typeof mine`],
  [false, `export const create = (bug) => ${created}\nexport const mine = create(false)`],
  [false, `export const mine = ${created}\nexport function create() {\n  return ${created}\n}`],
])("there is a command only if `--load` gets the very same system: %s for %j", ([isPrinted, source]) => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, "mine.ts")
  writeFileSync(file, source)
  const system = defineSystem({ name: "mine", description: "It is idle.", nodes: { n: Effect.void }, invariants: {} })
  const scenario = scenarioOf({ ...system, file })
  const result = run(scenario, scenario.script(1))
  expect(portableCommand(result) !== undefined).toBe(isPrinted)
  expect(formatRun(result).join().includes("--load")).toBe(isPrinted)
})

it("the demo runs under tsx, and is refused in a clone whose sources are newer than its build", {
  tags: "slow",
}, () => {
  const args = ["node_modules/tsx/dist/cli.mjs", "demos/lose-a-region.ts"]
  expect(`${execFileSync(process.execPath, args, { cwd: root })}`).toMatch(/hits us-east.*calls succeed.*holds: /s)
  const cwd = mkdtempSync(join(tmpdir(), "snowglobe-"))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  for (const name of ["dist", "src/setup", "package.json", "package-lock.json", "demos/lose-a-region.ts"])
    cpSync(join(root, name), join(cwd, name), { recursive: true })
  symlinkSync(join(root, "node_modules"), join(cwd, "node_modules"), "junction")
  writeFileSync(join(cwd, "src/new.ts"), "")
  expect(spawnSync(process.execPath, args, { cwd, encoding: "utf8" })).toMatchObject({
    status: 3,
    stderr: expect.stringMatching(/^.*run npm run prepare.*\n$/),
  })
})
