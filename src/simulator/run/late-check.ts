/** The words for a deadline that passes before the invariant's final check has finished one attempt. The system may well have recovered. */
import type { FinalCheck } from "#simulator/kit"
import { formatInteger, listed } from "#simulator/text"

/** The start of a final check, in microseconds. */
export interface CheckStart {
  readonly check: FinalCheck
  readonly at: number
}

interface LateCheck {
  readonly invariant: string
  /** The input's call that returned last or is still in progress, and until when it has lasted, in microseconds. */
  readonly lastCall: { readonly name: string; readonly until: number } | undefined
  /** The checks that have begun, in order. */
  readonly begun: readonly CheckStart[]
  /** The end of the faults and the deadline, in microseconds. */
  readonly calmAt: number
  readonly now: number
}

/** What has used up a part of the deadline, and until when. It begins where the previous one ends. */
interface Wait {
  readonly what: string
  readonly until: number
}

/** The run notices only at its next completion check that the calls have returned, which takes up to this many microseconds. */
const maxNoticeDelay = 100_000

/** The checks begin when the calls have returned, and the programs of a Node system are ready. */
const waitsBeforeChecks = ({ lastCall, begun, calmAt, now }: LateCheck): readonly Wait[] => {
  const until = begun[0]?.at ?? now
  const programs = { what: "programs that are starting", until }
  if (lastCall === undefined || lastCall.until < calmAt) return [programs]
  if (lastCall.until + maxNoticeDelay >= until) return [{ what: lastCall.name, until }]
  return [{ what: lastCall.name, until: lastCall.until }, programs]
}

const waitsDuringChecks = ({ invariant, begun, now }: LateCheck): readonly Wait[] =>
  begun.flatMap(({ check, at }, nth) => {
    if (check.invariant !== invariant)
      return { what: `the final check of ${check.invariant}`, until: begun[nth + 1]?.at ?? now }
    return [
      { what: "its own delay (the option after)", until: Math.min(at + 1000 * check.delayMillis, now) },
      { what: "its own calls", until: now },
    ]
  })

/** Says what has used up the time, and what to change. */
export const formatLateCheck = (late: LateCheck): string => {
  const { invariant, begun, calmAt } = late
  const waits = [...waitsBeforeChecks(late), ...waitsDuringChecks(late)]
  const spent = waits.flatMap(({ what, until }, nth) => {
    const micros = until - (waits[nth - 1]?.until ?? calmAt)
    return micros > 0 ? `${formatInteger(Math.ceil(micros / 1000))} ms for ${what}` : []
  })
  const earlier = begun.find(({ check }) => check.invariant !== invariant)?.check.invariant
  const waited = spent.length === 0 ? "" : `: it has waited ${listed(spent)}`
  const reorder = earlier === undefined ? "" : `, or list ${invariant} before ${earlier}`
  return `the final check has not finished one attempt${waited}; raise recoversWithin${reorder}`
}
