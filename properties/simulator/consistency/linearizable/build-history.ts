/** Builds hand-written histories for tests. */
import { randomBits, uniformBelow } from "#simulator/kernel"
import { type History, type HistoryEntry, ok, refused, unknown } from "../../../../src/simulator/consistency/history.ts"
import type { CasRegisterInput } from "../../../../src/simulator/consistency/linearizable/models/register.ts"

/** One operation as a tuple. Without `returnedAt`, its outcome is unknown. */
export type OperationSpec<Input> = readonly [
  who: string,
  input: Input,
  calledAt: number,
  returnedAt?: number | "refused",
  answer?: unknown,
]

export const buildHistory = <Input>(operations: readonly OperationSpec<Input>[]): History<Input> =>
  operations
    .map(([process, input, calledAt, returnedAt, answer = null], nth): HistoryEntry<Input> => {
      const common = { id: `${process}${nth}`, process, calledAt, input }
      if (returnedAt === undefined)
        return { ...common, returnedAt: Number.POSITIVE_INFINITY, outcome: unknown("timed out") }
      return returnedAt === "refused"
        ? { ...common, returnedAt: calledAt + 1, outcome: refused("busy") }
        : { ...common, returnedAt, outcome: ok(answer) }
    })
    .sort((a, b) => a.calledAt - b.calledAt)

export const times = <Input>(count: number, one: (i: number) => OperationSpec<Input>): OperationSpec<Input>[] =>
  Array.from({ length: count }, (_, i) => one(i))

/** A history that is hard to decide: 40 concurrent cas operations among 8 values. */
export const hardCasHistory = (key: string): readonly OperationSpec<CasRegisterInput>[] =>
  times(40, (i) => [
    `p${i}`,
    { _tag: "cas", key, expected: uniformBelow(randomBits(1, 1, i), 8), value: uniformBelow(randomBits(1, 2, i), 8) },
    0,
    100 + i,
    true,
  ])
