/** Tests the built-in models with transition tables, and custom models with only the required members. */
import { describe, expect, it } from "vitest"
import { type Outcome, ok, unknown } from "../../../../src/simulator/consistency/history.ts"
import { checkLinearizable, type NotLinearizable } from "../../../../src/simulator/consistency/linearizable/check.ts"
import { illegal, type Model, type ModelValue } from "../../../../src/simulator/consistency/linearizable/model.ts"
import { type KeyValueInput, keyValue } from "../../../../src/simulator/consistency/linearizable/models/key-value.ts"
import {
  type ListAppendInput,
  listAppend,
} from "../../../../src/simulator/consistency/linearizable/models/list-append.ts"
import { empty, type QueueInput, queue } from "../../../../src/simulator/consistency/linearizable/models/queue.ts"
import {
  type CasRegisterInput,
  casRegister,
  register,
} from "../../../../src/simulator/consistency/linearizable/models/register.ts"
import { buildHistory } from "./build-history.ts"

/** One row of a transition table. */
type Line<State, Input> = readonly [state: State, input: Input, answer: Outcome, after: State | "illegal"]

const lost = unknown("timed out")

const check = <State, Input>(model: Model<State, Input, unknown>, table: readonly Line<State, Input>[]): void => {
  for (const [state, input, answer, after] of table) {
    const line = `${JSON.stringify(state)} ${model.format(input, answer)}`
    const reached = answer._tag === "ok" ? model.step(state, input, answer.value) : model.stepUnknown(state, input)
    expect([line, reached]).toEqual([line, after === "illegal" ? illegal : after])
  }
}

describe("the model of", () => {
  it("a register", () => {
    check(register(0), [
      [0, { _tag: "read" }, ok(0), 0],
      [0, { _tag: "read" }, ok(1), "illegal"],
      [null, { _tag: "read" }, ok(null), null],
      [0, { _tag: "write", value: 1 }, ok(null), 1],
      [0, { _tag: "write", value: 1 }, lost, 1],
    ])
    expect(register().initial).toBe(null)
    expect(register(7).initial).toBe(7)
  })

  it("a cas-register, where a failed cas shows what the register did not hold", () => {
    const cas: CasRegisterInput = { _tag: "cas", expected: 1, value: 2 }
    check(casRegister(0), [
      [1, cas, ok(true), 2],
      [1, cas, ok(false), "illegal"],
      [3, cas, ok(true), "illegal"],
      [3, cas, ok(false), 3],
      [1, cas, lost, 2],
      [3, cas, lost, "illegal"],
      [3, { _tag: "read" }, ok(3), 3],
      [3, { _tag: "write", value: null }, ok(null), null],
    ])
  })

  it("a string with put and append", () => {
    const get: KeyValueInput = { _tag: "get", key: "x" }
    check(keyValue(), [
      ["ab", get, ok("ab"), "ab"],
      ["ab", get, ok("a"), "illegal"],
      ["ab", { _tag: "put", key: "x", value: "c" }, ok(null), "c"],
      ["ab", { _tag: "append", key: "x", value: "c" }, lost, "abc"],
    ])
  })

  it("a list", () => {
    const read: ListAppendInput = { _tag: "read" }
    check<readonly ModelValue[], ListAppendInput>(listAppend(), [
      [[1, 2], read, ok([1, 2]), [1, 2]],
      [[1, 2], read, ok([2, 1]), "illegal"],
      [[1, 2], read, ok([1]), "illegal"],
      [[1], { _tag: "append", value: "1" }, ok(null), [1, "1"]],
    ])
  })

  it("a queue", () => {
    const dequeue: QueueInput = { _tag: "dequeue" }
    check<readonly ModelValue[], QueueInput>(queue(), [
      [[1, 2], dequeue, ok(1), [2]],
      [[1, 2], dequeue, ok(2), "illegal"],
      [[1, 2], dequeue, ok(empty), "illegal"],
      [[], dequeue, ok(empty), []],
      [[], dequeue, ok(null), "illegal"],
      [[], dequeue, lost, []],
      [[1, 2], dequeue, lost, [2]],
      [[1], { _tag: "enqueue", value: 1 }, ok(null), [1, 1]],
    ])
  })

  it("several keys checks each key separately", () => {
    const history = buildHistory<CasRegisterInput>([
      ["a", { _tag: "write", key: "x", value: 1 }, 0, 10],
      ["b", { _tag: "read", key: "y" }, 11, 20, 1],
      ["c", { _tag: "read", key: "x" }, 12, 20, 1],
    ])
    const result = checkLinearizable(casRegister(0), history) as NotLinearizable
    expect([result.verdict, result.key, result.evidence.map(({ process }) => process)]).toEqual([
      "violated",
      "y",
      ["b"],
    ])
    const one = history.map((operation) => ({ ...operation, input: { ...operation.input, key: "x" } }))
    expect(checkLinearizable(casRegister(0), one)).toMatchObject({ verdict: "holds" })
  })
})

describe("a custom model", () => {
  /** A counter that responds with the sum. Its state is an object, not a primitive. */
  const counter: Model<{ readonly sum: number }, number, number> = {
    name: "counter",
    initial: { sum: 0 },
    step: ({ sum }, more, answer) => (answer === sum + more ? { sum: answer } : illegal),
    stepUnknown: ({ sum }, more) => ({ sum: sum + more }),
    format: (more, outcome) => `add ${more} → ${outcome._tag === "ok" ? outcome.value : "?"}`,
  }

  it("needs no hints", () => {
    const history = buildHistory<number>([
      ["a", 1, 0, 10, 3],
      ["b", 2, 5, 15, 2],
      ["c", 5, 12],
      ["d", 1, 20, 30, 9],
    ])
    expect(checkLinearizable(counter, history as never)).toMatchObject({
      verdict: "holds",
      order: ["b", "a", "c", "d"].map((process) => ({ process })),
    })
    expect(checkLinearizable(counter, history.toSpliced(2, 1) as never)).toMatchObject({
      verdict: "violated",
    })
  })

  it("needs `identity` if its states are not plain data", () => {
    const bag: Model<Map<string, number>, string, number> = {
      name: "bag",
      initial: new Map(),
      step: (state, item, answer) =>
        (state.get(item) ?? 0) + 1 === answer ? new Map(state).set(item, answer) : illegal,
      stepUnknown: (state, item) => new Map(state).set(item, (state.get(item) ?? 0) + 1),
      format: (item) => `add ${item}`,
    }
    const history = buildHistory<string>([
      ["a", "x", 0, 10, 1],
      ["b", "x", 5, 15, 2],
    ]) as never
    expect(() => checkLinearizable(bag, history)).toThrow(TypeError)
    const withIdentity = { ...bag, identity: (state: Map<string, number>) => [...state].join() }
    expect(checkLinearizable(withIdentity, history).verdict).toBe("holds")
  })
})
