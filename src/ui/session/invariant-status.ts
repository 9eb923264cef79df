/** How invariants stand at a moment of a run, and what led to those that broke. */
import type { EvidenceStep } from "#consistency"
import { type InvariantResult, inPart, sayUntolerated } from "#run"
import type { Trace } from "#sim"

/** An invariant as it stood at a moment. */
export interface InvariantStatus {
  readonly part: string
  /** With its part's name, where that has one. */
  readonly name: string
  readonly kind: InvariantResult["kind"]
  readonly description: string
  readonly state: "broken" | "holds" | "untested"
  /** How it broke, or why nobody can say. */
  readonly words: string | undefined
  /** Set for a violation under faults that the design does not tolerate: a clause that says so, and names them. */
  readonly untolerated: string | undefined
  /** In microseconds, like the instant at which it was put to the test first. */
  readonly brokeAt: number | undefined
  readonly testedAt: number | undefined
  readonly exercised: number
  /** Whether the scenario is about it, and not about all of them. */
  readonly isAbout: boolean
}

/** A broken invariant, with the entries that led to it. */
export interface Break {
  readonly name: string
  readonly description: string
  readonly because: string
  /** As in `InvariantStatus`. */
  readonly untolerated: string | undefined
  readonly at: number
  readonly entry: number
  /** The steps of its proof, and the entries of it. */
  readonly steps: readonly EvidenceStep[]
  readonly evidence: readonly number[]
  /** The entries that prove it, and all that those go back to. */
  readonly chain: ReadonlySet<number>
}

/** Every invariant after so many entries: the broken ones, what the scenario is about, the others; `calm`: faults had stopped by then. */
export const statusesOf = (
  results: readonly InvariantResult[],
  index: number,
  calm: boolean,
  about: readonly string[],
): readonly InvariantStatus[] => {
  const standings = results.map(
    ({ part, name, kind, description, violation, tested, exercised, waits, untolerated }): InvariantStatus => {
      const broken = violation !== undefined && violation.entry < index
      // A liveness property has not been checked while it still waits.
      const isTested =
        tested !== undefined && tested.entry < index && (kind !== "eventually" || (calm && waits === undefined))
      return {
        part,
        name: inPart(part, name),
        kind,
        description,
        state: broken ? "broken" : isTested ? "holds" : "untested",
        words: broken ? violation.because : isTested ? undefined : waits,
        untolerated: broken ? untolerated && sayUntolerated(untolerated) : undefined,
        brokeAt: broken ? violation.at : undefined,
        testedAt: isTested || broken ? (tested ?? violation)?.at : undefined,
        exercised,
        isAbout: about.length < results.length && about.includes(inPart(part, name)),
      }
    },
  )
  const rank = ({ state, isAbout }: InvariantStatus) => (state === "broken" ? 0 : isAbout ? 1 : 2)
  return standings.sort((a, b) => rank(a) - rank(b))
}

/** The invariants that have broken, in the order in which they did; `befell` are the entries of what befell the world. */
export const breaksOf = (
  broken: readonly InvariantResult[],
  trace: Trace,
  befell: readonly number[],
): readonly Break[] =>
  broken
    .flatMap(({ part, name, description, violation, untolerated: faults }): readonly Break[] => {
      if (violation === undefined) return []
      const chain = new Set<number>()
      // In their order, for what is long ago is executed again.
      for (const from of [...violation.evidence, violation.entry].sort((a, b) => a - b)) {
        for (let entry = from; entry >= 0 && !chain.has(entry); entry = trace.entry(entry).cause) chain.add(entry)
      }
      const { because, at, entry, steps = [], evidence } = violation
      // What befell the world meanwhile belongs to the story.
      const first = Math.min(...violation.evidence, entry)
      for (const each of befell) if (each >= first && each < entry) chain.add(each)
      const untolerated = faults && sayUntolerated(faults)
      return [{ name: inPart(part, name), description, because, untolerated, at, entry, steps, evidence, chain }]
    })
    .sort((a, b) => a.entry - b.entry)
