/** Lays out source code for a terminal: line numbers, syntax highlighting, and a variant beside the methods that it overrides. */
import jsTokens from "js-tokens"
import { widthOf, wrap } from "#simulator/text"
import type { DesignSource, Excerpt } from "./extract.ts"

export type ListingStyle = "plain" | "heading" | "faint" | "comment" | "keyword" | "literal" | "added" | "removed"

/** A line of output, as pieces of styled text. */
export type ListingLine = readonly (readonly [style: ListingStyle, text: string])[]

export const textOf = (line: ListingLine): string => line.map(([, text]) => text).join("")

const keywords = new Set(
  (
    "as async await break case catch class const continue default else export extends for function if in instanceof let new of " +
    "override readonly return static super switch this throw try type typeof while yield"
  ).split(" "),
)

const styleOf = ({ type, value }: { type: string; value: string }, previous: string): ListingStyle => {
  if (type.endsWith("Comment")) return "comment"
  if (/Literal|Template/.test(type) || ["true", "false", "undefined"].includes(value)) return "literal"
  return keywords.has(value) && previous !== "." ? "keyword" : "plain"
}

/** Highlights TypeScript. The result has one line for each line of the input. */
const highlight = (lines: readonly string[]): readonly ListingLine[] => {
  const result: ListingLine[number][][] = [[]]
  let previous = ""
  for (const token of jsTokens(lines.join("\n"))) {
    for (const [nth, text] of token.value.split("\n").entries()) {
      if (nth > 0) result.push([])
      if (text !== "") result.at(-1)?.push([styleOf(token, previous), text])
    }
    previous = token.value
  }
  return result
}

/** Breaks a line at spaces. The following lines are indented further, or continue the comment. */
const wrapCode = (line: ListingLine, width: number): readonly ListingLine[] => {
  const text = textOf(line)
  if (widthOf(text) <= width) return [line]
  const [, indent = "", opening] = /^( *)(\/\/|\/\*\*|\*)?/.exec(text) ?? []
  const hanging = indent + ({ "//": "// ", "/**": " * ", "*": "* " }[opening ?? ""] ?? "    ")
  const styles = line.flatMap(([style, piece]) => Array.from({ length: piece.length }, () => style))
  let offset = indent.length
  return wrap(text.slice(offset), width - hanging.length).map((part, nth) => {
    const pieces: [ListingStyle, string][] = [[opening ? "comment" : "plain", nth === 0 ? indent : hanging]]
    for (const character of part.split("")) {
      const [last, style = "plain"] = [pieces.at(-1), styles[offset++]]
      if (last?.[0] === style) last[1] += character
      else pieces.push([style, character])
    }
    offset++
    return pieces
  })
}

/** The columns before the code: a line number and a sign. */
const gutter = 7

type Sign = "+" | "-" | ">" | " "

/** The output for each line of an excerpt. It is several lines if the line had to be wrapped. */
const numbered = (
  { line, lines }: Excerpt,
  width: number,
  signOf: (row: number) => Sign,
): readonly (readonly ListingLine[])[] =>
  highlight(lines).map((code, row) =>
    wrapCode(code, width - gutter).map((part, nth) => [
      ["faint", (nth === 0 ? String(line + row) : "").padStart(gutter - 3)],
      [signOf(row) === "-" ? "removed" : "added", ` ${signOf(row)} `],
      ...part,
    ]),
  )

const title = (role: string, file: string): ListingLine => [
  ["heading", role],
  ["faint", ` ${file}`],
]

/** Two columns need about this many characters each, or too much code is wrapped. */
const minColumnWidth = 78
const divider = " │ "

const sideBySide = ({ overrides, ...variant }: DesignSource, width: number): readonly ListingLine[] => {
  const column = Math.floor((width - divider.length) / 2)
  const right = numbered(variant, column, () => "+")
  const join = (left: readonly ListingLine[], right: readonly ListingLine[]) =>
    Array.from({ length: Math.max(left.length, right.length) }, (_, nth): ListingLine => {
      const [one = [], other = []] = [left[nth], right[nth]]
      return [...one, ["faint", " ".repeat(Math.max(0, column - widthOf(textOf(one)))) + divider], ...other]
    })
  const files = [...new Set(overrides.map(({ file }) => file))].join(", ")
  return [
    ...join([title("THE ALGORITHM", files)], [title("THE VARIANT", variant.file)]),
    ...join([], right.slice(0, overrides[0]?.row).flat()),
    ...overrides.flatMap((method, nth) =>
      join(numbered(method, column, () => "-").flat(), right.slice(method.row, overrides[nth + 1]?.row).flat()),
    ),
  ]
}

/** Lists excerpts under one title for each file, in lines of at most `width` columns. Marked lines get a `>`, and the others `sign`. */
export const listings = (
  role: string,
  excerpts: readonly (Excerpt & Partial<DesignSource>)[],
  width: number,
  sign: Sign = " ",
): readonly ListingLine[] =>
  excerpts.flatMap((each, nth) => [
    ...(nth === 0 ? [] : [[]]),
    ...(each.file === excerpts[nth - 1]?.file ? [] : [title(role, each.file)]),
    ...numbered(each, width, (row) => (each.marked?.includes(row) ? ">" : sign)).flat(),
  ])

/** A design's code and the methods that it overrides: side by side in a wide terminal, and otherwise one below the other. */
export const variantListing = (source: DesignSource, width: number): readonly ListingLine[] => {
  if (source.overrides.length === 0) return listings("THE VARIANT", [source], width, "+")
  if (width >= 2 * minColumnWidth) return sideBySide(source, width)
  return [
    ...listings("THE ALGORITHM", source.overrides, width, "-"),
    [],
    ...listings("THE VARIANT", [source], width, "+"),
  ]
}

/** Lines of any file, without their common indentation. Only JavaScript, TypeScript and JSON are highlighted. */
export const fileListing = ({ file, line, lines }: Excerpt, width: number): readonly ListingLine[] => {
  const spaced = lines.map((each) => each.replaceAll("\t", "  ").trimEnd())
  const indent = Math.min(...spaced.filter((each) => each !== "").map((each) => each.search(/\S/)))
  const listing = numbered({ file, line, lines: spaced.map((each) => each.slice(indent)) }, width, () => " ").flat()
  if (/\.([cm]?[jt]sx?|json)$/i.test(file)) return listing
  return listing.map((row) => row.map(([style, text]) => [style === "faint" ? style : "plain", text]))
}
