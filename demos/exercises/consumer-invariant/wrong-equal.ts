/** A wrong attempt: the balance is exactly the sum of the acknowledged deposits. */
import type { Account } from "./exercise.ts"

export const invariant = ({ balance, acknowledged }: Account): boolean => balance === acknowledged
