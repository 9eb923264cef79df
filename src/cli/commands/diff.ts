/**
 * `snowglobe diff A B` shows two runs side by side from the point where they diverge. It exits with 0 if the runs are identical (even with
 * different inputs), 1 if they differ, and 2 if a run was stopped before they diverged.
 */

import * as Console from "effect/Console"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import { diff as compare, type Difference, diffRowsOf, formatDiff } from "#search/report"
import { launcher } from "#simulator/text"
import * as flags from "../flags.ts"
import { loadRecorded } from "../input.ts"
import { runWithLimits } from "../limits.ts"
import { knownScenarios } from "../load/catalogue.ts"
import { exitWith } from "../process/invocation.ts"
import { root } from "./root.ts"

/** The output of `--json`, which has only the rows in which the runs differ. */
const diffJson = (difference: Difference) => {
  const { before: _, rows: __, ...rest } = difference
  return { ...rest, rows: diffRowsOf(difference).filter(({ mark }) => mark !== "=") }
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
    const [one, other] = [yield* loadRecorded(a, scenarios), yield* loadRecorded(b, scenarios)]
    const first = yield* runWithLimits(one.scenario, one.input, limits, one.cpuLimit)
    const second = yield* runWithLimits(other.scenario, other.input, limits, other.cpuLimit)
    const difference = compare(first, second)
    yield* Console.log(json ? JSON.stringify(diffJson(difference)) : formatDiff(difference, { ascii }).join("\n"))
    if (difference.same === null) return yield* exitWith(2)
    yield* exitWith(difference.same ? 0 : 1)
  }),
).pipe(
  Command.withDescription("Compare two runs and show where they diverge"),
  Command.withExamples([
    { description: "Compare two files that --save wrote", command: `${launcher} diff before.json after.json` },
  ]),
)
