/** A user chooses the names of keys. A plain object that is indexed by such a name already has `constructor` and others. */
import { expect, it } from "vitest"
import { inputOfRun } from "#search"
import { formatRun } from "#search/report"
import { type Input, run } from "#simulator/run"
import { scenarios } from "#systems"
import { Controller } from "../../src/ui/controls/controller.ts"
import { Session } from "../../src/ui/session/session.ts"
import { frameOf } from "../tools/headless.ts"
import { playing, violated } from "./play.ts"

const withKey = (input: Input, key: string): Input => ({
  ...input,
  operations: input.operations.map((operation) => {
    const call = Object(operation.call)
    const takesKey = "key" in call || call._tag === "publish"
    return takesKey ? { ...operation, call: { ...call, key } } : operation
  }),
})

it.for([
  ["replication", "constructor"],
  ["ring", "constructor"],
  ["dynamo", "constructor"],
  ["queue", "constructor"],
  ["queue", "__proto__"],
] as const)("%s treats the key %s like any other", ([system, key]) => {
  const storm = playing(system).named("storm")
  for (let nth = 0; nth < 8; nth++) {
    const input = withKey(inputOfRun(storm, 1, nth), key)
    const result = run(storm, input)
    expect([result.outcome, violated(result)]).toEqual(["done", []])
    expect(formatRun(result).join("\n")).not.toMatch(/native code|\[object|NaN/)
    if (nth > 1) continue
    const controller = new Controller({ session: new Session(storm, { input }), scenarios, now: () => 0 })
    for (const at of [500_000, 1_500_000, 4_000_000]) {
      controller.seek(at)
      while (controller.work());
      expect(frameOf(controller, 120, 40).toString()).not.toMatch(/native code|\[object|NaN/)
    }
  }
})
