/** The monitoring agent on each server. It writes log lines, measures latencies, and reports to the collector. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Schema from "effect/Schema"
import { add, Cohort, client, count, hashToUnit, isFailed, monotonicClock, Served } from "#kit"
import { hashText, join, Network, Processor, type Tracer } from "#world"
import type { NodeSelf } from "./design.ts"
import { Collector, type LogLine, nameOf } from "./protocol.ts"

const isServed = Schema.is(Served)
const isCohort = Schema.is(Cohort)

/** A span: a server's work on one incoming message. */
interface Work {
  readonly tag: string
  readonly payload: unknown
  readonly begun: number
  readonly request: string
  /** The span's latest log line, which is the cause of its next one. */
  line: LogLine | undefined
  readonly isKept: boolean
  /** The number of pending downstream calls, the start of the current wait, and the total of earlier waits. */
  asked: number
  since: number
  waited: number
}

/** Traces the messages that a server receives and sends. */
class Recorder implements Tracer {
  readonly process: string
  readonly lines: LogLine[] = []
  readonly took: number[] = []
  readonly own: number[] = []
  failed = 0
  readonly #works = new WeakMap<object, Work>()
  readonly #options: RecorderOptions
  #number = 0
  #clock = 0

  constructor(options: RecorderOptions) {
    this.#options = options
    this.process = `${options.id} since ${Math.round(options.now())} ms`
  }

  onReceive(key: object, message: unknown, request: string, header: unknown): void {
    const { now, isSampled } = this.#options
    const { _tag: tag = "message", payload } = message as { readonly _tag?: string; readonly payload?: unknown }
    const before = header as LogLine | undefined
    const isKept = isSampled(request)
    const work: Work = { tag, payload, begun: now(), request, line: before, isKept, asked: 0, since: 0, waited: 0 }
    this.#works.set(key, work)
    this.#write(work, tag, null)
  }

  onSend(key: object, isRequest: boolean): LogLine | undefined {
    const work = this.#works.get(key)
    if (isRequest && work !== undefined && work.asked++ === 0) work.since = this.#options.now()
    return work?.line
  }

  onResponse(key: object, header: unknown): void {
    const work = this.#works.get(key)
    if (work === undefined) return
    if (--work.asked === 0) work.waited += this.#options.now() - work.since
    work.line = (header as LogLine | undefined) ?? work.line
  }

  onHandled(key: object, answer: unknown): void {
    const work = this.#works.get(key)
    if (work === undefined) return
    const { tag, payload, begun, waited } = work
    if (isServed(answer)) {
      add(this.took, answer.took)
      if (isCohort(payload)) this.failed += payload.size - answer.inTime
      return
    }
    const millis = this.#options.now() - begun
    count(this.took, millis)
    count(this.own, millis - waited)
    if (isFailed(answer)) this.failed++
    this.#options.tookSo({ process: this.process, millis })
    this.#write(work, `${tag} is done`, millis - waited)
  }

  /** Writes a log line, unless the work belongs to no client request. */
  #write(work: Work, says: string, own: number | null): void {
    const { request, line: before, isKept } = work
    if (request === "") return
    const { process } = this
    const { wall, keeps } = this.#options
    this.#clock = Math.max(this.#clock, before?.clock ?? 0) + 1
    const cause = before === undefined ? null : nameOf(before)
    const [number, time, clock] = [++this.#number, wall(), this.#clock]
    work.line = { process, number, cause, request, says, time, clock, isKept, own }
    this.lines.push(work.line)
    // The buffer is bounded, and drops its oldest line.
    if (this.lines.length > keeps) this.lines.shift()
  }
}

interface RecorderOptions {
  readonly id: string
  /** The monotonic clock and the wall clock, in milliseconds. */
  readonly now: () => number
  readonly wall: () => number
  /** Whether the trace of a request is sampled. */
  readonly isSampled: (request: string) => boolean
  readonly keeps: number
  readonly tookSo: (took: { readonly process: string; readonly millis: number }) => void
}

/** Runs the agent forever. It calls `tookSo` with the latency of each request. */
export const agent = Effect.fnUntraced(function* (
  { id, nodes, design, parameters: { keeps, sample, interval } }: NodeSelf,
  tookSo: RecorderOptions["tookSo"] = () => {},
) {
  const network = yield* Network
  const { usage } = yield* Processor
  const now = yield* monotonicClock
  const clock = yield* Clock.Clock
  const seed = yield* Random.nextInt
  let draws = 0
  const recorder = new Recorder({
    id,
    now,
    wall: () => clock.currentTimeMillisUnsafe(),
    isSampled: (request) => {
      const drawn = design.sampling === "head" ? hashText(request) : join(seed, draws++)
      return hashToUnit(join(drawn, 0)) < 1 / sample
    },
    keeps,
    tookSo,
  })
  network.trace(recorder)
  const { report } = client(Collector, nodes.collector[0])
  const tell = Effect.gen(function* () {
    const { process, lines, took, own, failed } = recorder
    const processor = Math.round(
      100 *
        Math.min(
          1,
          usage.reduce((sum, each) => sum + each(), 0),
        ),
    )
    const last = yield* Effect.orElseSucceed(report({ process, lines, took, own, failed, processor }), () => 0)
    while ((lines[0]?.number ?? last + 1) <= last) lines.shift()
    yield* Effect.sleep(interval * 1000)
  })
  return yield* Effect.forever(tell)
})
