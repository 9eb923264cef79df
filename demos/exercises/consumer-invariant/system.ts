/** The runs that grade a rule about an account. They use the queue of the exercise `idempotent-consumer`, with 4 consumers. */
import * as fc from "fast-check"
import { Events, facts, type ScriptFault, simulate } from "snowglobe"
import { defineInvariantExercise, type ExerciseDesign } from "snowglobe/exercises"
import type { Database } from "../idempotent-consumer/exercise.ts"
import { type Consume, Handling, Queue, systemWith } from "../idempotent-consumer/system.ts"
import { Transactions } from "../store.ts"
import type { Account } from "./exercise.ts"

interface Input {
  readonly faults: readonly ScriptFault[]
  readonly seed: number
  readonly deposits: readonly { readonly at: number; readonly amount: 10 | 20 | 50 }[]
}

const fault: fc.Arbitrary<ScriptFault> = fc.record({
  kind: fc.constantFrom("crash", "crash", "isolate"),
  target: fc.constant("consumer"),
  at: fc.integer({ min: 100, max: 600 }),
  for: fc.integer({ min: 10, max: 150 }),
})

const inputs: fc.Arbitrary<Input> = fc.record({
  seed: fc.nat(),
  deposits: fc.array(fc.record({ at: fc.nat(300), amount: fc.constantFrom(10, 20, 50) }), {
    minLength: 1,
    maxLength: 4,
  }),
  faults: fc.array(fault, { maxLength: 3 }),
})

const balanceKey = "balance:ann"

/** Emits each new balance once. A restart reads the earlier writes again. */
const balances = Events.stored(Transactions).mapAccum(
  () => 0,
  (seen, { key, value: { values } }) => {
    const isNew = key > seen && balanceKey in values
    return [Math.max(seen, key), isNew ? [{ _tag: "write", balance: Number(values[balanceKey]) } as const] : []]
  },
)

const steps = Events.merge(
  facts(Handling),
  balances,
  Events.sentRequests(Queue, "ack").map(({ request }) => request),
)

const sumOf = (deposits: readonly (readonly [id: number, amount: number])[]) =>
  deposits.reduce((sum, [, amount]) => sum + amount, 0)

const accounts: Events.Events<Account> = steps.mapAccum(
  () => ({ balance: 0, amounts: new Map<number, number>(), acks: new Set<number>() }),
  (seen, step) => {
    if (step._tag === "Handling") seen.amounts.set(step.id, step.amount)
    else if (step._tag === "write") seen.balance = step.balance
    else seen.acks.add(step.id)
    const received = [...seen.amounts]
    const acknowledged = received.filter(([id]) => seen.acks.has(id))
    return [seen, [{ balance: seen.balance, received: sumOf(received), acknowledged: sumOf(acknowledged) }]]
  },
)

const design = (name: string, consume: Consume): ExerciseDesign<Input, Account> => {
  const system = systemWith(consume)
  const statesOf = ({ seed, deposits, faults }: Input) => {
    const calls = deposits.map(({ at, amount }) => ({
      at,
      client: 1,
      call: { _tag: "deposit", account: "ann", amount } as const,
    }))
    // On a slow disk, a crash often falls between 2 writes.
    return Events.collect(accounts, simulate(system, { seed, calls, faults, topology: { sync: [10, 30] } }))
  }
  return { name, statesOf }
}

const credit = ({ read }: Database, amount: number) => ({ [balanceKey]: (read<number>(balanceKey) ?? 0) + amount })

const correct: Consume = ({ id, amount }, database, acknowledge) => {
  if (!database.read(`done:${id}`)) database.write({ ...credit(database, amount), [`done:${id}`]: true })
  acknowledge()
}

export const check = defineInvariantExercise<Input, Account>({
  inputs,
  correct: design("the correct consumer", correct),
  flawed: [
    design("a consumer with 2 separate writes", ({ id, amount }, database, acknowledge) => {
      if (!database.read(`done:${id}`)) {
        database.write(credit(database, amount))
        database.write({ [`done:${id}`]: true })
      }
      acknowledge()
    }),
    design("a consumer that remembers only the highest id", ({ id, amount }, database, acknowledge) => {
      if (id > (database.read<number>("highest") ?? 0)) database.write({ ...credit(database, amount), highest: id })
      acknowledge()
    }),
    design("a consumer that acknowledges first", (deposit, database, acknowledge) => {
      acknowledge()
      correct(deposit, database, () => {})
    }),
  ],
  sizeOf: ({ balance, received, acknowledged }) => balance + received + acknowledged,
  harmIn: ({ balance, received, acknowledged }) => {
    if (balance > received) return "A deposit has been added twice."
    if (balance < acknowledged) return "An acknowledged deposit is not on disk, and the queue stops repeating it."
    return undefined
  },
  excuseFor: ({ balance, received, acknowledged }) => {
    const unwritten = "A received deposit is not on disk yet. If the consumer crashes, the queue repeats it."
    const unacknowledged = "A deposit on disk is not acknowledged yet. No consumer can write and send in one step."
    if (balance < received && balance > acknowledged) return `${unwritten} ${unacknowledged}`
    if (balance < received) return unwritten
    if (balance > acknowledged) return unacknowledged
    return "The consumer has added and acknowledged each deposit once."
  },
  summary: [
    "An exactly-once effect has 2 halves: none is lost, and none happens twice.",
    "Between its receipt and its acknowledgement, a message may have had its effect or not.",
  ],
})
