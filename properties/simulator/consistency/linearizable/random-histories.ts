/**
 * Generates random histories by simulating small objects that sometimes give wrong responses. Timestamps often
 * coincide. Some operations never get a response, and some of those still take effect, possibly late.
 */
import * as fc from "fast-check"
import type { History, HistoryEntry, Outcome } from "../../../../src/simulator/consistency/history.ts"
import type { Model } from "../../../../src/simulator/consistency/linearizable/model.ts"
import { type KeyValueInput, keyValue } from "../../../../src/simulator/consistency/linearizable/models/key-value.ts"
import {
  type ListAppendInput,
  listAppend,
} from "../../../../src/simulator/consistency/linearizable/models/list-append.ts"
import { empty, type QueueInput, queue } from "../../../../src/simulator/consistency/linearizable/models/queue.ts"
import {
  type CasRegisterInput,
  casRegister,
  type RegisterInput,
  register,
} from "../../../../src/simulator/consistency/linearizable/models/register.ts"

/** A reference implementation of a model, with generators for its inputs and for wrong responses. */
export interface Toy<Input extends { readonly _tag: string } = { readonly _tag: string }> {
  readonly model: Model<unknown, Input, unknown>
  /** The input for the random number `pick`, as the `nth` operation of a history. */
  readonly input: (pick: number, nth: number) => Input
  /** Creates an object, as a function from input to response. */
  readonly create: () => (input: Input) => unknown
  /** A response that may be wrong. */
  readonly lie: (input: Input, pick: number, truth: unknown) => unknown
}

/** The response of an object that refused the operation. */
const refusal = Symbol("refusal")

const aRegister = (initial: unknown) => () => {
  let held = initial
  return (input: CasRegisterInput): unknown => {
    switch (input._tag) {
      case "read":
        return held
      case "write":
        held = input.value
        return null
      case "cas": {
        const holds = held === input.expected
        if (holds) held = input.value
        return holds
      }
    }
  }
}

const values = 3

export const registers: Toy<RegisterInput> = {
  model: register(0),
  input: (pick) => (pick % 2 === 0 ? { _tag: "read" } : { _tag: "write", value: (pick >> 1) % values }),
  create: aRegister(0),
  lie: (input, pick, truth) => (input._tag === "read" ? pick % values : truth),
}

/** Each value is written once. */
export const uniqueRegisters: Toy<RegisterInput> = {
  model: register(0),
  input: (pick, nth) => (pick % 2 === 0 ? { _tag: "read" } : { _tag: "write", value: nth + 1 }),
  create: aRegister(0),
  lie: (input, pick, truth) => (input._tag === "read" ? pick % 8 : truth),
}

/** The register starts as nil, and nil may be written. */
export const emptyRegisters: Toy<CasRegisterInput> = {
  model: casRegister(),
  input: (pick) => {
    const [value, expected] = [(pick >> 2) % values || null, (pick >> 4) % values || null]
    if (pick % 4 < 2) return { _tag: "read" }
    return pick % 4 === 2 ? { _tag: "write", value } : { _tag: "cas", expected, value }
  },
  create: aRegister(null),
  lie: (input, pick, truth) =>
    input._tag === "read" ? pick % values || null : input._tag === "cas" ? pick % 2 === 0 : truth,
}

export const casRegisters: Toy<CasRegisterInput> = {
  model: casRegister(0),
  input: (pick) => {
    const [value, expected] = [(pick >> 2) % values, (pick >> 4) % values]
    if (pick % 4 === 0) return { _tag: "read" }
    return pick % 4 === 1 ? { _tag: "write", value } : { _tag: "cas", expected, value }
  },
  create: aRegister(0),
  lie: (input, pick, truth) => (input._tag === "read" ? pick % values : input._tag === "cas" ? pick % 2 === 0 : truth),
}

/** Each value is written once, and a failed cas is reported as refused. */
export const uniqueCasRegisters: Toy<CasRegisterInput> = {
  model: casRegister(0),
  input: (pick, nth) => {
    if (pick % 3 === 0) return { _tag: "read" }
    return pick % 3 === 1
      ? { _tag: "write", value: nth + 1 }
      : { _tag: "cas", expected: (pick >> 2) % (nth + 1), value: nth + 1 }
  },
  create: () => {
    const ask = aRegister(0)()
    return (input) => {
      const answer = ask(input)
      return input._tag === "cas" && answer === false ? refusal : answer
    }
  },
  lie: (input, pick, truth) => (input._tag === "read" ? pick % 8 : input._tag === "cas" ? true : truth),
}

const texts = (input: (pick: number, nth: number) => KeyValueInput): Toy<KeyValueInput> => ({
  model: keyValue(),
  input,
  create: () => {
    let text = ""
    return (invoked) => {
      if (invoked._tag === "get") return text
      text = invoked._tag === "put" ? invoked.value : text + invoked.value
      return null
    }
  },
  lie: (invoked, pick, truth) => {
    if (invoked._tag !== "get") return truth
    const text = truth as string
    return pick % 3 === 0 ? text.slice(0, -1) : pick % 3 === 1 ? `${text}a` : text.slice(1)
  },
})

export const keyValues = texts((pick) => {
  const value = "ab".slice(0, 1 + ((pick >> 2) % 2)).repeat(1 + ((pick >> 3) % 2))
  if (pick % 4 < 2) return { _tag: "get", key: "k" }
  return { _tag: pick % 4 === 2 ? "put" : "append", key: "k", value }
})

/** Each value is written once. */
export const uniqueKeyValues = texts((pick, nth) => {
  const value = `${String.fromCharCode(97 + nth)}`
  if (pick % 5 < 2) return { _tag: "get", key: "k" }
  return { _tag: pick % 5 === 2 ? "put" : "append", key: "k", value }
})

/** Strings and numbers, which the model's type does not allow, but a system's calls may have. */
export const mixedKeyValues: Toy<KeyValueInput> = {
  ...texts((pick) => {
    const value = [7, 1, "a", "7"][(pick >> 2) % 4] as string
    if (pick % 4 < 2) return { _tag: "get", key: "k" }
    return { _tag: pick % 4 === 2 ? "put" : "append", key: "k", value }
  }),
  lie: (input, pick, truth) => (input._tag === "get" ? [7, "7", "7a", 8][pick % 4] : truth),
}

const lists = (input: (pick: number, nth: number) => ListAppendInput): Toy<ListAppendInput> => ({
  model: listAppend(),
  input,
  create: () => {
    const list: (string | number | boolean | null)[] = []
    return (invoked) => {
      if (invoked._tag === "read") return [...list]
      list.push(invoked.value)
      return null
    }
  },
  lie: (invoked, pick, truth) => {
    if (invoked._tag !== "read") return truth
    const list = truth as readonly number[]
    const last = list.length - 1
    return pick % 3 === 0 ? list.slice(0, -1) : pick % 3 === 1 ? [...list, pick % 8] : list.toSpliced(last - 1, 2)
  },
})

export const listAppends = lists((pick) =>
  pick % 2 === 0 ? { _tag: "read" } : { _tag: "append", value: (pick >> 1) % 2 },
)

/** Each value is appended once. */
export const uniqueListAppends = lists((pick, nth) =>
  pick % 2 === 0 ? { _tag: "read" } : { _tag: "append", value: nth },
)

export const queues: Toy<QueueInput> = {
  model: queue(),
  input: (pick) => (pick % 2 === 0 ? { _tag: "dequeue" } : { _tag: "enqueue", value: (pick >> 1) % values }),
  create: () => {
    const waiting: unknown[] = []
    return (input) => {
      if (input._tag === "dequeue") return waiting.length === 0 ? empty : waiting.shift()
      waiting.push(input.value)
      return null
    }
  },
  lie: (input, pick, truth) => (input._tag === "dequeue" ? (pick % 4 === 3 ? empty : pick % 4) : truth),
}

/** Each value is enqueued once. */
export const uniqueQueues: Toy<QueueInput> = {
  ...queues,
  input: (pick, nth) => (pick % 2 === 0 ? { _tag: "dequeue" } : { _tag: "enqueue", value: nth + 1 }),
  lie: (input, pick, truth) => (input._tag === "dequeue" ? (pick % 4 === 3 ? empty : pick % 9) : truth),
}

/** The random choices for one operation. */
interface OperationPlan {
  readonly process: number
  /**
   * The delays from the process's last return to the call, from the call to the return, and from the call to the
   * effect.
   */
  readonly wait: number
  readonly takes: number
  readonly effect: number
  readonly pick: number
  /** A correct response, a possibly wrong one, no response (with or without an effect), or a refusal. */
  readonly end: "answered" | "lied" | "effective" | "lost" | "refused"
}

export interface Shape {
  /** The maximum and minimum number of operations. */
  readonly operations: number
  readonly minOperations?: number
  readonly processes: number
  /** The maximum duration of an operation. */
  readonly takes?: number
  /** One in `unanswered` operations gets no response, and one in `lies` gets a possibly wrong one. */
  readonly unanswered?: number
  readonly lies?: number
}

const plans = (shape: Shape): fc.Arbitrary<readonly OperationPlan[]> => {
  const { operations, minOperations = 0, processes, takes = 5, unanswered = 5, lies = 3 } = shape
  const end = fc.record({ unanswered: fc.nat(unanswered - 1), lied: fc.nat(lies - 1), other: fc.nat(19) })
  return fc.array(
    fc.record({
      process: fc.nat(processes - 1),
      wait: fc.nat(2),
      takes: fc.nat(takes),
      effect: fc.nat(takes),
      pick: fc.nat(255),
      end: end.map(({ unanswered, lied, other }): OperationPlan["end"] => {
        if (other === 19) return "refused"
        if (unanswered === 1) return other % 2 === 0 ? "effective" : "lost"
        return lied === 1 ? "lied" : "answered"
      }),
    }),
    { minLength: minOperations, maxLength: operations, size: "max" },
  )
}

const simulate = <Input extends { readonly _tag: string }>(
  toy: Toy<Input>,
  plan: readonly OperationPlan[],
): History<Input, unknown> => {
  const clocks = new Map<number, number>()
  const planned = plan.map((step, nth) => {
    const calledAt = (clocks.get(step.process) ?? 0) + step.wait
    const returnedAt = calledAt + step.takes
    clocks.set(step.process, returnedAt)
    const isAnswered = step.end === "answered" || step.end === "lied"
    const at = calledAt + (isAnswered ? Math.min(step.effect, step.takes) : 3 * step.effect)
    return { ...step, nth, calledAt, returnedAt, at, input: toy.input(step.pick, nth) }
  })
  const ask = toy.create()
  const answers = new Map<number, unknown>()
  /** The earlier responses for each kind of input, as a source of stale responses. */
  const earlier = new Map<string, unknown[]>()
  for (const { nth, end, input, pick } of planned.toSorted((a, b) => a.at - b.at)) {
    if (end === "lost" || end === "refused") continue
    const truth = ask(input)
    const stale = earlier.get(input._tag) ?? []
    earlier.set(input._tag, [...stale, truth])
    if (end !== "lied") answers.set(nth, truth)
    else
      answers.set(nth, pick % 8 < 5 && stale.length > 0 ? stale[pick % stale.length] : toy.lie(input, pick >> 3, truth))
  }
  return planned
    .map(({ nth, process, calledAt, returnedAt, input, end }): HistoryEntry<Input, unknown> => {
      const outcome = outcomeOf(end, answers.get(nth))
      return { id: `o${nth}`, process: `p${process}`, calledAt, returnedAt, input, outcome }
    })
    .sort((a, b) => a.calledAt - b.calledAt)
}

const outcomeOf = (end: OperationPlan["end"], value: unknown): Outcome => {
  if (end === "refused" || value === refusal) return { _tag: "refused", reason: "busy" }
  return end === "answered" || end === "lied" ? { _tag: "ok", value } : { _tag: "unknown", reason: "timed out" }
}

export const histories = <Input extends { readonly _tag: string }>(
  toy: Toy<Input>,
  shape: Shape,
): fc.Arbitrary<History<Input, unknown>> => plans(shape).map((plan) => simulate(toy, plan))
