/** The cases for random histories: each model, with repeated values and with unique ones. */

import type { Model } from "../../../../src/simulator/consistency/linearizable/model.ts"
import * as toys from "./random-histories.ts"

export interface Case {
  readonly name: string
  readonly toy: toys.Toy & { readonly model: Model }
  readonly shape: toys.Shape
}

const few = { operations: 16, processes: 5, lies: 2 }
const fewer = { ...few, operations: 14 }
export const cases: readonly Case[] = [
  { name: "a register", toy: toys.registers, shape: { ...few, operations: 28 } },
  { name: "a register of unique values", toy: toys.uniqueRegisters, shape: few },
  { name: "a register that holds nothing at first", toy: toys.emptyRegisters, shape: few },
  { name: "a cas-register", toy: toys.casRegisters, shape: few },
  { name: "a cas-register of unique values", toy: toys.uniqueCasRegisters, shape: few },
  { name: "a text", toy: toys.keyValues, shape: fewer },
  { name: "a text of unique parts", toy: toys.uniqueKeyValues, shape: fewer },
  { name: "a text or a number", toy: toys.mixedKeyValues, shape: fewer },
  { name: "a list", toy: toys.listAppends, shape: fewer },
  { name: "a list of unique elements", toy: toys.uniqueListAppends, shape: fewer },
  { name: "a queue", toy: toys.queues, shape: fewer },
  { name: "a queue of unique values", toy: toys.uniqueQueues, shape: fewer },
  { name: "a queue with many timeouts", toy: toys.queues, shape: { ...fewer, minOperations: 8, unanswered: 2 } },
] as unknown as readonly Case[]
