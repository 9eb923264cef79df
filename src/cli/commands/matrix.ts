/**
 * `snowglobe matrix [SYSTEM]`: every design against every invariant, judged in storms. It ends in 1 where what is observed
 * is not what the design declares.
 */

import { availableParallelism } from "node:os"
import * as Console from "effect/Console"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { type Cell, formatOutside, usualMatrixRuns, variantsOf } from "#explore"
import { type Design, spellDesign } from "#kit"
import { asciiOnly, plural, run as runInput, type Scenario, tokenOfRun } from "#run"
import { padEnd, printable, widthOf } from "#text"
import * as flags from "../flags.ts"
import { seedOf } from "../input.ts"
import { knownScenarios } from "../load/catalogue.ts"
import { defectCode } from "../output/json.ts"
import { judgeRows, type RowTask } from "../pool/pool.ts"
import { inCallback } from "../process/events.ts"
import { exitWith } from "../process/exit-code.ts"
import { accept, find, note, parseWhole, refuse } from "../usage.ts"
import { root } from "./root.ts"

/** A cell, and the token of an input that breaks it. */
interface ToldCell {
  readonly cell: Cell
  readonly token: string | undefined
}

export const nameOfRow = (design: Design): string => spellDesign(design) || "default"

const marks = { holds: "✔", violated: "✗", unknown: "?" } as const

/** The mark of a cell: what was observed, in brackets if it differs from the declaration. */
const markOf = ({ declared, observed, agrees }: Cell): string => {
  if (declared === "unspecified") return " · "
  if (declared === "can-break" && agrees) return " ! "
  return agrees ? ` ${marks[observed]} ` : `[${marks[observed]}]`
}

/** The name of a column: a, b, …, z, then aa, and so on. */
const letter = (index: number): string =>
  index < 26 ? String.fromCharCode(0x61 + index) : letter(Math.floor(index / 26) - 1) + letter(index % 26)

/** What a cell says in words, besides its mark. */
const sayCell = ({ cell, token }: ToldCell): readonly string[] => {
  const { design, invariant, declared, observed, runs, exercised } = cell
  const what = `${nameOfRow(design)}  ${invariant}`
  const tokenLine = token === undefined ? [] : [`    ${token}`]
  if (declared === "can-break")
    return [`  ${what}${cell.agrees ? "" : ": the stored token no longer shows a violation"}`, ...tokenLine]
  const seen = cell.agrees
    ? `  run ${runs}, tested in ${plural(exercised, "run")}`
    : `: declared ${declared}, observed ${observed} in ${plural(runs, "run")}, tested in ${exercised}`
  return [`  ${what}${seen}`, ...tokenLine]
}

/** One line for each invariant and reason: a reason of a default value applies to most rows. */
const sayUnspecified = (cells: readonly ToldCell[]): readonly string[] => [
  ...new Set(cells.flatMap(({ cell }) => (cell.reason === undefined ? [] : [`  ${cell.invariant}: ${cell.reason}`]))),
]

export const tellMatrix = (
  system: string,
  cells: readonly ToldCell[],
  { runs, seed }: { readonly runs: number; readonly seed: number },
): readonly string[] => {
  const invariants = [...new Set(cells.map(({ cell }) => cell.invariant))]
  const designs = [...new Set(cells.map(({ cell }) => nameOfRow(cell.design)))]
  const widest = Math.max(0, ...designs.map(widthOf))
  const find = (design: string, invariant: string) =>
    cells.find(({ cell }) => nameOfRow(cell.design) === design && cell.invariant === invariant)?.cell
  const grid = designs.map((design) => {
    const row = invariants.map((invariant) => {
      const cell = find(design, invariant)
      return cell === undefined ? "   " : markOf(cell)
    })
    return `  ${padEnd(design, widest)}  ${row.join("")}`.trimEnd()
  })
  const declaredAs = (declared: Cell["declared"]) =>
    cells.filter(({ cell }) => cell.agrees && cell.declared === declared)
  const section = (title: string, lines: readonly string[]) => (lines.length === 0 ? [] : ["", title, ...lines])
  const odd = cells.filter(({ cell }) => !cell.agrees)
  const asDeclared = cells.filter(({ cell }) => cell.agrees).length
  return [
    `MATRIX ${system}: ${plural(runs, "run")} per design (more for rare flaws), seed ${seed}`,
    ...invariants.map((name, nth) => `  ${letter(nth).padStart(2)}  ${name}`),
    "",
    `  ${"".padEnd(widest)}  ${invariants.map((_, nth) => letter(nth).padStart(2).padEnd(3)).join("")}`.trimEnd(),
    ...grid,
    "  ✔ no violation found  ✗ violated, as declared  ! can break (stored token)",
    "  · does not apply  ? not checked  [ ] not as declared",
    ...section("violated, as declared", declaredAs("violated").flatMap(sayCell)),
    ...section("can break", declaredAs("can-break").flatMap(sayCell)),
    ...section("does not apply", sayUnspecified(cells)),
    ...section("NOT AS DECLARED", odd.flatMap(sayCell)),
    "",
    `${asDeclared} of ${plural(cells.length, "cell")} as declared`,
    "",
  ].map(printable)
}

const mostRuns = 1_000_000

/** How long a row may be silent, in real milliseconds. */
const watchdogMillis = 120_000

/** The system of a storm, which has only one part. */
const systemOf = (storm: Scenario) => {
  const [part] = Object.values(storm.parts)
  if (part === undefined) throw new Error(`${storm.name} has no part.`)
  return part.system
}

/** The scenario that each system is judged on. */
const stormsOf = (scenarios: readonly Scenario[]): readonly Scenario[] =>
  scenarios.filter((each) => Object.keys(each.parts).length === 1 && each.name === `${systemOf(each).name}/storm`)

/** Sound variants play all of their runs, and unsound ones mostly stop early: the former first. */
const longestFirst = (tasks: readonly RowTask[]): readonly RowTask[] => {
  const isUnsound = ({ variant }: RowTask) => Object.values(variant.declared).includes("violated")
  return [...tasks.filter((each) => !isUnsound(each)), ...tasks.filter(isUnsound)]
}

/** A cell as `--json` tells it. */
const cellJson = ({ input: _, design, ...cell }: Cell, token: string | undefined) => ({
  system: cell.system,
  design: nameOfRow(design),
  invariant: cell.invariant,
  declared: cell.declared,
  observed: cell.observed,
  runs: cell.runs,
  exercised: cell.exercised,
  agrees: cell.agrees,
  ...(cell.reason === undefined ? {} : { reason: cell.reason }),
  ...(token === undefined ? {} : { token }),
})

export const matrix = Command.make(
  "matrix",
  {
    system: Argument.String("system").pipe(
      Argument.withDescription("The system to test (default: all systems)"),
      Argument.optional,
    ),
    runs: flags.text(
      "runs",
      "N",
      `Test each design in N runs (default ${usualMatrixRuns}), or in more if a declared flaw has not appeared yet`,
    ),
    seed: flags.seed,
    keepGoing: Flag.Boolean("keep-going").pipe(
      Flag.withoutNegation,
      Flag.withDefault(false),
      Flag.withDescription("Finish all runs of flawed designs too, to see which other invariants they violate"),
    ),
    jobs: flags.text("jobs", "N", "Use N processes (default: one per CPU core)"),
    queue: flags.queue,
    json: flags.json,
  },
  Effect.fnUntraced(function* (typed) {
    const { ascii, load } = yield* root
    const storms = stormsOf(yield* knownScenarios(load))
    const systems = storms.map((storm) => ({ name: systemOf(storm).name, storm }))
    const chosen = Option.isNone(typed.system) ? systems : [yield* accept(find("system", typed.system.value, systems))]
    if (chosen.length === 0) return yield* refuse("no system has a scenario named SYSTEM/storm, which matrix needs")
    const seed = yield* seedOf(typed.seed)
    const runs = Option.isNone(typed.runs)
      ? usualMatrixRuns
      : yield* accept(parseWhole("runs", typed.runs.value, 1, mostRuns))
    const jobs = Option.isNone(typed.jobs)
      ? availableParallelism()
      : yield* accept(parseWhole("jobs", typed.jobs.value, 1, 64))

    const queue = yield* accept(flags.othersOf(typed))

    const tasks = chosen.flatMap(({ storm }) =>
      variantsOf(systemOf(storm)).map((variant): RowTask => {
        return { _tag: "judge", scenario: storm.name, variant, seed, runs, keepGoing: typed.keepGoing }
      }),
    )
    const isTold = process.stderr.isTTY && !typed.json
    const judging = {
      setting: { load },
      tasks: longestFirst(tasks),
      jobs,
      watchdogMillis,
      see: (done: number) => isTold && process.stderr.write(`\r${done} of ${tasks.length} designs `),
    }
    const { rows, cut } =
      queue === undefined
        ? yield* judgeRows(judging)
        : yield* Effect.flatMap(
            Effect.promise(() => import("../queue/coordinator.ts")),
            ({ judgeElsewhere }) => judgeElsewhere(queue, judging),
          )
    if (isTold) process.stderr.write("\r\u001b[K")

    yield* inCallback
    const scenarioOf = new Map(chosen.map(({ name, storm }) => [name, storm]))
    const tokenOf = ({ system, input, invariant }: Cell): string | undefined => {
      const scenario = scenarioOf.get(system)
      if (input === undefined || scenario === undefined) return undefined
      return tokenOfRun(runInput(scenario, input, { keep: "nothing" }), invariant)
    }
    const cells = tasks.flatMap((task) => {
      const row = rows.get(task)
      return row === undefined || "lost" in row ? [] : row.cells.map((cell) => ({ cell, token: tokenOf(cell) }))
    })
    const mistakes = tasks.flatMap((task) => {
      const row = rows.get(task)
      const design = nameOfRow(task.variant.design)
      if (row === undefined) return []
      if ("lost" in row) return [`${task.scenario} with ${design}: ${row.lost}`]
      return row.defect === undefined ? [] : [`${task.scenario} with ${design}: ${row.defect.line}`]
    })
    const agrees = cells.every(({ cell }) => cell.agrees)
    const told = chosen.flatMap(({ name }) =>
      tellMatrix(
        name,
        cells.filter(({ cell }) => cell.system === name),
        { runs, seed },
      ),
    )
    yield* Console.log(
      typed.json
        ? JSON.stringify({ seed, runs, agrees, cells: cells.map(({ cell, token }) => cellJson(cell, token)) })
        : (ascii ? asciiOnly(told) : told).join("\n"),
    )
    for (const mistake of mistakes) yield* note(mistake)
    for (const { storm } of chosen) {
      const outside = formatOutside(storm)
      if (outside !== undefined) yield* note(outside)
    }
    if (cut) yield* note(`interrupted after ${rows.size} of ${tasks.length} designs`)
    yield* exitWith(mistakes.length > 0 ? defectCode : !agrees ? 1 : cut ? 2 : 0)
  }),
).pipe(
  Command.withDescription("Test every design of a system against every invariant"),
  Command.withExamples([
    {
      description: "Show which replication designs violate which invariants",
      command: "npx snowglobe matrix replication",
    },
  ]),
)
