/** Writes a sequence view as a Mermaid diagram, a text format that GitHub, GitLab and many editors render. */
import type { SequenceRow, SequenceView } from "#simulator/run"
import { isMessage, rowsOf, signOf } from "#ui/diagrams"
import { printable } from "./svg/xml.ts"

/** Escapes the characters that Mermaid would parse as syntax, as numeric entities. */
const escapeMermaid = (text: string): string =>
  printable(text).replace(/[^\p{L}\p{N} :.,()'“”…→±×✔✗⚑/=*+_-]|-(?=[->x)])/gu, (each) => `#${each.codePointAt(0)};`)

/** The Mermaid source of a sequence view. `notes` are sentences that follow the diagram, such as the numbered steps. */
export const toMermaid = (sequence: SequenceView, notes: readonly string[]): string => {
  const { actors } = sequence
  const everyActor = actors.length > 1 ? `p0,p${actors.length - 1}` : "p0"
  const lineOf = (row: SequenceRow): string => {
    const text = escapeMermaid(`${row.step === undefined ? "" : `(${row.step}) `}${signOf(row.tone)}${row.label}`)
    if (isMessage(row)) return `p${row.from}${row.isLost === true ? "-x" : "->>"}p${row.to}: ${text}`
    const actor = row.from ?? row.lane
    return `Note over ${actor === undefined ? everyActor : `p${actor}`}: ${text}`
  }
  const lines = [
    ...actors.map(({ name, role, region = "" }, nth) => {
      const details = [role, region].filter((each) => each !== "" && each !== name)
      const heading = details.length === 0 ? name : `${name} (${details.join(", ")})`
      return `participant p${nth} as ${escapeMermaid(heading)}`
    }),
    ...rowsOf(sequence).map(lineOf),
    ...notes.map((note) => `Note over ${everyActor}: ${escapeMermaid(note)}`),
  ]
  return `sequenceDiagram\n${lines.map((line) => `  ${line}\n`).join("")}`
}
