/**
 * The isolation levels, the anomalies that each forbids, and the implications between them.
 *
 * The definitions follow Adya (1999), Bailis et al. (2014), Cerone & Gotsman (2016) and Daudjee & Salem (2006), as Elle
 * relates them (Kingsbury & Alvaro, 2020). Only levels that a list-append history can distinguish are included. There
 * are no predicate reads, so G-single and G2 always mean their item variants.
 */
import type { AnomalyName } from "./anomaly.ts"

/** The levels. Each comes after those that it implies. */
export const isolationLevels = [
  "read-uncommitted",
  "read-committed",
  "cursor-stability",
  "read-atomic",
  "snapshot-isolation",
  "repeatable-read",
  "serializable",
  "strong-session-read-uncommitted",
  "strong-session-read-committed",
  "strong-session-snapshot-isolation",
  "strong-session-serializable",
  "strong-read-uncommitted",
  "strong-read-committed",
  "strong-snapshot-isolation",
  "strict-serializable",
] as const

export type IsolationLevel = (typeof isolationLevels)[number]

interface Rule {
  /** The levels that this one directly implies. */
  readonly implies: readonly IsolationLevel[]
  /** The anomalies that this level forbids, in addition to those that the implied levels forbid. */
  readonly forbids: readonly AnomalyName[]
}

const rules: Readonly<Record<IsolationLevel, Rule>> = {
  "read-uncommitted": { implies: [], forbids: ["G0", "garbage-read", "duplicate-elements"] },
  "read-committed": {
    implies: ["read-uncommitted"],
    forbids: ["G1a", "G1b", "G1c", "dirty-update", "incompatible-order", "future-read"],
  },
  "cursor-stability": { implies: ["read-committed"], forbids: ["lost-update"] },
  "read-atomic": { implies: ["read-committed"], forbids: ["internal", "fractured-read"] },
  "snapshot-isolation": { implies: ["cursor-stability", "read-atomic"], forbids: ["G-single", "G-nonadjacent"] },
  "repeatable-read": { implies: ["cursor-stability"], forbids: ["G-single", "G-nonadjacent", "G2"] },
  serializable: { implies: ["snapshot-isolation", "repeatable-read"], forbids: [] },
  "strong-session-read-uncommitted": { implies: ["read-uncommitted"], forbids: ["G0-process"] },
  "strong-session-read-committed": {
    implies: ["read-committed", "strong-session-read-uncommitted"],
    forbids: ["G1c-process"],
  },
  "strong-session-snapshot-isolation": {
    implies: ["snapshot-isolation", "strong-session-read-committed"],
    forbids: ["G-single-process", "G-nonadjacent-process"],
  },
  "strong-session-serializable": {
    implies: ["serializable", "strong-session-snapshot-isolation"],
    forbids: ["G2-process"],
  },
  "strong-read-uncommitted": { implies: ["strong-session-read-uncommitted"], forbids: ["G0-realtime"] },
  "strong-read-committed": {
    implies: ["strong-session-read-committed", "strong-read-uncommitted"],
    forbids: ["G1c-realtime"],
  },
  "strong-snapshot-isolation": {
    implies: ["strong-session-snapshot-isolation", "strong-read-committed"],
    forbids: ["G-single-realtime", "G-nonadjacent-realtime"],
  },
  "strict-serializable": {
    implies: ["strong-session-serializable", "strong-snapshot-isolation"],
    forbids: ["G2-realtime"],
  },
}

/** The levels that a level implies, including itself. */
export const impliedBy = (level: IsolationLevel): ReadonlySet<IsolationLevel> =>
  new Set([level, ...rules[level].implies.flatMap((weaker) => [...impliedBy(weaker)])])

/** All anomalies that a level forbids. */
export const forbiddenAt = (level: IsolationLevel): ReadonlySet<AnomalyName> =>
  new Set([...impliedBy(level)].flatMap((implied) => rules[implied].forbids))
