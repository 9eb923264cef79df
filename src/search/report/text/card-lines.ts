/** Formats the sentences of a card, each beside its heading. */

import type { Card, CardLine, CardSide } from "#simulator/run"
import { beside } from "#simulator/text"

/** The columns for the headings. */
export const left = 10

type Lines = readonly string[]

const marks = { passes: "✔ ", partly: "± ", fails: "✗ " }

/** Whether a line of a card says what happened, why, or how to fix it. The others give evidence and a reference. */
export const isMain = ({ label, mark }: CardLine): boolean =>
  mark === undefined && label !== "Rerun" && label !== "Read"

/** The sentences of one side of a card, which are never shortened. Its setting introduces the line that explains it. */
export const sideLines = ({ setting, lines }: Pick<CardSide, "setting" | "lines">, width: number): Lines => {
  const explanation = lines.find(({ label }) => ["Why", "Fix", "Change"].includes(label))
  return lines.flatMap((line) => {
    const { label, step, mark, text } = line
    const prefix = setting !== "" && line === explanation ? `${setting}: ` : ""
    const lead = mark === undefined ? prefix : marks[mark]
    return beside(` ${label.toUpperCase().padEnd(left - 3)}${step ?? ""}`, `${lead}${text}`, width, left)
  })
}

/** The concept, the question and the answer of a written card. */
export const conceptLines = ({ concept, hook, question, answer }: Card, width: number): Lines => {
  const isWritten = answer !== ""
  if (!isWritten) return []
  return Object.entries({ CONCEPT: `${concept}: ${hook}.`, QUESTION: question, ANSWER: answer })
    .filter(([, text]) => text !== "")
    .flatMap(([heading, text]) => beside(` ${heading}`, text, width, left))
}

export const sidesOf = ({ problem, fix }: Card): readonly CardSide[] => (fix === undefined ? [problem] : [problem, fix])
