/**
 * The order on inputs. Shrinking accepts a candidate only if it is smaller in this order, so no pass can undo another, and a candidate
 * that would gain nothing is never run. Hypothesis orders its test cases for the same reason (MacIver and Donaldson, 2020).
 */
import type { Input, Operation } from "#simulator/run"
import { endOf, faultShape, hasMessageDelay } from "#simulator/world"
import {
  affectedNodes,
  clusterOf,
  complexity,
  isRate,
  parameterCosts,
  precisionOf,
  type ShrinkContext,
} from "./measures.ts"

const sum = <A>(all: readonly A[], costOf: (each: A) => number | boolean): number =>
  all.reduce((total, each) => total + Number(costOf(each)), 0)

/** The number of faults and operations, each of which is a line in a report. */
export const linesOf = ({ faults, operations }: Input): number => faults.length + operations.length

/** A call as JSON. Booleans become digits, so that `false` is smaller than `true`. */
const textOf = ({ call }: Operation): string =>
  JSON.stringify(call, (_, value) => (typeof value === "boolean" ? Number(value) : value))

/** The costs of an input, most important first. The first 2 decide most comparisons, so the rest are computed on demand. */
function* costsOf(context: ShrinkContext, input: Input): Generator<number | string> {
  const { faults, operations, calmAt } = input
  // A few lost messages explain more than one rate of loss.
  const rates = faults.filter(isRate)
  yield rates.length
  yield linesOf(input)

  // The cluster
  const cluster = clusterOf(context, input)
  yield* parameterCosts(context, input)
  yield cluster.nodes.length - input.core.length
  yield Number(input.strategy !== "fifo")

  // The faults. A rate's duration counts in halvings, which leaves room to round it.
  yield sum(faults, ({ kind }) => complexity(kind))
  yield sum(faults, ({ target }) => target.split("*").length)
  yield sum(faults, (fault) => affectedNodes(fault, cluster).length)
  // A partition can also name clients.
  yield sum(faults, ({ target }) => target.split("+").length)
  yield sum(faults, ({ mode }) => mode !== undefined)
  yield sum(rates, (fault) => Math.ceil(Math.log2(Math.max(1, endOf(fault, calmAt) - fault.at))))

  // The calls
  const calls = operations.map(textOf).join()
  yield calls.length
  yield calls
  yield sum(operations, ({ client }) => client !== cluster.clients[0])

  // The times. A fault with a delay should begin just before its message, and not at a round time.
  yield input.until
  yield sum(faults, (fault) => fault.for !== undefined)
  yield sum(operations, ({ at }) => (at === context.earliest ? 0 : 1 + precisionOf(at)))
  yield sum(faults, (fault) => (hasMessageDelay(fault) ? calmAt - fault.at : precisionOf(fault.at)))
  yield sum(faults, (fault) => precisionOf(fault.for ?? 0))
  yield sum(faults, ({ kind, value = 0 }) => (faultShape(kind).unit === "micros" ? precisionOf(value) : 0))
}

/** Whether `input` is strictly smaller than `other`. The first cost that differs decides. */
export const isSmaller = (context: ShrinkContext, input: Input, other: Input): boolean => {
  const otherCosts = costsOf(context, other)
  for (const cost of costsOf(context, input)) {
    const { value } = otherCosts.next()
    if (cost !== value) return cost < value
  }
  return false
}
