/**
 * A session may stay open all day, so it drops old history and recomputes it on demand. These tests check that every past position
 * looks the same as if all history had been kept.
 */
import * as fc from "fast-check"
import { expect, it, vi } from "vitest"
import { chunkRows } from "#simulator/kernel"
import type { Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { layOut } from "#ui/board"
import { TraceList } from "../../../src/ui/controls/trace-list.ts"
import { ClusterView } from "../../../src/ui/session/cluster-view.ts"
import { Session, type SessionOptions } from "../../../src/ui/session/session.ts"
import { runs } from "../../support/thorough/scale.ts"
import { lasts } from "../scenes.ts"

const scenario = (name: string): Scenario => scenarios.find((each) => each.name === name) as Scenario

/** A window that keeps almost nothing, and one that keeps everything. */
const nothing = { micros: 0, entries: 0 }
const everything = { micros: Number.POSITIVE_INFINITY, entries: Number.POSITIVE_INFINITY }

type Press = (session: Session) => void

/** A fraction, in thousandths. */
const share = fc.nat({ max: 1000 })

const settle = (session: Session) => {
  while (session.isRerunning) session.pass(0)
}

/** Advances the run by 10 s, which is enough to drop earlier history. */
const advance = (session: Session) => {
  session.live()
  settle(session)
  const until = session.head + 10_000_000
  while (session.head < until) session.pass(until - session.head, Number.POSITIVE_INFINITY)
}

const seek =
  (share: number): Press =>
  (session) =>
    session.seek(Math.floor((session.head * share) / 1000))

const inject =
  (kind: "crash" | "isolate", target: string): Press =>
  (session) =>
    session.inject({ kind, target })

const live: Press = (session) => session.live()

const press: fc.Arbitrary<Press> = fc.oneof(
  fc.constant(advance),
  share.map(seek),
  fc.integer({ min: -2000, max: 2000 }).map((entries) => (session: Session) => session.step(entries)),
  fc.constant(live),
  fc.tuple(fc.constantFrom("crash", "isolate"), fc.constantFrom("n1", "n2", "n3")).map((fault) => inject(...fault)),
  fc.constant((session: Session) => session.heal(session.view.activeFaults.map(({ fault }) => fault.id))),
  fc.constantFrom("quorum", "local").map((ack) => (session: Session) => session.redesign({ ack })),
)

/** Returns the rows of the trace panel. */
const rowsOf = ({ describable, index }: Session) =>
  new TraceList(describable, { filter: "", showsAll: false }, index).rows(index, 30, 0)

/** Collects everything that the UI shows at the current position, plus one lookup by index and one by time. */
const seen = (session: Session, entry: number, instant: number) => {
  const { at, index, isInPast, view, run, violations, invariantStatuses } = session
  const { trace } = run
  return {
    moment: { at, index, isInPast, length: trace.length },
    view: { marks: layOut(view.board, 120, 37).marks, flights: [...view.flights], faults: view.activeFaults },
    timeline: [session.snapshots.moods, session.snapshots.captionTimes],
    entries: view.entries.map((each) => trace.entry(each)),
    rows: rowsOf(session),
    entry: trace.entry(Math.floor(((trace.length - 1) * entry) / 1000)),
    since: trace.since(Math.floor((run.now * instant) / 1000)),
    violations,
    invariantStatuses,
  }
}

/** A rerun that was started before the user injected a fault lacks that fault, and must not be reused. */
const injectedLater = [seek(100), live, inject("crash", "n1"), advance, advance, advance, seek(550)]

it.each(["replication/lost-write", "replication/failover"] as const)(
  "%s looks the same with a minimal window",
  async (name) => {
    await fc.assert(
      fc.property(
        fc.nat({ max: 100 }),
        fc.array(fc.record({ press, passes: fc.nat({ max: 2_000_000 }), entry: share, instant: share }), {
          minLength: 4,
          maxLength: 8,
        }),
        (seed, script) => {
          const [bounded, whole] = [nothing, everything].map((window) => {
            const options: SessionOptions = { seed, lasts, window }
            const session = new Session(scenario(name), options)
            for (let times = 0; times < 3; times++) advance(session)
            return session
          }) as [Session, Session]
          expect(bounded.snapshots.from.index).toBeGreaterThan(8000)
          for (const { press, passes, entry, instant } of script) {
            for (const session of [bounded, whole]) {
              press(session)
              settle(session)
              session.pass(passes, Number.POSITIVE_INFINITY)
              settle(session)
            }
            expect(seen(bounded, entry, instant)).toEqual(seen(whole, entry, instant))
          }
        },
      ),
      {
        numRuns: runs(3),
        examples: [[0, injectedLater.map((press) => ({ press, passes: 0, entry: 900, instant: 900 }))]],
      },
    )
  },
)

it("a session keeps at least its window, and little more", () => {
  const session = new Session(scenario("replication/failover"), { lasts, window: { micros: 15_000_000, entries: 0 } })
  for (let times = 0; times < 6; times++) {
    advance(session)
    const { run, snapshots } = session
    const { trace } = run
    const kept = trace.entry(trace.keptBefore(trace.length)).at
    expect(kept).toBeLessThanOrEqual(Math.max(0, run.now - 15_000_000))
    expect(trace.length - trace.since(run.now - 15_000_000)).toBeGreaterThan(
      trace.length - trace.keptBefore(trace.length) - 3 * chunkRows,
    )
    expect(snapshots.from.index).toBe(trace.keptBefore(trace.length))
  }
  expect(session.run.trace.keeps(5000)).toBe(false)
  // The trace panel still has earlier rows at the start of the window.
  session.seek(session.snapshots.from.at)
  settle(session)
  expect(rowsOf(session)).toHaveLength(30)
})

it("a session copies a large board less often, and shows the same past", () => {
  const { copy } = ClusterView.prototype
  const [small, large] = [0, 8 * chunkRows].map((values) => {
    using spy = vi.spyOn(ClusterView.prototype, "copy").mockImplementation(function (this: ClusterView, size) {
      if (size !== undefined) size.values = values
      return copy.call(this)
    })
    const session = new Session(scenario("replication/failover"), { lasts, window: nothing })
    for (let times = 0; times < 6; times++) advance(session)
    const copies = spy.mock.calls.length
    const past = [0.9, 0.5, 0.1].map((share) => {
      session.seek(Math.round(share * session.head))
      settle(session)
      return [rowsOf(session), session.view.board.model]
    })
    return { copies, past }
  })
  expect(large?.copies).toBeLessThan((small?.copies ?? 0) / 2)
  expect(large?.past).toEqual(small?.past)
})

it("a session outlasts a script of several hours, and keeps its faults", () => {
  const night = scenario("monitoring/noisy-alert")
  const { faults, calmAt } = new Session(night).run.input
  expect(faults).toMatchObject(night.script(1).faults)
  expect(calmAt).toBeGreaterThanOrEqual(night.script(1).calmAt)
})
