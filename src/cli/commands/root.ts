/**
 * `snowglobe` without a command opens the terminal UI. Without a terminal it prints an introduction: a crash loses an acknowledged write, and
 * another design survives the same crash. The introduction exits with 0 despite the violation.
 */

import * as Console from "effect/Console"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { spellDesign } from "#kit"
import { formatTimeline } from "#report"
import { asciiOnly, type Input, parseFaults, type RunResult, run, type Scenario } from "#run"
import * as flags from "../flags.ts"
import { knownScenarios } from "../load/catalogue.ts"
import { checkOutputFlag } from "../output/files.ts"
import { openTui, supportsTui } from "../terminal-ui.ts"
import { accept, find, refuse } from "../usage.ts"

const seed = 1
const crash = "crash:n1@3s"
const correctDesign = { ack: "quorum", promote: "fenced" }

const formatMetric = (result: RunResult, name: string): string => {
  const found = result.metrics.find((each) => each.name === name)
  return found === undefined ? "none" : `${found.value} ${found.unit}`
}

/** Formats the verdict of the named invariant, with the design's data loss and write latency. */
const formatVerdict = (result: RunResult, name: string | undefined): readonly string[] => {
  const invariant = result.invariants.find((each) => each.name === name)
  const sign = invariant?.verdict === "violated" ? "✗" : "✔"
  return [
    `  ${sign} ${invariant?.description}`,
    `    acknowledged writes lost: ${formatMetric(result, "RPO").split(" ")[0]} · median write latency: ${formatMetric(result, "write p50")}`,
  ]
}

const formatIntroduction = (
  scenario: Scenario,
  before: RunResult,
  violated: RunResult,
  survived: RunResult,
): readonly string[] => [
  "SNOWGLOBE  a distributed system you can hold in your hand, and shake.",
  "",
  "The primary n1 replicates a log to n2 and n3. Client c1 writes, and c2 reads.",
  `n1 acknowledges a write as soon as it is on its own disk (${spellDesign(scenario.parts[""]?.design ?? {})}).`,
  "",
  ...formatTimeline(before, 3_000_000),
  "",
  "Now n1 crashes. Does every acknowledged write survive?",
  "",
  ...formatTimeline(violated).slice(formatTimeline(before, 3_000_000).length),
  "",
  ...formatVerdict(violated, scenario.about[0]),
  "",
  `The same crash, but n1 now waits for a quorum (${spellDesign(correctDesign)}):`,
  "",
  ...formatTimeline(survived),
  "",
  ...formatVerdict(survived, scenario.about[0]),
  "",
  "Try it yourself:",
  `  npx snowglobe run ${scenario.name} --faults ${crash}`,
  `  npx snowglobe shake replication/storm --design ack=local`,
  "  npx snowglobe list",
]

export const root = Command.make("snowglobe", { save: flags.save }).pipe(
  Command.withSharedFlags({
    ascii: flags.toggle("ascii", "Print only ASCII characters"),
    load: Flag.String("load").pipe(
      Flag.withMetavar("FILE"),
      Flag.withDescription("Load the systems, scenarios, lessons and models that your module exports (repeatable)"),
      Flag.atLeast(0),
    ),
  }),
  Command.withHandler(({ ascii, load, save: file }) =>
    Effect.gen(function* () {
      const scenarios = yield* knownScenarios(load)
      yield* checkOutputFlag(file)
      const scenario = yield* accept(find("scenario", "replication/lost-write", scenarios))
      if (supportsTui()) return yield* openTui(scenario, { scenarios, session: { seed }, ascii, save: file, load })
      if (Option.isSome(file))
        return yield* refuse("--save without a command needs an interactive terminal; use run SCENARIO --save FILE")
      const script = scenario.script(seed)
      const faults = yield* accept(parseFaults(crash))
      const crashed: Input = { ...script, faults: [...script.faults, ...faults] }
      const lines = formatIntroduction(
        scenario,
        run(scenario, script),
        run(scenario, crashed),
        run(scenario, { ...crashed, design: correctDesign }),
      )
      yield* Console.log((ascii ? asciiOnly(lines) : lines).join("\n"))
    }),
  ),
  Command.withDescription(
    "A deterministic simulator for distributed systems. Without a command, it opens the terminal UI.",
  ),
  Command.withExamples([
    { description: "List the scenarios", command: "npx snowglobe list" },
    { description: "Run one of them", command: "npx snowglobe run replication/failover" },
    { description: "Search for a counterexample", command: "npx snowglobe shake replication/storm --design ack=local" },
  ]),
)
