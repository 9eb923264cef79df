/** Tests that a time, a duration or a name that the user wrote is kept or refused, and never changed silently. */
import * as Result from "effect/Result"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { lessons } from "#lessons"
import { shake } from "#search"
import {
  decodeToken,
  defineScenario,
  findByName,
  formatFaults,
  Run,
  type RunResult,
  replayCommand,
  run,
  type Scenario,
  type Script,
  scenarioOf,
  withFaults,
} from "#simulator/run"
import { type Fault, type FaultKind, faultKinds, faultShape, Kind } from "#simulator/world"
import { scenarios } from "#systems"
import { oneNode } from "../../../demos/register.ts"
import { parseTalk } from "../../../src/cli/talk/talk-file.ts"
import * as library from "../../../src/index.ts"
import { isViolatedOnlyAtEnd } from "../../../src/ui/session/opening.ts"
import { Session } from "../../../src/ui/session/session.ts"
import { runCli, runCliJson } from "../../cli/run-cli.ts"
import { runs } from "../../support/thorough/scale.ts"

const second = 1_000_000
const storm = scenarioOf(oneNode)
const script = storm.script(1)

const targets = {
  link: "server->c1",
  node: "server",
  nodes: "server",
  groups: "server|c1",
  message: "",
  region: "east",
}

/** Every kind of fault that has a duration. The register has no CPU work to slow down. */
const lasting = (Object.keys(faultKinds) as FaultKind[]).filter(
  (kind) => !faultShape(kind).instant && kind !== "slow-cpu",
)

const faultOf = (kind: FaultKind, at: number, duration: number): Fault => {
  const { targetKind, unit, scheduled } = faultShape(kind)
  return {
    id: "f",
    kind,
    target: targets[targetKind],
    at,
    for: duration,
    ...(unit !== "none" && !scheduled && { value: 2 }),
  }
}

const time = fc.integer({ min: 1, max: 60 }).map((tenths) => (tenths * second) / 10)
const faults = fc.array(
  fc.tuple(fc.constantFrom(...lasting), time, time).map((each) => faultOf(...each)),
  { minLength: 1, maxLength: 3 },
)

const timesOf = ({ trace }: RunResult, kind: Kind): readonly number[] =>
  [...trace].filter((entry) => entry.kind === kind).map(({ at }) => at)

const sorted = (times: readonly number[]) => times.toSorted((a, b) => a - b)

describe("a fault of --faults", () => {
  it("begins and ends at the given times, unless it outlasts a given end and is refused", () =>
    fc.assert(
      fc.property(faults, fc.option(time, { nil: undefined }), (given, until) => {
        const base = until === undefined ? script : { ...script, until, calmAt: Math.min(script.calmAt, until) }
        const input = withFaults(storm, base, formatFaults(given), until !== undefined)
        const ends = given.map((fault) => fault.at + (fault.for ?? 0))
        expect(Result.isFailure(input)).toBe(until !== undefined && Math.max(...ends) > until)
        if (Result.isFailure(input)) return
        const result = run(storm, input.success)
        // A damaged disk can end the run early.
        fc.pre(result.outcome !== "defect")
        expect(timesOf(result, Kind.fault)).toEqual(sorted(given.map(({ at }) => at)))
        expect(timesOf(result, Kind.heal)).toEqual(sorted(ends))
      }),
      { numRuns: runs(60) },
    ))

  it.each([
    ["full", "full"],
    ["lie", "lying"],
  ] as const)("%s stays in force when a shorter one on the same disk ends", (kind, flag) => {
    const input = Result.getOrThrow(withFaults(storm, script, `${kind}:server@100+900,${kind}:server@200+100`))
    const running = new Run(storm, input)
    const states = [0.5 * second, 1.1 * second].map((at) => {
      running.advance(at)
      return running.world.directory.node("server")?.disk[flag]
    })
    running.stop()
    expect(states).toEqual([true, false])
  })

  it("stall holds every write until the longer of two stalls ends", () => {
    const responses = (text: string) =>
      timesOf(run(storm, Result.getOrThrow(withFaults(storm, script, text))), Kind.return)
    expect(responses("stall:server@100+900,stall:server@200+100")).toEqual(responses("stall:server@100+900"))
  })

  it.each(["upgrade:*=20s@1s", "swizzle:*=20s@1s", "late:c1->server#w1=20s@1s"])(
    "%s postpones the recovery phase",
    (text) => {
      expect(Result.getOrThrow(withFaults(storm, script, text)).calmAt).toBe(21 * second)
    },
  )

  it("is refused if the run would last more than 24 hours", () => {
    expect(withFaults(storm, script, "crash:server@1s+1440m")).toMatchObject({
      failure: expect.stringContaining("24 hours"),
    })
  })

  it("appears in a replay command only if that gives the same input", () => {
    const long = Result.getOrThrow(withFaults(storm, script, "crash:server@1s+9s"))
    expect(replayCommand(run(storm, long))).toMatch(/ --faults crash:server@1s\+9s$/)
    expect(replayCommand(run(storm, { ...script, faults: long.faults }))).toMatch(/ replay sg1\./)
  })

  it("is kept in the terminal UI, even if the session does not extend the script", () => {
    const scenario = scenarios.find(isViolatedOnlyAtEnd) as Scenario
    const { calmAt, core } = scenario.script(1)
    const fault = { ...faultOf("crash", second, calmAt), target: core[0] as string }
    expect(new Session(scenario, { faults: [fault] }).run.input.calmAt).toBe(second + calmAt)
  })

  it("is kept in a talk, where a # inside a word does not begin a note", () => {
    const line = "run replication/lost-write --faults crash:n1@1s+60s,drop:n1->n2#w1@1s # Ask about C#."
    expect(Result.getOrThrow(parseTalk(line, lessons, scenarios))).toMatchObject([
      { note: "Ask about C#.", input: { calmAt: 61 * second, faults: [{ kind: "crash" }, { target: "n1->n2#w1" }] } },
    ])
  })
})

describe("the command line", () => {
  const name = "replication/lost-write"

  it("keeps a long crash and the end of the run, also in the token", async () => {
    const { json } = await runCliJson("run", name, "--faults", "crash:n1@1s+12s", "--until", "20s")
    const { input } = Result.getOrThrow(decodeToken(json.token, scenarios))
    const result = run(findByName(scenarios, name) as Scenario, input)
    expect([timesOf(result, Kind.heal), result.virtualMicros]).toEqual([[13 * second], 20 * second])
  })

  it.each([
    [["run", name, "--faults", "crash:n1@1s+60s", "--until", "30s"], "lasts until 61s, but the run ends at 30s"],
    [["run", name, "--tui", "--max-events", "5"], "--tui and --max-events cannot be combined"],
    [["lesson", "1", "--picks", "a", "--faults", "crash:n1@1s"], "--picks and --faults cannot be combined"],
    [["lesson", "1", "--prove", "--answers", "a"], "--prove and --answers cannot be combined"],
    [["lesson", "1", "--tui"], "--tui needs an interactive terminal"],
    [["present", "--notes", "--rehearse"], "--notes and --rehearse cannot be combined"],
    [["--save", "session.json"], "--save without a command needs an interactive terminal"],
  ])("refuses %j instead of ignoring a part of it", async (args, message) => {
    expect(await runCli(...args)).toEqual({ code: 3, out: "", err: [expect.stringContaining(message)] })
  })
})

describe("the library", () => {
  it.each<readonly [Partial<Script>, string]>([
    [{ faults: "crash:server@500+600" }, "crash:server@500ms+600ms outlasts calmAt"],
    [{ faults: "bounce:server@2s" }, "bounce:server@2s outlasts calmAt"],
    [{ faults: "crash:sever@500" }, "unknown node 'sever'"],
    [{ calmAt: undefined as never }, "calmAt is undefined; give a time in milliseconds"],
    [{ until: 900 }, "before calmAt"],
    [{ calls: [{ at: 2000, client: 1, call: { _tag: "read" } }] }, "the call at 2000 ms is not before calmAt"],
    [
      { calls: [{ at: 500, client: 1, call: { _tag: "read" } }], calmAt: 500 },
      "the call at 500 ms is not before calmAt",
    ],
  ])("refuses a script with %j", (change, message) => {
    const scenario = defineScenario({ system: oneNode, script: { calls: [], calmAt: 1000, until: 5000, ...change } })
    expect(() => scenario.script(1)).toThrow(message)
  })

  it("refuses a misspelled design or node instead of running without it", async () => {
    const design = { write: "in-memroy" }
    const misdirected = { ...script, faults: [{ ...faultOf("crash", 1, 1), target: "sever" }] }
    expect(() => shake(storm, { seed: 1, numRuns: 1, design })).toThrow("did you mean in-memory?")
    expect(() => library.run(storm, { ...script, design })).toThrow("did you mean in-memory?")
    expect(() => library.run(storm, misdirected)).toThrow("unknown node 'sever'")
    await expect(library.holds(storm, { examples: [[misdirected]] })).rejects.toThrow("unknown node 'sever'")
  })
})
