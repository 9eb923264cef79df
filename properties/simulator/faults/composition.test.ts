/** Faults that overlap each keep the effect that the guide gives them, whatever their order in the list. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { allKinds, faultShape, Network, targetsOneMessage } from "#simulator/world"
import { runs } from "../../support/thorough/scale.ts"
import { calmAt, monotonic, pair, runUnder } from "./probe.ts"

/** When a message was sent, and when each of its copies arrived, in milliseconds. */
interface Message {
  readonly sent: number
  readonly arrivals: number[]
}

const millis = Effect.map(monotonic, (micros) => micros / 1000)

/** The node `a` sends `b` a message every 100 ms. A message takes 1 to 2 ms. */
const messagesUnder = (faults: readonly string[], seed: number): readonly Message[] => {
  const messages: Message[] = []
  const send = Effect.gen(function* () {
    const sent = yield* millis
    if (sent < calmAt)
      yield* (yield* Network).send("b", { _tag: "Tick", nth: messages.push({ sent, arrivals: [] }) - 1 })
    yield* Effect.sleep(100)
  })
  const receive = (tick: unknown) =>
    Effect.map(millis, (time) => void messages[(tick as { nth: number }).nth]?.arrivals.push(time))
  const receiver = Effect.andThen(
    Network.use(({ serve }) => serve(receive)),
    Effect.never,
  )
  runUnder(pair(Effect.forever(send), receiver), faults.join(), seed)
  return messages
}

type Bound = (message: Message, end: number) => boolean
const isLost: Bound = ({ arrivals }) => arrivals.length === 0
const takes =
  (least: number): Bound =>
  ({ sent, arrivals }) =>
    arrivals.every((time) => time - sent >= least)

/** Each fault of the link, with what it promises for a message that is sent during the fault. */
const bounds: readonly (readonly [fault: string, Bound])[] = [
  ["latency:a->b=450ms", takes(450)],
  ["degrade:east=250ms", takes(250)],
  ["reorder:a->b=100%", takes(3)],
  ["duplicate:a->b=100%", ({ arrivals }) => arrivals.length !== 1],
  ["clog:a->b", ({ arrivals }, end) => arrivals.every((time) => time > end)],
  ["loss:a->b=100%", isLost],
  ["corrupt:a->b=100%", isLost],
  ["cut:a->b", isLost],
  ["partition:a|b", isLost],
  ["isolate:b", isLost],
  ["sever:east", isLost],
  // It stalls links at random times, so it promises only to lose no message.
  ["swizzle:*", takes(1)],
]

it("has a bound for every fault of a link", () => {
  const kinds = allKinds.filter((kind) => faultShape(kind).messages !== undefined && !targetsOneMessage(kind))
  expect(bounds.map(([fault]) => fault.split(":")[0]).toSorted()).toEqual(kinds.toSorted())
})

const tenths = (min: number, max: number) => fc.integer({ min, max }).map((n) => n * 100)

/** The ends of the outer and of the inner fault: nested, common, and at the start of the recovery phase. */
const endsOf = (end: number) =>
  [
    [end + 500, end],
    [end, end],
    [calmAt, calmAt],
  ] as const

it.for(bounds.flatMap((outer) => bounds.map((inner) => [outer[0], inner[0], outer[1], inner[1]] as const)))(
  "%s around %s keeps both bounds, in both orders",
  ([outer, inner, outerBound, innerBound]) =>
    fc.assert(
      fc.property(tenths(1, 10), tenths(10, 20), tenths(21, 30), fc.nat(), (outerStart, innerStart, end, seed) => {
        for (const [outerEnd, innerEnd] of endsOf(end)) {
          const windows = [
            { fault: outer, bound: outerBound, from: outerStart, to: outerEnd },
            { fault: inner, bound: innerBound, from: innerStart, to: innerEnd },
          ]
          const faults = windows.map(({ fault, from, to }) => `${fault}@${from}+${to - from}`)
          const orders = [messagesUnder(faults, seed), messagesUnder(faults.toReversed(), seed)]
          const messages = orders.flat()
          for (const { bound, from, to } of windows) {
            const during = messages.filter(({ sent }) => from <= sent && sent < to)
            expect(
              during.filter((message) => !bound(message, to)),
              faults.join(),
            ).toEqual([])
          }
          if (windows.every(({ bound }) => bound !== isLost)) expect(messages.filter(isLost)).toEqual([])
          // A fault's position in the list is its id, which keys its random draws.
          if (!/reorder|swizzle/.test(faults.join())) expect(orders[0], faults.join()).toEqual(orders[1])
        }
      }),
      { numRuns: runs(1) },
    ),
)

/** What the nodes observe if `a` reads its clock, sends a message and syncs a file every 100 ms. */
const observedUnder = (faults: readonly string[]): readonly unknown[] => {
  const observed: unknown[] = []
  const observe = (what: unknown) => Effect.map(Clock.currentTimeMillis, (time) => void observed.push([time, what]))
  const step = Effect.gen(function* () {
    yield* observe("step")
    yield* (yield* Network).send("b", { _tag: "Tick" })
    const file = (yield* FileSystem.FileSystem).open(`/${observed.length}`, { flag: "w" })
    yield* observe(yield* Effect.isSuccess(Effect.scoped(Effect.flatMap(file, ({ sync }) => sync))))
    yield* Effect.sleep(100)
  })
  runUnder(
    pair(
      Effect.forever(step),
      Effect.andThen(
        Network.use(({ serve }) => serve(observe)),
        Effect.never,
      ),
    ),
    faults.join(),
  )
  return observed
}

it("faults of any kinds that end at the same time end together", () => {
  const faults = [
    "crash:a",
    "crash:b",
    "stop:a",
    "pause:a",
    "cut:a->b",
    "clog:a->b",
    "stall:a",
    "slow:a=50x",
    "full:a",
    "skew:a=+1s",
    "drift:a=-30%",
  ]
  return fc.assert(
    fc.property(
      fc.shuffledSubarray(faults, { minLength: 2, maxLength: 4 }),
      fc.constantFrom(2000, calmAt),
      (some, end) => {
        const timed = some.map((fault, nth) => `${fault}@${500 + 200 * nth}+${end - 500 - 200 * nth}`)
        expect(observedUnder(timed)).toEqual(observedUnder(timed.toReversed()))
      },
    ),
    { numRuns: runs(25) },
  )
})
