/**
 * Checks restores against a model of the ledger: a list of transfers with two rows each. It reads only calls,
 * responses and faults.
 */
import { type At, always, answers, calls, faults } from "#kit"
import { faultShape } from "#world"
import { hour } from "./design.ts"
import { Ledger, sayRow } from "./protocol.ts"

interface Acknowledged {
  readonly transfer: string
  readonly transaction: number
  readonly at: At
}

/** The tolerance for clocks that round to whole milliseconds. */
const rounding = 2

export const restoresMatchTransfers = always(
  "A restore has both rows of each transfer acknowledged before its target time, unless the primary's disk failed, and no row of a later transfer.",
  ({ on, check }) => {
    const called = new Map<string, number>()
    const transfers = new Set<string>()
    let acknowledged: Acknowledged[] = []
    let isClockRight = true
    on(calls(Ledger), ({ id, call }, { time }) => {
      called.set(id, time)
      if (call._tag === "transfer") transfers.add(id)
    })
    /** The last time when the primary's disk was damaged. `losses-stay-within-the-rpo` limits what may be lost then. */
    let damaged = Number.NEGATIVE_INFINITY
    on(faults, ({ kind, target }, { time }) => {
      if (faultShape(kind).class === "time" && target === "primary") isClockRight = false
      if (faultShape(kind).class !== "damage" || target !== "primary") return
      // A flipped bit takes effect at the next start, so the primary may lose later transfers as well.
      damaged = kind === "wipe" ? Math.max(damaged, time) : Number.POSITIVE_INFINITY
      acknowledged = []
    })
    on(answers(Ledger, "transfer"), ({ id, answer }, at) => {
      if ((called.get(id) ?? 0) > damaged) acknowledged.push({ transfer: id, transaction: answer, at })
    })
    on(answers(Ledger, "restore"), ({ id, call: { hoursAgo }, answer: { rows } }, at) => {
      const restore = `${at.node}'s restore to ${hoursAgo === 0 ? "the latest state" : `${hoursAgo} hours ago`}`
      const isTimed = hoursAgo > 0 && isClockRight
      const latest = isTimed ? at.time - hoursAgo * hour + rounding : at.time
      // The state is at least as recent as its target time, and as every transfer in it.
      let earliest = isTimed ? (called.get(id) ?? 0) - hoursAgo * hour - rounding : 0
      const sides = new Map<string, string>()
      for (const row of rows) {
        const { transfer, transaction, what } = row
        const since = transfers.has(transfer) ? called.get(transfer) : undefined
        check(
          since !== undefined && since <= latest,
          () => `${restore} has row ${sayRow(row)}, which no client had requested by then`,
        )
        earliest = Math.max(earliest, since ?? 0)
        const key = `${transaction} ${transfer}`
        sides.set(key, (sides.get(key) ?? "") + what)
      }
      const partial = rows.find(({ transaction, transfer }) => sides.get(`${transaction} ${transfer}`) !== "outin")
      check(
        partial === undefined,
        () => `${restore} has row ${partial && sayRow(partial)}, but not exactly one debit and one credit for it`,
      )
      for (const { transfer, transaction, at: ack } of acknowledged) {
        if (ack.time >= earliest) break
        check(sides.has(`${transaction} ${transfer}`), () => ({
          because: `${restore} lacks transfer ${transfer}, which was acknowledged before then as transaction ${transaction}`,
          steps: [
            [ack, `${ack.node} receives the acknowledgement of transfer ${transfer}`],
            [at, `${restore} has ${rows.length} rows, and none of ${transfer}`],
          ],
        }))
      }
    })
  },
)
