/** The deadlines that plain Node programs and real servers set during a run. The search aims calls at them, and a pass names the others. */
import type { Deadline } from "#simulator/kernel"
import type { World } from "#simulator/world"

/** For each kind of deadline, such as `timer in app`, and each length in seconds, the number of runs in which a call met one. */
export type DeadlineCounts = Readonly<Record<string, Readonly<Record<string, number>>>>

/** A deadline with the operation that set it, if any. */
export type SetDeadline = Deadline & { readonly owner: string; readonly operation: string }

/** The deadlines with the same owner and length. */
interface Group {
  readonly owner: string
  readonly seconds: number
  readonly isBuiltIn: boolean
  waiting: SetDeadline[]
  /** Whether one of them has passed without being cancelled, and the latest end of any, in microseconds. */
  hasPassed: boolean
  lastEnd: number
  /** Whether a call has started or ended near the end of one of them. */
  isMet: boolean
}

/** How close to the end of a deadline a call must start or end, in microseconds: within a tenth of its length, and at most 1 s. */
const marginOf = ({ seconds }: Group): number => Math.min(seconds / 10, 1) * 1_000_000

export class Deadlines {
  readonly #world: World
  readonly #groups = new Map<string, Group>()

  constructor(world: World, roleOf: (node: number) => string) {
    const { simulation } = world
    this.#world = world
    const add = (deadline: Deadline) => {
      const owner = `${deadline.kind} in ${roleOf(simulation.runningNode())}`
      const seconds = Math.round(deadline.millis / 1000)
      const { isBuiltIn = false } = deadline
      const key = `${owner} ${seconds} ${isBuiltIn}`
      const unused = { waiting: [], hasPassed: false, lastEnd: Number.NEGATIVE_INFINITY, isMet: false }
      const group = this.#groups.get(key) ?? { owner, seconds, isBuiltIn, ...unused }
      this.#groups.set(key, group)
      this.#update(group).push({ ...deadline, owner, operation: simulation.runningCause().operation })
    }
    simulation.onDeadline = add
  }

  #update(group: Group): SetDeadline[] {
    const { now } = this.#world.simulation
    for (const { at, isPending } of group.waiting) {
      if (at > now) continue
      group.hasPassed ||= isPending()
      group.lastEnd = Math.max(group.lastEnd, at)
    }
    group.waiting = group.waiting.filter(({ at, isPending }) => at > now && isPending())
    return group.waiting
  }

  /** Sees that a call starts or ends now. */
  onCall(): void {
    const { now } = this.#world.simulation
    for (const group of this.#groups.values()) {
      const isNear = (at: number) => Math.abs(at - now) <= marginOf(group)
      group.isMet = this.#update(group).some(({ at }) => isNear(at)) || isNear(group.lastEnd) || group.isMet
    }
  }

  /** Those that have neither passed nor been cancelled. */
  get pending(): readonly SetDeadline[] {
    const { now } = this.#world.simulation
    return [...this.#groups.values()].flatMap(({ waiting }) =>
      waiting.filter((each) => each.at > now && each.isPending()),
    )
  }

  /** It omits Node's own timers, and those that their program has always cancelled, such as the timeout of a request. */
  get counts(): DeadlineCounts {
    const counts: Record<string, Record<string, number>> = {}
    for (const { owner, seconds, isBuiltIn, waiting, hasPassed, isMet } of this.#groups.values())
      if (seconds > 0 && !isBuiltIn && (hasPassed || isMet || waiting.some(({ isPending }) => isPending())))
        counts[owner] = { ...counts[owner], [seconds]: Number(isMet) }
    return counts
  }
}

/** Lengths that differ by less than this factor are taken for one deadline with jitter. */
export const jitterFactor = 1.5
const maxNamed = 3

/** A sentence that names the longest deadlines which no call has met, if there are any. */
export const formatUnmetDeadlines = (counts: DeadlineCounts): string | undefined => {
  const unmet = Object.entries(counts).flatMap(([owner, runs]) => {
    const lengths = Object.keys(runs).map(Number)
    const isAlike = (a: number, b: number) => Math.max(a / b, b / a) < jitterFactor
    return lengths
      .filter((seconds) => !lengths.some((other) => isAlike(seconds, other) && (other > seconds || runs[other] !== 0)))
      .map((seconds) => ({ seconds, text: `a ${owner.replace(" in ", ` of ${seconds} s in `)}` }))
  })
  if (unmet.length === 0) return undefined
  const named = unmet.sort((a, b) => b.seconds - a.seconds || (a.text < b.text ? -1 : 1)).map(({ text }) => text)
  const more = named.length > maxNamed ? `, and ${named.length - maxNamed} more` : ""
  return `No call met these deadlines: ${named.slice(0, maxNamed).join(", ")}${more}. Make more runs, or shorten them in the test.`
}
