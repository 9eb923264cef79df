/**
 * `snowglobe diff A B`: two runs side by side, from where they part. It ends in 0 where the runs are the same, whatever their
 * inputs are, in 1 where they differ, and in 2 where they were stopped before they did.
 */
import * as Console from "effect/Console"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import { diff as compare, type Difference, formatDiff, readable } from "#report"
import * as flags from "../flags.ts"
import { recordedIn } from "../input.ts"
import { knownScenarios } from "../load/catalogue.ts"
import { exitWith } from "../process/exit-code.ts"
import { play, recordedTime } from "../run-with-limits.ts"
import { root } from "./root.ts"

/** As plain data; of the rows only those in which the runs differ. */
const diffJson = (difference: Difference) => {
  const { before: _, rows: __, ...rest } = difference
  return { ...rest, rows: readable(difference).filter(({ mark }) => mark !== "=") }
}

export const diff = Command.make(
  "diff",
  {
    a: Argument.String("a").pipe(Argument.withDescription("A token, or a file that --save wrote")),
    b: Argument.String("b").pipe(Argument.withDescription("The token or file to compare it with")),
    ...flags.limits,
    json: flags.json,
  },
  Effect.fnUntraced(function* ({ a, b, json, ...limits }) {
    const { ascii, load } = yield* root
    const scenarios = yield* knownScenarios(load)
    const [one, other] = [yield* recordedIn(a, scenarios), yield* recordedIn(b, scenarios)]
    const first = yield* play(one.scenario, one.input, limits, recordedTime)
    const second = yield* play(other.scenario, other.input, limits, recordedTime)
    const difference = compare(first, second)
    yield* Console.log(json ? JSON.stringify(diffJson(difference)) : formatDiff(difference, { ascii }).join("\n"))
    // Of runs that were stopped nobody knows whether they would have parted later.
    const isWhole = first.outcome !== "stopped" && second.outcome !== "stopped"
    yield* exitWith(!difference.same ? 1 : isWhole ? 0 : 2)
  }),
).pipe(
  Command.withDescription("Compare two runs and show where they diverge"),
  Command.withExamples([
    { description: "Compare two files that --save wrote", command: "npx snowglobe diff before.json after.json" },
  ]),
)
