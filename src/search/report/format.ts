/**
 * Formats a report as text, for a terminal or a slide. By default it has 60 lines of 80 columns, or 70 with a written card;
 * only commands may be wider. Colour carries no extra information.
 */

import { operationName } from "#simulator/consistency"
import {
  asciiOnly,
  type Card,
  type CardSide,
  formatInstant,
  nameOfFault,
  obstaclesOf,
  withOperationNames,
} from "#simulator/run"
import { beside, cut, firstFew, listed, plural, printable, widthOf } from "#simulator/text"
import type { ReportRow } from "./analysis/diagram-rows.ts"
import type { LivenessCutoff } from "./analysis/reruns.ts"
import { essential } from "./analysis/slice.ts"
import { circled, defaultReportWidth, drawRows, lanesOf, legend } from "./analysis/space-time-diagram.ts"
import type { Report } from "./report.ts"

/** The options of `formatReport`. */
export interface ReportOptions {
  readonly ascii?: boolean
  readonly colour?: boolean
  /** The maximum numbers of columns and lines. Commands may be wider. */
  readonly width?: number
  readonly height?: number
  /** The version for the `build` line, such as `0.1.0`. */
  readonly version?: string
}

const defaultHeight = 60
/** A written card has this many more lines: its concept, its price and its reference. */
const writtenCardLines = 10
const left = 10
/** Other sections are shortened before the diagram gets fewer rows than this. */
const minRows = 12

/** Coverage is omitted for batches with fewer runs, where it means little. */
const minRunsForCoverage = 25

/** The maximum number of items in each section, and of lines per item. */
interface DetailLevel {
  readonly choices: number
  readonly operations: number
  readonly faults: number
  readonly items: number
  readonly lines: number
}

/** From most to least detailed. The last level always leaves room for the diagram. */
const detailLevels: readonly DetailLevel[] = [
  { choices: 3, operations: 8, faults: 8, items: 5, lines: 3 },
  { choices: 3, operations: 6, faults: 8, items: 4, lines: 2 },
  { choices: 2, operations: 5, faults: 8, items: 3, lines: 1 },
  { choices: 2, operations: 3, faults: 3, items: 2, lines: 1 },
]
const minDetail = detailLevels.at(-1) as DetailLevel

const seconds = (millis: number): string =>
  millis < 1000 ? `${Math.round(millis)} ms` : `${(millis / 1000).toFixed(1)} s`

const ms = (micros: number): string => `${formatInstant(micros)} ms`

type Lines = readonly string[]

const marks = { passes: "✔ ", partly: "± ", fails: "✗ " }

/** The sentences of one side of a card. Its setting introduces the line that explains it. */
const sideLines = ({ setting, lines }: CardSide, width: number): Lines =>
  lines.flatMap(({ label, step, mark, text }) => {
    const lead =
      mark !== undefined
        ? marks[mark]
        : setting !== "" && ["Why", "Fix", "Change"].includes(label)
          ? `${setting}: `
          : ""
    return beside(` ${label.toUpperCase().padEnd(left - 3)}${step ?? ""}`, `${lead}${text}`, width, left)
  })

/** The sentences of a card, which are never shortened. A written card starts with its concept, its question and its answer. */
const cardLines = ({ concept, hook, question, answer, problem, fix }: Card, width: number): Lines => [
  ...(answer === "" ? [] : beside(" CONCEPT", `${concept}: ${hook}. ${question} ${answer}`, width, left)),
  ...sideLines(problem, width),
  ...(fix === undefined ? [] : sideLines(fix, width)),
]

/** Formats the sections of a report. */
class SectionFormatter {
  readonly #report: Report
  readonly #width: number
  readonly #detail: DetailLevel

  constructor(report: Report, width: number, detail: DetailLevel) {
    this.#report = report
    this.#width = width
    this.#detail = detail
  }

  section(heading: string, text: string, max = this.#detail.lines): Lines {
    return beside(` ${heading}`, text, this.#width, left, Math.min(max, this.#detail.lines))
  }

  head(): Lines {
    const { invariant, scenario, seed, description, because, untolerated, card, changedParameters } = this.#report
    const { choices, lines } = this.#detail
    const stated = /[.?!]$/.test(because) ? because : `${because}.`
    // The title already has the checker's sentence, and the card has the design values that its fix changes.
    const problem = {
      ...card.problem,
      lines: card.problem.lines.filter(({ step, text }) => step !== undefined || text !== stated),
    }
    const isStep = problem.lines.some(({ text }) => text.startsWith(stated))
    const design = this.#report.design.filter(
      ({ choice, value }) => !problem.setting.split(" ").includes(`${choice}=${value}`),
    )
    const where = `${scenario}, seed ${seed}`
    const title = `✗ ${invariant}`
    const gap = this.#width - widthOf(title) - widthOf(where)
    return [
      gap >= 2 ? `${title}${" ".repeat(gap)}${where}` : title,
      ...beside("", description, this.#width, 2, Math.max(2, lines)),
      ...(isStep ? [] : beside("", stated, this.#width, 2, lines + 1)),
      ...(untolerated === undefined ? [] : beside(" VERDICT", untolerated, this.#width, left, 3)),
      ...cardLines({ ...card, problem }, this.#width),
      ...design
        .slice(0, choices)
        .flatMap(({ choice, value, description: does, defaultValue }, nth) =>
          this.section(nth === 0 ? "DESIGN" : "", `${choice}=${value} (instead of ${defaultValue}): ${does}`),
        ),
      ...(design.length > choices ? this.section("", `and ${plural(design.length - choices, "other choice")}`) : []),
      ...(changedParameters.length === 0 ? [] : beside(" PARAMS", changedParameters.join(" "), this.#width, left)),
    ]
  }

  found(): Lines {
    const { found, operations, faults } = this.#report
    const small = `${plural(operations, "operation")}, ${plural(faults.length, "fault")}`
    if (found === undefined) return this.section("FOUND", `in the given run: ${small}`, 2)
    const { run, runs, how, millis, steps, isCutShort, shrunkAway: away, seenIn } = found
    const where = `in run ${run + 1}${run === 0 ? "" : ` of ${runs}`}${how === undefined ? "" : ` (${how})`}`
    const gone = [
      ...(away !== undefined && away.operations > 0 ? [plural(away.operations, "operation")] : []),
      ...(away !== undefined && away.faults > 0 ? [plural(away.faults, "fault")] : []),
    ]
    const shrunk =
      steps === 0
        ? isCutShort
          ? "not shrunk:"
          : "with"
        : `${isCutShort ? "partly " : ""}shrunk in ${plural(steps, "step")} to`
    // A kind may also be gone because a simpler fault has replaced it.
    const kinds = away !== undefined && away.faults > 0 ? away.families.slice(0, 6).map(nameOfFault) : []
    const removed = gone.length === 0 ? "" : `. Removed ${listed(gone)}`
    const seen = seenIn === undefined ? "" : `. Seen in ${seenIn} of ${runs} runs`
    const summary = `${where} after ${seconds(millis)}, ${shrunk} ${small}`
    const shortest = `in run ${run + 1}, ${shrunk} ${small}${seen}`
    const whole = [
      `${summary}${removed}${kinds.length === 0 ? "" : ` (not needed: ${kinds.join(", ")})`}${seen}`,
      `${summary}${removed}${seen}`,
      `${summary}${seen}`,
    ].find((text) => beside("", text, this.#width, left).length <= this.#detail.lines)
    return this.section("FOUND", whole ?? shortest)
  }

  workload(): Lines {
    const { workload, operations } = this.#report
    if (operations === 0) return this.section("WORKLOAD", "no operations")
    const shown = workload.slice(-this.#detail.operations)
    const lines = shown.flatMap(({ id, client, at, call, answer, returnedAt }, nth) => {
      const end =
        answer === undefined || returnedAt === undefined
          ? "no response before the violation"
          : `${answer} (${ms(returnedAt)})`
      return this.section(
        nth === 0 ? "WORKLOAD" : "",
        `${operationName(id)}  ${client} at ${ms(at)}: ${call} → ${end}`,
        2,
      )
    })
    const others = operations - shown.length
    if (shown.length === 0)
      return this.section("WORKLOAD", `${plural(operations, "operation")}, none of them in the diagram`)
    return others === 0 ? lines : [...lines, ...this.section("", `and ${others} more`)]
  }

  faults(): Lines {
    const { faults } = this.#report
    if (faults.length === 0) return this.section("FAULTS", "none")
    const shown = faults.filter(({ matters, isNeeded }) => isNeeded ?? matters).slice(0, this.#detail.faults)
    const others = faults.filter((fault) => !shown.includes(fault))
    const rest = others.every(({ isNeeded }) => isNeeded === false)
      ? `${plural(others.length, "fault")} that the violation does not need; the card shows the run without ${others.length === 1 ? "it" : "them"}`
      : shown.length === 0
        ? `${plural(others.length, "fault")}, with no effect in the diagram`
        : `${others.length} more`
    return [
      ...shown.flatMap(({ number, label, description }, nth) =>
        this.section(nth === 0 ? "FAULTS" : "", `${circled(number)} ${label}: ${description}`, 2),
      ),
      ...(others.length === 0
        ? []
        : shown.length === 0
          ? this.section("FAULTS", rest)
          : this.section("", `and ${rest}`)),
    ]
  }

  disk(): Lines {
    if (this.#report.disk === undefined) return []
    const { model, paths, passesOnOther } = this.#report.disk
    const [name, other] = model === "ext4" ? ["ext4 (data=ordered)", "posix"] : ["strict POSIX", "ext4"]
    const rerun = `The same run ${passesOnOther ? "passes" : "also fails"} with disk: "${other}". `
    const text = `The disk is ${name}. ${passesOnOther === undefined ? "" : rerun}Unsynced changes to ${firstFew(paths)} were lost.`
    return beside(" DISK", text, this.#width, left, 3)
  }

  /** A section with one item for each text, if there is any. */
  list(heading: string, texts: readonly string[]): Lines {
    const { items: max, lines } = this.#detail
    const shown = texts.length > max ? [...texts.slice(0, max - 1), `and ${texts.length - max + 1} more`] : texts
    return shown.flatMap((text, nth) =>
      beside(nth === 0 ? ` ${heading}` : "", text, this.#width, Math.max(left, heading.length + 2), lines + 1),
    )
  }

  /** The number of lines that rows take, without the header. */
  heightOf(rows: readonly ReportRow[]): number {
    return drawRows(this.#report.cast, rows, this.#width).length - 1
  }

  diagram(max: number): Lines {
    const { cast, diagram } = this.#report
    let rows = topRows(diagram.rows, max)
    while (this.heightOf(rows) > max) rows = topRows(rows, rows.length - 1)
    const lanes = lanesOf(cast, rows)
    const quiet = cast.filter((id) => !lanes.includes(id) && !rows.some(({ text }) => text.startsWith(`${id}#`)))
    const out = diagram.past - rows.filter(({ drawn }) => drawn !== "broken").length
    const notes = [
      ...(out > 0 ? [`${plural(out, "related event")} omitted`] : []),
      ...(quiet.length > 0 ? [`no events shown for ${listed(quiet.slice(0, 6))}`] : []),
    ]
    return [
      ...drawRows(cast, rows, this.#width),
      `  ${legend}`,
      ...(notes.length === 0 ? [] : beside("", `(${notes.join("; ")})`, this.#width, 2, 1)),
    ]
  }

  rule(): Lines {
    const { required, seen, at, since, isInResponse, calmAt, cutoff } = this.#report.rule
    const start = this.#report.faults.length > 0 ? "faults stopped" : "the wait began"
    const when =
      calmAt !== undefined
        ? `checked ${endings[cutoff?.ended ?? "time"]} ${ms(at)}; ${start} at ${ms(calmAt)}${waiting(calmAt, cutoff)}`
        : since !== undefined && since < at
          ? `violated at ${ms(at)}; it began at ${ms(since)} (${ms(at - since)} earlier)`
          : `violated at ${ms(at)}${isInResponse ? ", in a response to a client" : ""}`
    return [
      ...(required === undefined ? [] : this.#ruling(" RULE     required", required)),
      ...(seen === undefined ? [] : this.#ruling("          seen", seen)),
      ...this.section(required === undefined && seen === undefined ? "RULE" : "", when, 4),
    ]
  }

  #ruling(heading: string, text: string): Lines {
    return beside(heading, text, this.#width, left + 10, Math.min(2, this.#detail.lines))
  }

  otherwise(): Lines {
    const { otherwise } = this.#report
    if (otherwise === undefined) return []
    const { because } = otherwise
    const command = otherwise.replay === undefined ? [] : [`${" ".repeat(left)}${otherwise.replay}`]
    return [...this.section("ALSO", `Another run violates it differently: ${because}`, 2), ...command]
  }

  coverage(): Lines {
    const { coverage } = this.#report
    if (coverage === undefined || coverage.runs < minRunsForCoverage || this.#detail !== detailLevels[0]) return []
    const { runs, exercised, fired, neverExercised, neverFired } = coverage
    const counted = (all: readonly (readonly [string, number])[]) =>
      all.map(([name, times]) => `${name} ${times}`).join(", ")
    const never = [...neverExercised, ...neverFired.map(nameOfFault)]
    return [
      ...this.section("COVERAGE", `runs (of ${runs}) that checked each invariant: ${counted(exercised)}`, 3),
      ...(fired.length === 0
        ? []
        : this.section("", `faults: ${counted(fired.map(([kind, times]) => [nameOfFault(kind), times]))}`, 2)),
      ...(never.length === 0 ? [] : this.section("", `never checked or injected: ${never.join(", ")}`, 2)),
    ]
  }

  end(version: string | undefined): Lines {
    const { replay, rule, build } = this.#report
    const at = `${Math.ceil(rule.at / 1000)}ms`
    const screen = replay === undefined ? [] : replay.includes(" replay ") ? [`--tui --at ${at}`] : ["--tui"]
    const again =
      build.same === undefined ? "run once" : build.same ? "run twice, same trace" : "run twice, traces differ"
    const name = version === undefined ? [] : [`snowglobe ${version}`]
    const built = [...name, `format ${build.format}`, `digest ${build.digest.slice(0, 8)}`, again]
    return [
      `replay  ${replay ?? "too long for a token: --save FILE, then snowglobe replay FILE"}`,
      ...screen.map(
        (flags) => `        add ${flags} to open the terminal UI${flags.includes("at") ? " at the violation" : ""}`,
      ),
      cut(`build   ${built.join(" · ")}`, this.#width),
      ...(build.parting === undefined ? [] : beside("", `${build.parting}.`, this.#width, left - 2, 4)),
    ]
  }
}

/** The words for when a liveness invariant was checked. */
const endings: Readonly<Record<LivenessCutoff["ended"], string>> = {
  deadline: "at its deadline,",
  silence: "when no events were left, at",
  time: "when the run ended, at",
}

/** Advice on whether a longer deadline would satisfy a liveness invariant. */
const waiting = (calmAt: number, cutoff: LivenessCutoff | undefined): string => {
  const { later } = cutoff ?? {}
  if (later === undefined) return ""
  return later.isTrue
    ? `. It becomes true by ${ms(later.at)}: set within: "${Math.ceil((later.at - calmAt) / 1_000_000)} seconds" to allow for that`
    : `. It is still false at ${ms(later.at)}; if it needs longer, set its within option`
}

/** The `max` rows with the highest priority, in their original order. */
const topRows = (rows: readonly ReportRow[], max: number): readonly ReportRow[] => {
  if (rows.length <= max) return rows
  // A request adds little to the call right before it, and a return to its response.
  const rankOf = (row: ReportRow, before = rows[rows.indexOf(row) - 1]) => {
    const isRequest =
      before?.drawn === "called" && row.drawn === "arrives" && before.text.endsWith(row.text) && !row.reason
    const isReturn = row.drawn === "returned" && row.rank > 0 && before?.at === row.at && before.rank <= row.rank
    return isRequest || isReturn ? Math.max(row.rank, essential + 2) : row.rank
  }
  const kept = new Set(rows.toSorted((a, b) => rankOf(a) - rankOf(b) || b.entry - a.entry).slice(0, max))
  return rows.filter((row) => kept.has(row))
}

const headings =
  /^ (VERDICT|CONCEPT|WHAT|RERUN|FIX|CHANGE|PRICE|TRIED|READ|DESIGN|FOUND|WORKLOAD|FAULTS|DISK|WARNING|CONNECTIONS|STDERR|RULE|WHY|ALSO|COVERAGE)\b/

/** Makes headings bold and violations red. */
const colourise = (line: string): string =>
  line
    .replace(headings, (heading) => `\u001b[1m${heading}\u001b[22m`)
    .replace(/✗ .*$|^(replay|build) /, (text) => (text.startsWith("✗") ? `\u001b[31m${text}\u001b[39m` : text))

const styled = (lines: Lines, { ascii, colour }: ReportOptions): Lines => {
  const plain = lines.map(printable)
  const drawn = ascii === true ? asciiOnly(plain) : plain
  return colour === true ? drawn.map(colourise) : drawn
}

/** Formats the sentences of a card as lines of text. */
export const formatCard = (card: Card, options: Omit<ReportOptions, "height" | "version"> = {}): readonly string[] =>
  styled(cardLines(card, options.width ?? defaultReportWidth), options)

/** Formats a report as lines of text, with as much detail as fits in `height` lines. Its first paragraph is the card. */
export const formatReport = (report: Report, options: ReportOptions = {}): readonly string[] => {
  const { width = defaultReportWidth, height = defaultHeight + (report.card.answer === "" ? 0 : writtenCardLines) } =
    options
  const named = withOperationNames(report, report.operationNames)
  const page = (detail: DetailLevel) => {
    const formatter = new SectionFormatter(named, width, detail)
    const above = [
      ...formatter.head(),
      "",
      ...formatter.found(),
      ...formatter.workload(),
      ...formatter.faults(),
      ...formatter.disk(),
      ...obstaclesOf(named).flatMap((advice) => beside(" WARNING", advice, width, left)),
      "",
    ]
    const below = [
      "",
      ...formatter.list("CONNECTIONS", named.connections),
      ...formatter.list("STDERR", named.stderr),
      ...formatter.rule(),
      ...formatter.otherwise(),
      ...formatter.coverage(),
      "",
    ]
    const end = formatter.end(options.version)
    // The 3 lines are the diagram's header, legend and note.
    const room = height - above.length - below.length - end.length - 3
    return { room, lines: () => [...above, ...formatter.diagram(Math.max(minRows, room)), ...below, ...end] }
  }
  const { rows } = report.diagram
  const needed = Math.min(minRows, rows.length)
  const preferred = Math.max(
    needed,
    new SectionFormatter(named, width, minDetail).heightOf(rows.filter(({ rank }) => rank <= essential)),
  )
  // Only the last level omits needed faults, which is worse than omitting essential rows.
  const pages = detailLevels.slice(0, -1).map(page)
  const { lines } =
    pages.find(({ room }) => room >= preferred) ?? pages.findLast(({ room }) => room >= needed) ?? page(minDetail)
  return styled(lines(), options)
}
