/** Tests that the online monitor agrees with a batch check of the history after every return. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { ok } from "../../../../src/simulator/consistency/history.ts"
import type { Model } from "../../../../src/simulator/consistency/linearizable/model.ts"
import {
  type CasRegisterInput,
  casRegister,
  type RegisterInput,
  register,
} from "../../../../src/simulator/consistency/linearizable/models/register.ts"
import { LinearizabilityMonitor } from "../../../../src/simulator/consistency/linearizable/monitor.ts"
import { buildHistory, hardCasHistory, type OperationSpec, times } from "./build-history.ts"
import { eventsOf, follow } from "./monitor.fixtures.ts"
import * as toys from "./random-histories.ts"

describe("the monitor agrees with a check of the prefix at every return", () => {
  it("for a write that was read long before it returned", () => {
    const reads = times<RegisterInput>(40, (i) => ["r", { _tag: "read" }, 10 * i + 1, 10 * i + 2, 1])
    const after: readonly OperationSpec<RegisterInput>[] = [
      ["v", { _tag: "write", value: 2 }, 500, 501],
      ["r", { _tag: "read" }, 600, 601, 1],
    ]
    const write: OperationSpec<RegisterInput> = ["w", { _tag: "write", value: 1 }, 0, 550]
    expect(follow(register(0) as Model, buildHistory([write, ...reads]))).toEqual([])
    expect(follow(register(0) as Model, buildHistory([write, ...reads, ...after]))).toEqual([""])
  })

  it("for several keys, each checked separately", async () => {
    const one = toys.histories(toys.casRegisters, { operations: 14, minOperations: 7, processes: 4, lies: 2 })
    let several = 0
    await fc.assert(
      fc.property(fc.array(one, { minLength: 2, maxLength: 4 }), (histories) => {
        const all = histories.flatMap((history, nth) =>
          history.map((each) => ({ ...each, id: `${nth}${each.id}`, input: { ...each.input, key: `k${nth}` } })),
        )
        if (follow(toys.casRegisters.model as Model, all).length > 1) several++
      }),
      { numRuns: 200 },
    )
    expect(several).toBeGreaterThan(10)
  })
})

describe("a monitor", () => {
  it("does not change reported evidence when an open operation in it returns", () => {
    const monitor = new LinearizabilityMonitor<unknown, RegisterInput, unknown>(
      register(0) as Model<unknown, RegisterInput>,
      expect.unreachable,
    )
    monitor.called("w", "a", 0, { _tag: "write", value: 1 })
    monitor.called("r1", "b", 1, { _tag: "read" })
    expect(monitor.returned("r1", 2, ok(1))).toBeUndefined()
    monitor.called("r2", "b", 3, { _tag: "read" })
    const violation = monitor.returned("r2", 4, ok(0))
    const before = structuredClone(violation)
    expect(violation?.anomaly).toBe("stale read")
    expect(monitor.returned("w", 5, ok(null))).toBeUndefined()
    expect(violation).toEqual(before)
  })

  it("gives up on a key that exhausts the budget, and keeps checking the others", () => {
    const reasons: string[] = []
    const monitor = new LinearizabilityMonitor(casRegister(0), (reason) => reasons.push(reason), { budget: 1000 })
    const history = buildHistory<CasRegisterInput>([
      ...hardCasHistory("x"),
      ["r", { _tag: "read", key: "y" }, 200, 201, 7],
    ])
    const reported = eventsOf(history, true).map(({ at, operation: { id, process, input, outcome }, isReturn }) =>
      isReturn ? monitor.returned(id, at, outcome) : monitor.called(id, process, at, input as CasRegisterInput),
    )
    expect(reasons).toEqual([expect.stringContaining("exhausted its budget")])
    expect(reported.filter((each) => each !== undefined)).toMatchObject([{ key: "y", anomaly: "thin-air read" }])
  })

  it("throws on a return without a call", () => {
    const monitor = new LinearizabilityMonitor(register(), expect.unreachable)
    expect(() => monitor.returned("r", 1, ok(0))).toThrow(new RangeError("r returned, but was not open"))
  })
})
