/** A matrix in plain text: a grid that fits 80 columns, then a line for each violation with the token that plays it. */

import type { Cell } from "#explore"
import { type Design, spellDesign } from "#kit"
import { padEnd, printable, widthOf } from "#text"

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

const count = (times: number, noun: string): string => `${times} ${noun}${times === 1 ? "" : "s"}`

/** What a cell says in words, besides its mark. */
const sayCell = ({ cell, token }: ToldCell): readonly string[] => {
  const { design, invariant, declared, observed, runs, exercised } = cell
  const what = `${nameOfRow(design)}  ${invariant}`
  const tokenLine = token === undefined ? [] : [`    ${token}`]
  if (declared === "can-break")
    return [`  ${what}${cell.agrees ? "" : ": the stored token no longer shows a violation"}`, ...tokenLine]
  const seen = cell.agrees
    ? `  run ${runs}, tested in ${count(exercised, "run")}`
    : `: declared ${declared}, observed ${observed} in ${count(runs, "run")}, tested in ${exercised}`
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
    `MATRIX ${system}: ${count(runs, "run")} per design (more for rare flaws), seed ${seed}`,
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
    `${asDeclared} of ${count(cells.length, "cell")} as declared`,
    "",
  ].map(printable)
}
