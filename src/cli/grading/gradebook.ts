/** The grades of a class, as a table, CSV, JSON, Gradescope's results and feedback for each student. */
import { mask, padEnd, printable, widthOf } from "#simulator/text"
import { formatStatus, type PartOutcome } from "./outcome.ts"

interface PartGrade extends PartOutcome {
  readonly name: string
  readonly points: number
  readonly maxPoints: number
}

export interface StudentGrade {
  readonly student: string
  readonly points: number
  readonly parts: readonly PartGrade[]
}

export interface Gradebook {
  readonly seed: number
  readonly parts: readonly { readonly name: string; readonly points: number }[]
  readonly students: readonly StudentGrade[]
}

const inHundredths = (points: number): number => Math.round(100 * points) / 100
const sumOf = (parts: Gradebook["parts"]): number => inHundredths(parts.reduce((sum, { points }) => sum + points, 0))

export const gradeOfStudent = (
  student: string,
  outcomes: readonly (readonly [Gradebook["parts"][number], PartOutcome])[],
): StudentGrade => {
  const parts = outcomes.map(([{ name, points: maxPoints }, outcome]) => {
    const { status, share = status === "right" ? 1 : 0 } = outcome
    return { name, ...outcome, points: inHundredths(share * maxPoints), maxPoints }
  })
  return { student, points: sumOf(parts), parts }
}

export const formatGradeTable = ({ parts, students }: Gradebook): readonly string[] => {
  const rows = [
    ["student", "points", ...parts.map(({ name }) => name)],
    ...students.map((each) => [each.student, `${each.points}/${sumOf(parts)}`, ...each.parts.map(formatStatus)]),
  ].map((row) => row.map(printable))
  const widths = rows[0]?.map((_, column) => Math.max(...rows.map((row) => widthOf(row[column] ?? "")))) ?? []
  return rows.map((row) =>
    row
      .map((cell, column) => padEnd(cell, widths[column] ?? 0))
      .join("  ")
      .trimEnd(),
  )
}

/** A spreadsheet reads a cell that starts like a formula as one, even in quotes, unless an apostrophe comes first. */
const csvCell = (value: string | number): string => {
  const text = String(value).replace(/^\s*[=+\-@]/, "'$&")
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}

/** Without the byte order mark, Excel would not read the names as UTF-8. */
export const formatCsv = ({ parts, students }: Gradebook): string => {
  const rows = [
    ["student", "points", ...parts.map(({ name }) => name)],
    ...students.map((each) => [each.student, each.points, ...each.parts.map(({ points }) => points)]),
  ]
  return `\uFEFF${rows.map((row) => `${row.map(csvCell).join(",")}\r\n`).join("")}`
}

const feedbackOf = ({ feedback }: PartOutcome): string => mask(feedback.join("\n"))

export const gradebookJson = ({ seed, parts, students }: Gradebook): object => ({
  seed,
  maxPoints: sumOf(parts),
  students: students.map((each) => ({
    ...each,
    parts: each.parts.map((part) => {
      const { name, status, reason, points, maxPoints } = part
      return { name, status, reason, points, maxPoints, feedback: feedbackOf(part) }
    }),
  })),
})

const whereToRun = "Run each command below in the folder that contains the folders of your exercises."

export const formatFeedback = ({ student, points, parts }: StudentGrade): string => {
  const maxPoints = sumOf(parts.map(({ name, maxPoints: points }) => ({ name, points })))
  const sections = parts.map(
    (part) => `== ${part.name}: ${formatStatus(part)}, ${part.points}/${part.maxPoints} ==\n\n${feedbackOf(part)}\n`,
  )
  return [`${printable(student)}: ${points}/${maxPoints} points\n${whereToRun}\n`, ...sections].join("\n")
}

export const formatGradescope = ({ points, parts }: StudentGrade): string => {
  const tests = parts.map((part) => ({
    name: part.name,
    score: part.points,
    max_score: part.maxPoints,
    output: `${formatStatus(part)}\n\n${feedbackOf(part)}`,
  }))
  return `${JSON.stringify({ score: points, output: whereToRun, tests }, undefined, 2)}\n`
}
