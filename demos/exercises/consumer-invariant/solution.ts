/** A solution: no acknowledged deposit is missing, and none counts twice. A deposit that is only received may count or not. */
import type { Account } from "./exercise.ts"

export const invariant = ({ balance, received, acknowledged }: Account): boolean =>
  acknowledged <= balance && balance <= received
