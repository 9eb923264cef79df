/** Positions in a replicated log, which order the versions of a key. */

/** A position in a log: the epoch and the log sequence number. */
export interface LogPosition {
  readonly epoch: number
  readonly lsn: number
}

export const isBefore = (a: LogPosition, b: LogPosition): boolean =>
  a.epoch < b.epoch || (a.epoch === b.epoch && a.lsn < b.lsn)

/** Formats a log position, such as "entry 3 of epoch 2". Epoch 1 is omitted. */
export const formatEntry = ({ epoch, lsn }: LogPosition): string =>
  `entry ${lsn}${epoch > 1 ? ` of epoch ${epoch}` : ""}`
