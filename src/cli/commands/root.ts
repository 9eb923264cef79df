/**
 * `snowglobe` without a command opens the terminal UI. Without a terminal it prints an introduction: an outage loses a confirmed order, and
 * another design survives the same outage. The introduction exits with 0 despite the violation.
 */

import * as Console from "effect/Console"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { cardOf, formatCard } from "#search/report"
import { parseFaults, type RunResult, run } from "#simulator/run"
import { commandLine, flag, launcher } from "#simulator/text"
import * as flags from "../flags.ts"
import { knownCourse, knownScenarios } from "../load/catalogue.ts"
import { checkOutputFlag } from "../output/files.ts"
import { find } from "../parsers.ts"
import { openTui, supportsTui } from "../terminal-ui.ts"
import { accept, refuse } from "../usage.ts"

const seed = 1

/** The first minute as text: the cluster, the card of a lost region, and what to run next. */
const formatIntroduction = (result: RunResult): readonly string[] => {
  const { name, card: spec } = result.scenario
  const card = cardOf(result)
  const withFault = ["run", name, ...flag("faults", spec?.faults)]
  const commands = [withFault, [...withFault, ...flag("design", spec?.prefer)], ["shake", name], ["list"]]
  return [
    "SNOWGLOBE  a distributed system you can hold in your hand, and shake.",
    "",
    "Customers place orders in a cluster of 3 regions. An order passes 5 systems:",
    "",
    "  1 GeoDNS sends the customer to the nearest region.",
    "  2 A hash ring picks the shard of the order.",
    "  3 That shard commits the order in its replicated WAL, and confirms it.",
    "  4 A queue delivers the order to every region.",
    '  5 A projection adds it to the page "my orders".',
    "",
    "In this design, a shard confirms an order before it copies it to the other",
    "regions. Now the region us-east goes down. Can a confirmed order be lost?",
    "",
    ...(card === undefined ? [] : formatCard(card, { width: 80 })),
    "",
    "Try it yourself:",
    ...commands.map((args) => `  ${commandLine(args)}`),
  ]
}

export const root = Command.make("snowglobe", { save: flags.save }).pipe(
  Command.withSharedFlags({
    ascii: flags.toggle("ascii", "Print only ASCII characters"),
    load: Flag.String("load").pipe(
      Flag.withMetavar("FILE"),
      Flag.withDescription(
        "Load the systems, scenarios, lessons, course and consistency models that your module exports (repeatable)",
      ),
      Flag.atLeast(0),
    ),
  }),
  Command.withHandler(({ ascii, load, save: file }) =>
    Effect.gen(function* () {
      const scenarios = yield* knownScenarios(load)
      yield* checkOutputFlag(file)
      const scenario = yield* accept(find("scenario", "cluster/first-minute", scenarios))
      const tour = { _tag: "run", scenario, session: { seed } } as const
      const first = (yield* knownCourse(load)) === undefined ? tour : "lessons"
      if (supportsTui()) return yield* openTui(first, { scenarios, ascii, save: file, load })
      if (Option.isSome(file))
        return yield* refuse("--save without a command needs an interactive terminal; use run SCENARIO --save FILE")
      const faults = yield* accept(parseFaults(scenario.card?.faults ?? "none"))
      const lines = formatIntroduction(run(scenario, { ...scenario.script(seed), faults }))
      yield* Console.log(lines.join("\n"))
    }),
  ),
  Command.withDescription(
    "A deterministic simulator for distributed systems. Without a command, it opens the terminal UI.",
  ),
  Command.withExamples([
    { description: "List the scenarios", command: `${launcher} list` },
    { description: "Run one of them", command: `${launcher} run replication/failover` },
    { description: "Search for a counterexample", command: `${launcher} shake replication/storm --design ack=local` },
  ]),
)
