// The input of all consistency models is a history of the `register` model. An input without a key has the key "".
//
// A read identifies its write by the value, so the writes to a key should be unique. A read of a value that was written
// twice is ignored. That can turn `holds` into `unknown`, but never causes a violation.
import type { History, RegisterInput, Value } from "#consistency"

export type Access = RegisterInput

/** A history of reads and writes. Each process's accesses must be in program order. */
export type AccessHistory = History<Access, unknown>

export interface AccessOptions {
  /** The initial value of every key. Default: `null`. */
  readonly initial?: Value
}

export const keyOf = ({ key = "" }: Access): string => key
