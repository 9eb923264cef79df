/**
 * Black-box invariants: they compare what operators see with the orders that clients sent. Monitoring may lose data during a
 * fault, so an order must appear only if no fault has happened since shortly before it.
 */
import { type At, always, answers, available, calls, leadsTo, returns, undisturbed, type Watch } from "#kit"
import { type LogLine, Monitoring, nameOf } from "./protocol.ts"

/** An order passes through this many servers, and each writes two log lines. */
export const pathLength = 3

interface Order {
  readonly id: string
  readonly path: readonly string[]
  readonly called: number
  returned?: number
  /** Whether the order succeeded with no fault active. */
  isClean?: boolean
}

/** The orders that clients have sent so far. Times are in milliseconds. */
export const ordersSent = (watch: Watch) => {
  const { servers = 0, interval = 0 } = watch.parameters
  const pause = interval * 1000
  const calm = undisturbed(watch)
  const orders = new Map<string, Order>()
  watch.on(calls(Monitoring, "order"), ({ id }, { node, time }) => {
    const first = Number(/\d+$/.exec(node)?.[0]) - 1
    const path = Array.from({ length: pathLength }, (_, hop) => `server${((first + hop) % servers) + 1}`)
    orders.set(id, { id, path, called: time })
  })
  watch.on(returns(Monitoring, "order"), ({ id, outcome }, { time }) => {
    const order = orders.get(id)
    if (order === undefined) return
    order.returned = time
    // A request that an earlier fault delayed or duplicated may still be in progress.
    order.isClean = outcome._tag === "ok" && (calm() === time || calm() > time - order.called + pause)
  })
  /** The orders that the collector must know by now: agents report once in each interval. */
  const due = ({ time }: At, intervals = 1): readonly Order[] =>
    [...orders.values()].filter(
      ({ isClean, called, returned = time }) =>
        isClean && time - called <= calm() && time - returned > (intervals + 0.2) * pause,
    )
  return { orders, calm, due, pause, servers }
}

const serverOf = ({ process }: LogLine): string => process.split(" ")[0] ?? ""

/** The lines that an order writes, each caused by the one before. */
const linesOf = ({ path }: Order): readonly string[] => [
  ...path.map((server) => `${server}: handle`),
  ...path.toReversed().map((server) => `${server}: handle is done`),
]

/** What is wrong with the lines of an order, if anything. */
const flawIn = (lines: readonly LogLine[], order: Order | undefined): string | undefined => {
  if (order === undefined) return "no client sent such an order"
  const expected = linesOf(order)
  const steps = lines.map((line) => expected.indexOf(`${serverOf(line)}: ${line.says}`))
  const foreign = lines[steps.indexOf(-1)]
  if (foreign !== undefined) return `it cannot have written "${foreign.says}" on ${serverOf(foreign)}`
  if (new Set(lines.map(nameOf)).size < lines.length) return "a line appears twice"
  if (!order.isClean) return undefined
  for (const [nth, line] of lines.entries()) {
    const step = steps[nth] ?? 0
    const cause = lines[steps.indexOf(step - 1)]
    if (cause !== undefined && line.cause !== nameOf(cause)) return `"${expected[step]}" names the wrong cause`
    const isTimed = line.own !== null && line.own > 0 && line.own <= latencyOf(order)
    if (isTimed !== step >= pathLength) return `"${expected[step]}" has a duration of ${line.own} ms`
  }
  return undefined
}

const latencyOf = ({ called, returned = Number.POSITIVE_INFINITY }: Order): number => returned - called

const sum = (all: readonly (number | null)[]): number => all.reduce<number>((total, each) => total + (each ?? 0), 0)

/** The number of intervals that the dashboard covers. */
const shown = 10

export const clients = {
  "calls-return": leadsTo(
    "After faults stop, every call returns.",
    calls(Monitoring).map(({ id }) => id),
    returns(Monitoring).map(({ id }) => id),
  ),
  available: available("Without faults, every order and every query succeeds.", Monitoring, { recovery: "10 seconds" }),
  "logs-match-the-orders": always(
    "Every log line belongs to an order that a client sent, comes from a server on its path, appears once and names its cause.",
    (watch) => {
      const { orders, servers } = ordersSent(watch)
      watch.on(answers(Monitoring, "log"), ({ answer }, at) => {
        // The collector watches only the servers of other systems, whose requests are unknown here.
        if (servers === 0) return
        for (const [id, lines] of Map.groupBy(answer.lines, ({ request }) => request)) {
          const flaw = flawIn(lines, orders.get(id))
          watch.check(
            flaw === undefined,
            () => `${at.node} reads ${lines.length} log lines for order ${id}, but ${flaw}`,
          )
        }
      })
    },
  ),
  "dashboards-match-the-orders": always(
    "Without faults, the dashboard shows every server as up, with the number and latency of its orders in the last 10 intervals.",
    (watch) => {
      const { orders, calm, due, pause, servers } = ordersSent(watch)
      watch.on(answers(Monitoring, "servers"), ({ answer }, at) => {
        // After a fault, a row is up to date only once the agent has reported and the collector has run a health check.
        const settling = 3 * pause
        if (calm() < settling) return
        const window = (shown + 3) * pause
        const isAllCalm = calm() === at.time || calm() > window + pause
        const certain = due(at, 2).filter(
          ({ called }) => at.time - called < Math.min(shown * pause - 1000, calm() - settling),
        )
        const possible = [...orders.values()].filter(({ returned = at.time }) => at.time - returned < window)
        for (let nth = 1; nth <= servers; nth++) {
          const server = `server${nth}`
          const row = answer.find((each) => each.server === server)
          if (row === undefined) return watch.check(false, () => `${at.node}'s dashboard has no row for ${server}`)
          const expect = (field: keyof typeof row, isRight: boolean, required: string) =>
            watch.check(
              isRight,
              () => `${at.node}'s dashboard shows ${field} = ${row[field]} for ${server}, but should show ${required}`,
            )
          const isOnPath = ({ path }: Order) => path.includes(server)
          const [least, most] = [certain.filter(isOnPath), possible.filter(isOnPath)]
          const state = row.processor > 90 ? "busy" : "well"
          expect("is", row.is === state, state)
          expect("processor", row.processor > 0 && row.processor <= 100, "1 to 100")
          expect(
            "up",
            row.up * 1000 >= calm() - settling && row.up * 1000 <= 1.2 * at.time,
            "the seconds since its start",
          )
          expect("requests", row.requests >= least.length, `at least ${least.length}`)
          if (!isAllCalm) continue
          expect("requests", row.requests <= most.length, `at most ${most.length}`)
          expect("failed", row.failed <= most.filter(({ isClean }) => !isClean).length, "only orders that failed")
          // A histogram bucket rounds up by an eighth, or by half a millisecond.
          const slowest = row.requests === 0 ? 0 : 1.125 * Math.max(...most.map(latencyOf)) + 0.5
          const isPlausible = (millis: number, limit: number) => millis <= limit && millis > 0 === row.requests > 0
          expect("p99", isPlausible(row.p99, slowest), `a latency of up to ${Math.round(slowest)} ms`)
          expect("own", isPlausible(row.own, row.p99), `a latency of up to ${row.p99} ms`)
        }
      })
    },
  ),
  "slowest-traces-match-the-log": always(
    "The slowest trace is that of an order that a client sent. Without faults, it agrees with the log, which has no slower sampled trace.",
    (watch) => {
      const { orders, calm, servers } = ordersSent(watch)
      /** The log that an operator has read last, and when. */
      let log = { lines: [] as readonly LogLine[], time: 0 }
      const called = new Map<string, number>()
      watch.on(calls(Monitoring, "log", "slowest"), ({ id }, { time }) => void called.set(id, time))
      let received = 0
      watch.on(answers(Monitoring, "log"), ({ id, answer: { lines } }, { time }) => {
        log = { lines, time: called.get(id) ?? 0 }
        received = time
      })
      watch.on(answers(Monitoring, "slowest"), ({ id, answer: { request, own } }, at) => {
        if (servers === 0) return
        const order = orders.get(request)
        const millis = sum(Object.values(own))
        const expect = (isRight: boolean, but: string) =>
          watch.check(
            isRight,
            () =>
              `${at.node} gets ${request || "no order"} with ${Math.round(millis)} ms as the slowest trace, but ${but}`,
          )
        if (request !== "") expect(order !== undefined, "no client sent that order")
        const stranger = Object.keys(own).find((server) => !order?.path.includes(server))
        if (stranger !== undefined) expect(false, `that order did not pass through ${stranger}`)
        if (order?.isClean)
          expect(millis <= latencyOf(order), `its client waited only ${Math.round(latencyOf(order))} ms`)
        if (at.time - log.time >= calm() || received > (called.get(id) ?? 0)) return
        for (const [other, lines] of Map.groupBy(log.lines, (line) => line.request)) {
          const logged = sum(lines.map((line) => (line.isKept ? line.own : 0)))
          expect(logged <= millis + 0.001, `the log shows ${Math.round(logged)} ms for ${other}`)
          if (other !== request || !order?.isClean || lines.length < 2 * pathLength) continue
          for (const line of lines.filter((each) => each.own !== null)) {
            const required = line.isKept ? line.own : undefined
            expect(
              own[serverOf(line)] === required,
              `the log shows ${Math.round(required ?? 0)} sampled ms on ${serverOf(line)}`,
            )
          }
        }
      })
    },
  ),
}
