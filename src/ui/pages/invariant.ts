/** The detail page of an invariant: its description, its verdict history, its verdict under other designs, and any failure report. */

import { formatReport, reportOf } from "#search/report"
import type { InvariantKind } from "#simulator/consistency"
import { formatInteger, formatSeconds } from "#simulator/text"
import type { DetailPage } from "../controls/menus/overlays.ts"
import type { StyledLine } from "../scene.ts"
import { type DesignRun, labelRuns } from "../session/design-runs.ts"
import type { InvariantStatus, Session } from "../session/session.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { heading, pageWidth, prose } from "./lines.ts"

const kinds: Readonly<Record<InvariantKind, string>> = {
  always: "Safety: this invariant is checked at every step, and a violation is final.",
  eventually: "Liveness: this property must become true after faults stop.",
  sometimes: "Coverage: this must be true at least once, or the run is inconclusive.",
}

/** Formats the verdict history. */
const historyOf = ({
  state,
  violatedAt,
  reason,
  exercised,
  testedAt,
  untolerated,
}: InvariantStatus): readonly (string | StyledLine)[] => {
  const row = (at: number, glyph: string, what: string) => `  ${formatSeconds(at).padStart(8)}  ${glyph} ${what}`
  return [
    row(0, glyphs.unknown, "not checked yet"),
    ...(testedAt === undefined
      ? []
      : [row(testedAt, glyphs.holds, `first checked (${formatInteger(exercised)}× so far)`)]),
    ...(state === "broken" ? [{ text: row(violatedAt ?? 0, glyphs.violated, "violated"), look: "bad" as const }] : []),
    ...[reason, untolerated].flatMap((text) => (text === undefined ? [] : prose(text, 12))),
  ]
}

/** Formats an invariant's verdict under one design. */
const formatVerdict = ({ results }: DesignRun, invariant: string): string => {
  const result = results.find(({ name }) => name === invariant)
  if (result?.violation !== undefined) return `${glyphs.violated} violated at ${formatSeconds(result.violation.at)} s`
  if (result?.tested !== undefined) return `${glyphs.holds} holds`
  return `${glyphs.unknown} ${result === undefined || result.exercised === 0 ? "never checked" : "no verdict"}`
}

/** Replacement arrowheads that are one column wide in every terminal. */
const heads: Readonly<Record<string, string>> = { "▶": "▸", "◀": "◂" }

const reportLines = (session: Session, name: string): readonly string[] =>
  formatReport(reportOf(session.finding(name), { alone: true }), { width: pageWidth }).map((line) =>
    line.replace(/[▶◀]/g, (head) => heads[head] ?? head),
  )

export const invariantPage = (session: Session, status: InvariantStatus): DetailPage => {
  const { name, description, kind, state } = status
  const designRuns = labelRuns(session)
  const conditions = session.designRuns.map(
    (designRun, nth) => `  ${designRuns[nth]?.label}  ${formatVerdict(designRun, name)}`,
  )
  const lines = [
    ...prose(description).map((text): StyledLine => ({ text, look: "strong" })),
    ...prose(kinds[kind]),
    "",
    heading("verdict history"),
    ...historyOf(status),
    ...(conditions.length < 2 ? [] : ["", heading("the same input with each design"), ...conditions]),
    ...(state === "broken" ? ["", heading("failure report"), ...reportLines(session, name)] : []),
  ]
  return { title: name, lines }
}
