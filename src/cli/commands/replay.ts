/**
 * `snowglobe replay TOKEN|FILE`: that very run again. Where the digest is another one the code has changed since, and
 * the run is judged anew; where two runs in a row differ, it says where they part.
 */

import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { formatRun, partingOf } from "#report"
import {
  describeVersionChange,
  formatTime,
  ifTimeAllows,
  inPart,
  nodeRelease,
  quote,
  tokenOfRun,
  withoutVerdict,
} from "#run"
import * as flags from "../flags.ts"
import { recordedIn, underDesign } from "../input.ts"
import { knownScenarios } from "../load/catalogue.ts"
import { printLines } from "../output/console.ts"
import { runJson } from "../output/json.ts"
import { patiently, printed, reportOn, save } from "../output/report.ts"
import { exitAfter, mistaken } from "../process/exit-code.ts"
import { play, recordedTime } from "../run-with-limits.ts"
import { screenOnly } from "../terminal-ui.ts"
import { accept, note, parseSpan, refuse } from "../usage.ts"
import { root } from "./root.ts"

export const replay = Command.make(
  "replay",
  {
    what: Argument.String("token-or-file").pipe(
      Argument.withDescription("The token at the end of a report, or a file that --save wrote"),
    ),
    at: flags.text("at", "TIME", "Show the run up to this simulated time, such as 2s"),
    design: flags.design,
    trace: flags.trace,
    ...flags.limits,
    save: flags.save,
    tui: flags.tui,
    json: flags.json,
  },
  Effect.fnUntraced(function* ({ what, at, design, trace, save: file, tui, json, ...limits }) {
    const { ascii, load } = yield* root
    const scenarios = yield* knownScenarios(load)
    const { scenario, ...recorded } = yield* recordedIn(what, scenarios)
    const input = yield* underDesign(scenario, recorded.input, design)
    const instant = Option.isNone(at) ? undefined : yield* accept(parseSpan("at", at.value, 0))
    if (tui) {
      const seen = instant === undefined ? {} : { at: instant }
      return yield* screenOnly(scenario, { scenarios, session: { input }, ascii, json, save: file, load, ...seen })
    }
    const result = yield* play(scenario, input, limits, recordedTime)
    if (instant !== undefined && instant > result.virtualMicros) {
      return yield* refuse(
        `--at ${formatTime(instant)} is after the end of the run at ${formatTime(result.virtualMicros)}`,
      )
    }
    const digest = result.digest.slice(0, 8)
    const sameDesign = design.length === 0
    const changed = sameDesign && digest !== recorded.digest && result.outcome !== "stopped"
    // Who asks what had happened by an instant is not told what came of it.
    const report = instant === undefined ? reportOn(result, load, patiently, recorded.invariant) : undefined
    yield* save(file, { result, report, load })
    // A report has played it twice already.
    const again = () => (report === undefined ? partingOf(result) : report.build.parting)
    const parting = changed ? patiently(result, () => ifTimeAllows(again)) : undefined
    const otherVersions = describeVersionChange(recorded.versions)
    if (changed && parting === undefined) {
      const { node = nodeRelease } = input
      const why =
        otherVersions ??
        (node === nodeRelease
          ? "the code has changed since this was recorded"
          : `this was recorded on Node ${node}, and Node ${nodeRelease} may resume promises in a different order`)
      yield* note(`${why} (digest ${recorded.digest} then, ${digest} now); the invariants were checked again`)
    } else if (otherVersions !== undefined) yield* note(otherVersions)
    // A run that ended in an error, or under another design, says nothing about the recorded violation.
    const isComparable = sameDesign && !["stopped", "escape", "defect"].includes(result.outcome)
    const isStillViolated = result.invariants.some(
      ({ part, name, verdict }) => verdict === "violated" && inPart(part, name) === recorded.invariant,
    )
    if (recorded.invariant !== undefined && isComparable && !isStillViolated) {
      yield* note(`the recorded run violated ${quote(recorded.invariant)}; this run does not`)
    }
    const judged = parting === undefined ? result : withoutVerdict(result, "two runs of this input differ")
    const told = {
      ascii,
      load,
      trace,
      ...(instant === undefined ? {} : { at: instant }),
      ...(report === undefined ? {} : { reported: report.invariant }),
    }
    yield* printLines(
      json
        ? [
            JSON.stringify({
              ...runJson(judged, tokenOfRun(result)),
              ...(sameDesign ? { recorded: recorded.digest, changed } : {}),
              ...(instant === undefined
                ? {}
                : { atMillis: instant / 1000, eventsUntilThen: result.trace.since(instant + 1) }),
              ...(report === undefined ? {} : { report }),
            }),
          ]
        : [...formatRun(judged, told), ...(report === undefined ? [] : ["", ...printed(report, ascii)])],
    )
    if (parting !== undefined) return yield* mistaken(parting)
    yield* exitAfter(result)
  }),
).pipe(
  Command.withDescription("Replay a recorded run exactly"),
  Command.withExamples([
    { description: "Replay a file that `--save run.json` wrote", command: "npx snowglobe replay run.json" },
    {
      description: "Check whether another design fixes the violation",
      command: "npx snowglobe replay run.json --design ack=quorum",
    },
  ]),
)
