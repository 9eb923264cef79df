/** Tests when a report counts 2 blocking Redis commands as rounds of one loop. */
import { expect, it } from "vitest"
import type { Entry } from "#simulator/kernel"
import { silentAmong } from "../../../src/search/report/analysis/connection-states.ts"
import type { TracedConnection } from "../../../src/search/report/analysis/connections.ts"

const [worker, redis] = [0, 1]

/** An open connection whose last command has timed out. */
const connectionAfter = (command: string, index: number): TracedConnection => {
  const entry = { index, at: 0, value: { _tag: "RedisCommand", command, result: "(nil)" } } as Entry
  return {
    nodes: [worker, redis],
    ends: [undefined, undefined],
    sent: [undefined, undefined],
    received: [undefined, undefined],
    discarded: [],
    statements: [entry],
    isDatabase: true,
    command: entry,
    blocking: entry,
  }
}

it.each([
  ["BLPOP jobs 5", "BLPOP jobs 0.25", true],
  ["XREAD BLOCK 100 STREAMS log $", "XREAD BLOCK 50 STREAMS log 1700-2", true],
  ["BLPOP queue1 5", "BLPOP queue2 5", false],
  ["XREAD BLOCK 0 STREAMS log:1 $", "XREAD BLOCK 0 STREAMS log:2 $", false],
])("after `%s`, another connection continues the loop with `%s`: %s", (first, second, isContinued) => {
  const earlier = connectionAfter(first, 1)
  const silent = silentAmong([earlier, connectionAfter(second, 2)], 10_000_000, [worker])
  expect(silent.has(earlier)).toBe(!isContinued)
})
