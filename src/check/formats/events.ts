/** Events, as every recording has them in its own notation. */
import { type Edn, formatEdn } from "./edn.ts"

export const eventTypes = ["invoke", "ok", "fail", "info"] as const
export type EventType = (typeof eventTypes)[number]

/** A call, or how it ended: it happened (`ok`), it never will (`fail`), nobody can say (`info`). */
export interface Event {
  /** Where it stands in the text, from 1. */
  readonly line: number
  /** A process that has but a number is called `p3`; undefined where the recording does not say whose it is. */
  readonly process: string | undefined
  readonly type: EventType
  /** What was asked for, `read` or `write`; a completion may leave it out. */
  readonly f: string | undefined
  /** Which of several objects, where the recording says so apart from the value. */
  readonly key: Edn | undefined
  readonly value: Edn | undefined
  /** When, in any unit. */
  readonly time: number | undefined
  /** Why it failed, or why nobody knows. */
  readonly error: Edn | undefined
  /** Whether the recording says that a read comes after all else. */
  readonly isFinal: boolean
}

/** Why it failed or why nobody knows, where the recording says so. */
export const reasonOf = ({ error }: Event, otherwise: string): string =>
  error == null ? otherwise : typeof error === "string" ? error : formatEdn(error)
