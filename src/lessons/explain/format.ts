/** The text of `snowglobe explain`: the overview of a system, and the explanation of one design value. */
import { type System, violatedBy } from "#simulator/kit"
import { type Scenario, withLoadFlags } from "#simulator/run"
import { beside, commandLine, fillLines, printable, wrap, wrapOutput } from "#simulator/text"
import { folderOf } from "#systems"
import { exampleOf } from "./example.ts"
import type { Excerpt, SystemSource } from "./extract.ts"
import { type ListingLine, type ListingStyle, listings, variantListing } from "./listing.ts"

/** A system with its scenarios. Only a built-in system has a `source`. */
export interface ExplainedSystem {
  readonly system: System
  readonly scenarios: readonly Scenario[]
  readonly source: SystemSource | undefined
  /** The files that commands must load for this system. */
  readonly load: readonly string[]
}

/** Prose is hard to read in longer lines, whatever the width of the terminal. */
const maxProseWidth = 120

const paragraph = (text: string, width: number, indent = 0, style: ListingStyle = "plain"): readonly ListingLine[] =>
  wrap(printable(text), Math.min(width, maxProseWidth) - indent).map((line) => [[style, " ".repeat(indent) + line]])

const section = (heading: string, lines: readonly ListingLine[]): readonly ListingLine[] =>
  lines.length === 0 ? [] : [[], [["heading", heading]], ...lines]

const withoutMarkup = (markdown: string): string =>
  markdown
    .replace(/\[([^\]]+)\]\([^)]+\)/g, "$1")
    .replace(/(?<!\w)(\*\*?)(\S[^*]*)\1/g, "$2")
    .replace(/\s*\n\s*/g, " ")

/** A paragraph, or an item of a list, whose later lines are indented past its marker. */
const formatItem = (markdown: string, width: number): readonly ListingLine[] => {
  const [marker = ""] = /^(- |\d+\. )/.exec(markdown) ?? []
  const text = withoutMarkup(markdown.slice(marker.length))
  return beside(marker, text, Math.min(width, maxProseWidth), marker.length).map((line) => [["plain", line]])
}

/** Formats a title, paragraphs, lists and code blocks. Code blocks hold diagrams, so they are not wrapped. */
const formatMarkdown = (markdown: string, width: number): readonly ListingLine[] =>
  markdown
    .split(/^```.*\n?/m)
    .flatMap((part, nth): readonly (readonly ListingLine[])[] => {
      if (nth % 2 === 1)
        return [
          part
            .trimEnd()
            .split("\n")
            .map((line) => [["plain", line]]),
        ]
      const blocks = part.split(/\n{2,}/).flatMap((block) => block.trim() || [])
      return blocks.map((block) =>
        block.startsWith("# ")
          ? paragraph(block.slice(2), width, 0, "heading")
          : block.split(/\n(?=- |\d+\. )/).flatMap((item) => formatItem(item, width)),
      )
    })
    .flatMap((block, nth) => (nth === 0 ? block : [[], ...block]))

/** The overview of a system and the names of its designs, in lines of at most `width` columns, except for the diagram and the command. */
export const formatOverview = ({ system, source, load }: ExplainedSystem, width: number): readonly ListingLine[] => {
  const choices = Object.entries(system.designs).flatMap(([choice, { description, default: defaultValue, values }]) => {
    const names = Object.entries(values).map(
      ([value, declared]) =>
        `${violatedBy(declared).length > 0 ? "✗" : "✔"} ${choice}=${value}${value === defaultValue ? " (default)" : ""}`,
    )
    const rows = fillLines(names.map(printable), "  ", Math.min(width, maxProseWidth) - 4)
    return [...paragraph(description, width, 2), ...rows.map((row): ListingLine => [["plain", `    ${row}`]])]
  })
  const next = [
    ...(choices.length === 0
      ? []
      : [
          `To see what a design changes, run: ${withLoadFlags(commandLine(["explain", system.name, "CHOICE=VALUE"]), load)}`,
        ]),
    source
      ? `The full chapter and the code are in src/systems/${folderOf(system.name)}/.`
      : `The system is defined in ${system.file ?? "a loaded file"}.`,
  ]
  return [
    ...(source?.overview
      ? formatMarkdown(source.overview, width)
      : paragraph(`${system.name}: ${system.description}`, width)),
    ...section("DESIGNS  ✔ correct  ✗ flawed", choices),
    [],
    // Unlike a paragraph, this keeps the command on one line.
    ...next
      .flatMap((text) => wrapOutput(printable(text), Math.min(width, maxProseWidth)).split("\n"))
      .map((line): ListingLine => [["plain", line]]),
  ]
}

/** The code of a design value. For a default that has no code of its own, it is the methods that the other values override. */
export const formatCode = (
  { system, source }: Pick<ExplainedSystem, "system" | "source">,
  choice: string,
  value: string,
  width: number,
): readonly ListingLine[] => {
  const sourcesOf = (value: string) => source?.designs[`${choice}=${value}`] ?? []
  const own = sourcesOf(value)
  const { values = {}, default: defaultValue } = system.designs[choice] ?? {}
  if (own.some(({ kind }) => kind === "declaration"))
    return value === defaultValue
      ? [[], ...listings("THE ALGORITHM", own, width)]
      : own.flatMap((each) => [[], ...variantListing(each, width)])
  const overridden = Object.keys(values).flatMap((other) => sourcesOf(other).flatMap(({ overrides }) => overrides))
  const isSame = (one: Excerpt) => (other: Excerpt) => one.file === other.file && one.line === other.line
  // List first the method that the most designs override, because it best shows what the choice is about.
  const methods = overridden
    .filter((each, nth) => overridden.findIndex(isSame(each)) === nth)
    .toSorted((a, b) => overridden.filter(isSame(b)).length - overridden.filter(isSame(a)).length)
  const lines =
    value === defaultValue && methods.length > 0
      ? listings("THE ALGORITHM", methods, width)
      : listings("WHERE THE CODE DIFFERS", own, width)
  return lines.length === 0 ? [] : [[], ...lines]
}

/**
 * Explains a design value: its description, the invariants that it violates, a command that shows it, and its code. Lines have at
 * most `width` columns, except for the command. Throws if the system has no such value.
 */
export const formatDesign = (
  subject: ExplainedSystem,
  choice: string,
  value: string,
  width: number,
): readonly ListingLine[] => {
  const { system, scenarios, load } = subject
  const question = system.designs[choice]
  const declared = question?.values[value]
  if (question === undefined || declared === undefined)
    throw new Error(`${system.name} has no design ${choice}=${value}.`)
  const isDefault = value === question.default
  const invariant = (sign: string, name: string, reason?: string) => [
    ...paragraph(`${sign} ${name}`, width, 2, sign === "✗" ? "removed" : "plain"),
    ...paragraph(reason ?? system.invariants.find((each) => each.name === name)?.description ?? "", width, 6),
  ]
  const { command, scenario } = exampleOf(scenarios, system, { [choice]: value })
  const alternative = violatedBy(declared).length > 0 ? "a flawed design" : "a correct alternative"
  const verdict = isDefault ? "the default design" : alternative
  const answer = (value: string, label: string) =>
    paragraph(`${label}: ${question.values[value]?.description}`, width, 2)
  const main = declared.breaks.length > 0 ? declared.breaks : violatedBy(declared)
  const others = violatedBy(declared).filter((name) => !main.includes(name))
  return [
    ...paragraph(`${system.name} ${choice}=${value}: ${verdict}`, width, 0, "heading"),
    [],
    ...paragraph(question.description, width),
    ...answer(value, `${choice}=${value}`),
    ...(isDefault ? [] : answer(question.default, `${choice}=${question.default} (default)`)),
    ...section(
      "VIOLATES",
      main.flatMap((name) => invariant("✗", name)),
    ),
    ...section("CAN ALSO BREAK", others.length === 0 ? [] : paragraph(others.join(", "), width, 2)),
    ...section(
      "DOES NOT PROMISE",
      Object.entries(declared.unspecified).flatMap(([name, reason]) => invariant("-", name, reason)),
    ),
    ...section("TRY IT", [
      ...(scenario ? paragraph(scenario.summary, width, 2) : []),
      [["plain", `  ${printable(withLoadFlags(command, load))}`]],
    ]),
    ...formatCode(subject, choice, value, width),
  ]
}
