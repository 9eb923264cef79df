/** A report has the end of a subscription that misses a message, and the peer of a connection whose end crashes a program. */
import { connect, createServer, type Socket } from "node:net"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { redis } from "#platform/redis"
import { formatReport, reportOf } from "#search/report"
import { type Entry, outsidePromises } from "#simulator/kernel"
import { always, facts, RedisCommand } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"
import type { TracedConnection } from "../../../src/search/report/analysis/connections.ts"
import { missedMessagesIn } from "../../../src/search/report/analysis/subscriptions.ts"
import { simulate, sleep } from "../../platform/network/simulate.ts"
import { clientOf, hasRedis, open } from "../../support/fixtures/redis/conversation.ts"
import { findingOf } from "./findings.ts"

/** The report of a run in which a subscriber leaves, and a message follows after much other work. */
const reportAfter = (subscribe: string, leave: string, publish: string) => {
  const app = async () => {
    const socket = connect(6379, "db")
    const [subscriber, publisher] = [clientOf(socket), open()]
    await subscriber(...subscribe.split(" "))
    if (leave === "close") socket.destroy()
    else await subscriber(...leave.split(" "))
    for (let nth = 0; nth < 30; nth++) await sleep(10).then(() => publisher("SET", `key${nth}`, "room"))
    await publisher(publish, "room", "m1")
  }
  const delivered = always("A message reaches a subscriber.", ({ on, check }) =>
    on(facts(RedisCommand), ({ result }) => check(result !== "0", "m1 is lost")),
  )
  const nodes = { db: redis(), app }
  const system = defineNodeSystem({ name: "test", description: "A test.", nodes, invariants: () => ({ delivered }) })
  const scenario = defineScenario({ system, name: "test/script", script: { calls: [], calmAt: 2000, until: 3000 } })
  return outsidePromises(() => {
    const report = reportOf(findingOf(run(scenario, scenario.script(1))), { alone: true })
    return formatReport(report, { width: 200 }).join("\n")
  })
}

it.skipIf(!hasRedis).each([
  ["SUBSCRIBE room", "UNSUBSCRIBE room", "PUBLISH"],
  ["SUBSCRIBE room", "UNSUBSCRIBE", "PUBLISH"],
  ["SUBSCRIBE room", "RESET", "PUBLISH"],
  ["SUBSCRIBE room", "close", "PUBLISH"],
  ["PSUBSCRIBE [q-s]?o*", "PUNSUBSCRIBE", "PUBLISH"],
  ["SSUBSCRIBE room", "SUNSUBSCRIBE room", "SPUBLISH"],
])("a report has `%s` and `%s` before a lost %s", async (subscribe, leave, publish) => {
  const report = await reportAfter(subscribe, leave, publish)
  expect(report).toContain(`: ${subscribe} →`)
  expect(report).toContain(leave === "close" ? "ends the connection" : `: ${leave} →`)
  expect(report).toMatch(/subscribes to “\S+”, but (unsubscribes|its connection ends) at \S+ ms, before a message/)
})

it.each([
  [["LISTEN Room", "UNLISTEN room", "NOTIFY ROOM, 'a'"], 1],
  [['LISTEN "Room"', "UNLISTEN *", "SELECT pg_notify('Room', 'a')"], 1],
  [["NOTIFY room", "LISTEN room"], 1],
  [["LISTEN room; LISTEN hall", "UNLISTEN hall", "NOTIFY room"], 0],
  [["LISTEN room", "UNLISTEN room", "LISTEN room", "NOTIFY room"], 0],
  [["LISTEN room", "UNLISTEN room", "NOTIFY hall"], 0],
  [["CREATE FUNCTION f() RETURNS void AS $$ SELECT pg_notify('room', '') $$ → CREATE FUNCTION", "LISTEN room"], 0],
  [["BEGIN", "NOTIFY room", "LISTEN room", "COMMIT"], 0],
  [["BEGIN", "NOTIFY room", "ROLLBACK", "LISTEN room"], 0],
  [["BEGIN", "NOTIFY room", "COMMIT", "LISTEN room"], 1],
  [["BEGIN; NOTIFY room; COMMIT", "LISTEN room"], 1],
  [["BEGIN; NOTIFY room; ROLLBACK", "LISTEN room"], 0],
  [["BEGIN", "ROLLBACK; LISTEN room", "NOTIFY room", "LISTEN room"], 0],
  [["BEGIN", "NOTIFY room; ROLLBACK; NOTIFY room", "LISTEN room"], 1],
  [["BEGIN", "NOTIFY room; COMMIT", "NOTIFY room", "LISTEN room"], 2],
  [["BEGIN", "NOTIFY room", "COMMIT → ERROR 40001", "NOTIFY room", "LISTEN room"], 1],
  [["BEGIN", "NOTIFY room", "SAVEPOINT s", "ROLLBACK TO s", "COMMIT", "LISTEN room"], 1],
  [["CREATE TABLE t (id int); LISTEN room", "NOTIFY room", "LISTEN room"], 0],
  [["CREATE FUNCTION f() AS $f$ SELECT 1; NOTIFY room $f$ → CREATE FUNCTION", "LISTEN room"], 0],
  [["CREATE RULE r AS ON INSERT TO t DO ALSO (SELECT 1; NOTIFY room) → CREATE RULE", "LISTEN room"], 0],
  [["DO $$ BEGIN IF false THEN PERFORM pg_notify('room', ''); END IF; END $$ → DO", "LISTEN room"], 0],
])("of the statements %j, a listener misses %i", (texts, count) => {
  const statements = texts.map((text, index) => {
    // Unless the text gives the result, that has a command tag for each statement.
    const [sql = "", result = sql.replace(/(\w+)[^;]*/g, "$1")] = text.split(" → ")
    return { index, value: { _tag: "SqlStatement", sql, result } } as Entry
  })
  const connection = { nodes: [0, 1], ends: [undefined, undefined], statements } as Partial<TracedConnection>
  expect(missedMessagesIn([connection as TracedConnection])).toHaveLength(count)
})

describe("an uncaught error", () => {
  const db = () => void createServer((socket) => socket.on("error", () => {}).write("hello")).listen(7)
  const fail = (message: string) => () => {
    throw new Error(message)
  }
  const defectOf = async (use: (socket: Socket) => unknown, faults: string) => {
    // An error is a defect only after the start-up, so the program listens, and gets data.
    const app = () => void createServer().listen(8, () => setTimeout(() => use(connect(7, "db").resume()), 100))
    return (await simulate({ db, app }, () => sleep(3000), faults)).invariants[0]?.violation?.because
  }

  it("names the peer of a connection that fails or ends, also in a driver's own error", async () => {
    expect(await defectOf(() => {}, "reset:app->db@2s")).toBe(
      "app: Error: read ECONNRESET (as its connection to db:7 fails)",
    )
    expect(await defectOf((socket) => socket.on("close", fail("terminated")), "kill:db=close@2s+1s")).toMatch(
      /^app: Error: terminated \(as its connection to db:7 ends\)/,
    )
  })

  it("leaves the program's error as it is in Node, and blames no earlier connection", async () => {
    const rethrowLater = (socket: Socket) =>
      socket.on("error", (error) => setTimeout(fail(`${error.message} ${Object.keys(error)}`), 100))
    expect(await defectOf(rethrowLater, "reset:app->db@2s")).toMatch(
      /^app: Error: read ECONNRESET errno,code,syscall( at |$)/,
    )
  })
})
