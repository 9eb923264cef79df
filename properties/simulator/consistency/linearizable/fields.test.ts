/** A built-in model refuses a call that lacks one of its fields, but only instead of accusing the system. */
import { expect, it } from "vitest"
import {
  casRegister,
  checkLinearizable,
  keyValue,
  listAppend,
  type Model,
  queue,
  register,
} from "#simulator/consistency"
import { buildHistory } from "./build-history.ts"

/** Checks calls that follow one another. The last one returns `response`. */
const check = (model: object, calls: readonly object[], response: unknown = null) =>
  checkLinearizable(
    model as Model,
    buildHistory(
      calls.map((call, nth) => ["c", call, 2 * nth, 2 * nth + 1, nth === calls.length - 1 ? response : null]),
    ),
  ).verdict

const [put, write] = [
  { _tag: "put", value: "v" },
  { _tag: "write", value: "v" },
]

it.each([
  [
    register(),
    [{ _tag: "write", amount: 1 }],
    "the call write { amount } has no value, which the register needs; translate it to write { value }",
  ],
  [casRegister(), [{ _tag: "cas", from: 1, value: 2 }], "cas { from, value } has no expected"],
  [casRegister(), [{ _tag: "cas", expected: 1, value: undefined }], "cas { expected } has no value"],
  [listAppend(), [{ _tag: "append", item: 1 }], "append { item } has no value"],
  [queue(), [{ _tag: "enqueue" }], "enqueue {} has no value"],
  [keyValue(), [{ _tag: "get", value: "a" }], "get { value } has no key"],
  [
    keyValue(),
    [{ ...put, id: "a" }],
    "put { value, id } has no key, which the key-value store needs; translate it to put { key, value }",
  ],
  [keyValue(), [{ _tag: "get" }, { ...put, key: "a" }], "get {} has no key"],
  [
    register(),
    [
      { ...write, key: "a" },
      { _tag: "read", value: "a" },
    ],
    "read { value } has no key",
  ],
  [
    queue(),
    [
      { _tag: "dequeue", value: "a" },
      { _tag: "enqueue", key: "a", value: 1 },
    ],
    "dequeue { value } has no key",
  ],
])("refuses the calls %#", (model, calls, message) => {
  const read = { _tag: model.calls?.find((tag) => ["read", "get", "dequeue"].includes(tag)), key: "unused" }
  expect(() => check(model, [...calls, read], "never written")).toThrow(message)
})

it.each([
  ["a put with another field and no key", keyValue(), [{ ...put, requestId: 1 }, { _tag: "get" }]],
  ["a default key", keyValue(), [put, { ...put, key: "a", value: "w" }, { _tag: "get" }]],
  ["a write that clears a register", register(), [{ _tag: "write" }, write, { _tag: "read" }]],
  ["a store with one string", keyValue(), [put, { _tag: "get", value: null }]],
  ["a read with an input that is no key", register(), [write, { _tag: "read", value: 2 }]],
  ["a key that only some calls have", register(), [write, { ...write, key: "a" }, { _tag: "read", replica: 2 }]],
  [
    "a copy with its own keys",
    { ...keyValue(), keyOf: ({ id }: { id: string }) => id },
    [
      { ...put, id: "a" },
      { _tag: "get", id: "a" },
    ],
  ],
  [
    "a copy with its own steps",
    { ...register("v"), step: (state: unknown) => state },
    [{ _tag: "write" }, { _tag: "read" }],
  ],
])("accepts %s", (_, model, calls) => expect(check(model, calls, "v")).toBe("holds"))
