/**
 * Gives each trace entry an identity by which it can be matched in another trace.
 *
 * A message is identified by its key, which depends on its cause and not on its time. Keys differ between seeds, so
 * then its label is used. Other entries are identified by their node and label. Repeats are numbered.
 */
import type { Completion } from "#simulator/consistency"
import { dropReasons, type Entry, Kind, kindName } from "#simulator/kernel"
import { entryFormatter, formatFault, isNotable, type RunResult } from "#simulator/run"
import type { Fault } from "#simulator/world"

/** A trace entry in a form that can be compared between runs. */
export interface SharedEntry {
  readonly index: number
  /** Microseconds. */
  readonly at: number
  readonly kind: string
  /** The entry's node; empty for a global event. */
  readonly node: string
  /** The other end of a message; empty for other entries. */
  readonly peer: string
  readonly text: string
  /** Why a message was dropped or held; empty otherwise. */
  readonly reason: string
  /** The identity: equal for corresponding entries of two runs. */
  readonly meaning: string
  /** The message or call that the entry is about. It is equal in both runs even if the outcome differs. */
  readonly subject?: string
  /** Whether the entry gets its own line in a timeline. */
  readonly notable: boolean
}

const messageKinds = new Set<number>([Kind.send, Kind.deliver, Kind.drop, Kind.hold, Kind.duplicate])

/** The sender and receiver of the message that an entry is about. */
const ends = (entry: Entry, result: RunResult): readonly [from: number, to: number] => {
  const sent = entry.kind === Kind.send ? entry : result.trace.entry(entry.cause)
  return [sent.node, sent.peer]
}

/** The entries of a run, in order. Set `keyed` if the other run has the same seed, and so the same message keys. */
export const sharedEntriesOf = (result: RunResult, keyed: boolean): readonly SharedEntry[] => {
  const { trace, world } = result
  const format = entryFormatter(result)
  const notable = isNotable(result)
  const id = (node: number) => world.nodes[node]?.id ?? ""
  /** A drop, hold or duplicate uses the label of its message. */
  const describe = (entry: Entry): string => {
    const fate = entry.kind === Kind.drop || entry.kind === Kind.hold || entry.kind === Kind.duplicate
    return format(fate ? trace.entry(entry.cause) : entry)
  }
  const times = new Map<string, number>()
  return Array.from(trace, (entry): SharedEntry => {
    const { index, at, kind } = entry
    const text = describe(entry)
    const name = kindName(kind)
    const about = messageKinds.has(kind)
    const [from, to] = about ? ends(entry, result) : [entry.node, -1]
    const key = about ? (keyed ? (result.keyOf(entry.n) ?? text) : text) : ""
    const message = about ? `${id(from)}>${id(to)} ${key}` : undefined
    const reason = kind === Kind.drop || kind === Kind.hold ? (dropReasons[entry.detail] ?? "") : ""
    const isFault = kind === Kind.fault || kind === Kind.heal
    // Faults at different times are different faults, even if their labels are equal.
    const own = isFault ? formatFault(entry.value as Fault) : text
    const identity = message === undefined ? `${id(entry.node)} ${own}` : `${message} ${text} ${reason}`
    const subject = kind === Kind.return ? `return of ${(entry.value as Completion).id}` : message
    const meaning = `${name} ${identity}`
    const nth = (times.get(meaning) ?? 0) + 1
    times.set(meaning, nth)
    return {
      index,
      at,
      kind: name,
      node: id(kind === Kind.deliver ? to : from),
      peer: about ? id(kind === Kind.deliver ? from : to) : "",
      text,
      reason,
      meaning: `${meaning} ${nth}`,
      ...(subject !== undefined && { subject }),
      notable: notable(entry),
    }
  })
}
