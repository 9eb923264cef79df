/**
 * Turns an alignment into readable rows: it omits redundant entries, and puts both outcomes of a message in one row.
 */
import { assert } from "#simulator/kit"
import type { Difference, Pair } from "./diff.ts"
import type { SharedEntry } from "./entry-identity.ts"

/** These entries add nothing to other rows. For example, a message appears where it is delivered or dropped. */
const redundant = new Set(["send", "write", "sync", "log"])

/** `=` identical, `~` different time or order, `<` only in A, `>` only in B, `≠` different outcome. */
type Mark = "=" | "~" | "<" | ">" | "≠"

export interface DiffRow extends Pair {
  readonly mark: Mark
}

/** The entry of run A in a row, or else that of run B. */
export const entryOf = ({ a, b }: Pair): SharedEntry => {
  const entry = a ?? b
  assert(entry !== undefined, "a row has an entry of at least one run")
  return entry
}

/** Whether a row differs in more than its time or order. */
export const differs = ({ mark }: DiffRow): boolean => mark !== "=" && mark !== "~"

/** The mark of a row. `both` holds the identities that occur anywhere in both runs. */
const markOf = (row: Pair, both: ReadonlySet<string>): Mark => {
  const { a, b } = row
  if (a === undefined || b === undefined) {
    if (both.has(entryOf(row).meaning)) return "~"
    return a === undefined ? ">" : "<"
  }
  if (a.meaning !== b.meaning) return "≠"
  return a.at === b.at ? "=" : "~"
}

/** Joins the two outcomes of one message into one row, unless a common row lies between them. */
const joined = (rows: readonly Pair[]): readonly Pair[] => {
  const out: { a?: SharedEntry; b?: SharedEntry }[] = []
  // The one-sided rows since the last common row. They are in `out` too, so filling in their other side changes the result.
  let open: { a?: SharedEntry; b?: SharedEntry }[] = []
  for (const row of rows) {
    if (row.a !== undefined && row.b !== undefined) {
      open = []
      out.push(row)
      continue
    }
    const [side, other] = row.a === undefined ? (["b", "a"] as const) : (["a", "b"] as const)
    const subject = row[side]?.subject
    const mate = open.find(
      (each) => subject !== undefined && each[side] === undefined && each[other]?.subject === subject,
    )
    if (mate !== undefined && row[side] !== undefined) mate[side] = row[side]
    else {
      const fresh = { ...row }
      open.push(fresh)
      out.push(fresh)
    }
  }
  return out
}

/** The readable rows after the two runs diverge. */
export const diffRowsOf = ({ rows }: Difference): readonly DiffRow[] => {
  const isShown = (each: SharedEntry | undefined) => each !== undefined && !redundant.has(each.kind)
  const inA = new Set(rows.map(({ a }) => a?.meaning))
  const both = new Set(rows.flatMap(({ b }) => (b !== undefined && inA.has(b.meaning) ? [b.meaning] : [])))
  return joined(rows.filter(({ a, b }) => isShown(a) || isShown(b))).map((row) => ({ ...row, mark: markOf(row, both) }))
}

/** The kinds of entry that directly show a different outcome, and those that may only lead to one. */
const decisive = new Set(["return", "crash", "boot"])
const contributing = new Set(["drop", "deliver", "fact"])

/** Completes a one-sided row with the outcome of the same message or call in the other run. */
const completed = (rows: readonly DiffRow[], row: DiffRow): DiffRow => {
  if (row.a !== undefined && row.b !== undefined) return row
  const [side, other] = row.a === undefined ? (["b", "a"] as const) : (["a", "b"] as const)
  const subject = row[side]?.subject
  const mate = rows.find((each) => each !== row && subject !== undefined && each[other]?.subject === subject)?.[other]
  return mate === undefined ? row : { ...row, [other]: mate, mark: "≠" }
}

/**
 * The first row that differs in more than its time, preferring message outcomes, key events and responses. It ignores
 * entries for which `isIgnored` holds.
 */
export const firstSignificantRow = (
  rows: readonly DiffRow[],
  isIgnored: (entry: SharedEntry) => boolean,
): DiffRow | undefined => {
  const differing = rows.filter((row) => differs(row) && !isIgnored(entryOf(row)))
  const isDecisive = (row: DiffRow) => row.mark === "≠" || entryOf(row).notable || decisive.has(entryOf(row).kind)
  const first = differing.find(isDecisive) ?? differing.find((row) => contributing.has(entryOf(row).kind))
  return first && completed(rows, first)
}
