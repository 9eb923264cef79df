/** A wrong attempt: no deposit counts twice. */
import type { Account } from "./exercise.ts"

export const invariant = ({ balance, received }: Account): boolean => balance <= received
