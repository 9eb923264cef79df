/** A request that waits on a primary gets the right result, wherever its fiber is preempted. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { expect, test } from "vitest"
import { Waiters } from "../../../src/systems/replication/algorithm/host.ts"

type Node = { isPrimary: boolean; epoch: number; commit: number }

/** The node changes after the request has checked its condition, and before it waits. No later change wakes the request. */
const resultAfter = (change: Partial<Node>) => {
  const node: Node = { isPrimary: true, epoch: 1, commit: 0 }
  const waiters = new Waiters(node)
  const request = Effect.gen(function* () {
    for (const wait of waiters.until(() => node.commit > 0)) {
      Object.assign(node, change)
      waiters.wake()
      return yield* wait
    }
    return "did not wait"
  })
  return Effect.runFork(request).pollUnsafe()
}

test("a request does not miss its commit", () => expect(resultAfter({ commit: 1 })).toEqual(Exit.succeed(true)))

test("a request does not miss that the primary has stepped down", () =>
  expect(resultAfter({ isPrimary: false })).toEqual(Exit.succeed(false)))

test("a request does not count a commit of a later epoch", () =>
  expect(resultAfter({ epoch: 2, commit: 1 })).toEqual(Exit.succeed(false)))
