/**
 * `snowglobe` alone: the screen, or where there is no terminal the first minute in plain text. A running log, a fault that kills an acknowledged write, and the
 * same fault survived under the other design. It ends in 0 whatever was broken, since nobody asked for a verdict; the
 * verdicts are printed all the same.
 */
import * as Console from "effect/Console"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import { formatStory } from "#report"
import { asciiOnly, type Input, parseFaults, type RunResult, run, type Scenario } from "#run"
import { save } from "../flags.ts"
import { knownScenarios } from "../load/catalogue.ts"
import { hasScreen, screen } from "../terminal-ui.ts"
import { accept, find } from "../usage.ts"

const seed = 1
const pressed = "crash:n1@3s"
const sound = { ack: "quorum", promote: "fenced" }

const design = (chosen: Readonly<Record<string, string>>): string =>
  Object.entries(chosen)
    .map(([choice, value]) => `${choice}=${value}`)
    .join(" ")

const figure = (result: RunResult, name: string): string => {
  const found = result.figures.find((each) => each.name === name)
  return found === undefined ? "none" : `${found.value} ${found.unit}`
}

/** The verdict on what the scenario is about, and what the design cost. */
const verdict = (result: RunResult, name: string | undefined): readonly string[] => {
  const invariant = result.invariants.find((each) => each.name === name)
  const sign = invariant?.verdict === "violated" ? "✗" : "✔"
  return [
    `  ${sign} ${invariant?.description}`,
    `    acknowledged writes lost: ${figure(result, "RPO").split(" ")[0]} · median write latency: ${figure(result, "write p50")}`,
  ]
}

const tellFirstMinute = (
  scenario: Scenario,
  before: RunResult,
  broken: RunResult,
  kept: RunResult,
): readonly string[] => [
  "SNOWGLOBE  a distributed system you can hold in your hand, and shake.",
  "",
  "The primary n1 replicates a log to n2 and n3. Client c1 writes, and c2 reads.",
  `n1 acknowledges a write as soon as it is on its own disk (${design(scenario.parts[""]?.design ?? {})}).`,
  "",
  ...formatStory(before, 3_000_000),
  "",
  "Now n1 crashes. Does every acknowledged write survive?",
  "",
  ...formatStory(broken).slice(formatStory(before, 3_000_000).length),
  "",
  ...verdict(broken, scenario.about[0]),
  "",
  `The same crash, but n1 now waits for a quorum (${design(sound)}):`,
  "",
  ...formatStory(kept),
  "",
  ...verdict(kept, scenario.about[0]),
  "",
  "Try it yourself:",
  `  npx snowglobe run ${scenario.name} --faults ${pressed}`,
  `  npx snowglobe shake replication/storm --design ack=local`,
  "  npx snowglobe list",
]

export const root = Command.make("snowglobe", { save }).pipe(
  Command.withSharedFlags({
    ascii: Flag.Boolean("ascii").pipe(
      Flag.withoutNegation,
      Flag.withDefault(false),
      Flag.withDescription("Print only ASCII characters"),
    ),
    load: Flag.String("load").pipe(
      Flag.withMetavar("FILE"),
      Flag.withDescription("Load the systems, scenarios and lessons that your module exports (repeatable)"),
      Flag.atLeast(0),
    ),
  }),
  Command.withHandler(({ ascii, load, save: file }) =>
    Effect.gen(function* () {
      const scenarios = yield* knownScenarios(load)
      const scenario = yield* accept(find("scenario", "replication/lost-write", scenarios))
      if (hasScreen()) return yield* screen(scenario, { scenarios, session: { seed }, ascii, save: file, load })
      const story = scenario.story(seed)
      const faults = yield* accept(parseFaults(pressed))
      const struck: Input = { ...story, faults: [...story.faults, ...faults] }
      const told = tellFirstMinute(
        scenario,
        run(scenario, story),
        run(scenario, struck),
        run(scenario, { ...struck, design: sound }),
      )
      yield* Console.log((ascii ? asciiOnly(told) : told).join("\n"))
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
