/**
 * Tokens as somebody makes them who means no good. Most spell an input that can be played, with more of everything than any
 * honest one: the largest sizes, a day's time, values at the end of their range, thousands of operations and faults. The
 * others are no input at all.
 */
import { deflateRawSync } from "node:zlib"
import * as fc from "fast-check"
import { encodeToken, type Input, inPart, latest, normalise, ordinaryStorm, type Scenario, storm } from "#run"
import { hashText } from "#sim"

/** A token with a body of our own and the right check characters. */
export const forged = (bytes: Uint8Array): string => {
  const body = `sg1.${Buffer.from(bytes).toString("base64url")}`
  const sum = Buffer.alloc(4)
  sum.writeInt32BE(hashText(body))
  return `${body}${sum.subarray(0, 3).toString("base64url")}`
}

const numbers = [0, 1, -1, 0.5, 100, 500, 1000, 1e6, 3.6e9, 2 ** 31, Number.MAX_SAFE_INTEGER, -1e15, 1e308]

/** Plain data with some of its numbers replaced, as the draws have it. */
const twisted = (value: unknown, draws: readonly number[]): unknown => {
  let nth = 0
  return JSON.parse(JSON.stringify(value), (_, each) =>
    typeof each === "number" ? (numbers[draws[nth++ % draws.length] as number] ?? each) : each,
  )
}

const repeated = <A>(all: readonly A[], times: number): readonly A[] => Array.from({ length: times }, () => all).flat()

/** For how long a story is held open, in microseconds. */
const longHeld = 300_000_000

/** The token of an input, with fewer operations and faults where they do not fit. */
const fitting = (input: Input, scenario: Scenario): string => {
  const half = <A>(all: readonly A[]) => all.slice(0, Math.floor(all.length / 2))
  const token = encodeToken(input, "00000000", scenario)
  return token ?? fitting({ ...input, operations: half(input.operations), faults: half(input.faults) }, scenario)
}

const sizes = ({ parts }: Scenario): fc.Arbitrary<Input["size"]> =>
  fc.record(
    Object.fromEntries(
      Object.entries(parts).flatMap(([as, { system }]) =>
        Object.entries(system.parameters).map(([name, { min, max }]) => [
          inPart(as, name),
          fc.oneof({ weight: 3, arbitrary: fc.constant(max) }, fc.constant(min), fc.integer({ min, max })),
        ]),
      ),
    ),
  )

const designs = ({ parts }: Scenario): fc.Arbitrary<Input["design"]> =>
  fc.record(
    Object.fromEntries(
      Object.entries(parts).flatMap(([as, { system }]) =>
        Object.entries(system.designs).map(([name, { values }]) => [
          inPart(as, name),
          fc.constantFrom(...Object.keys(values)),
        ]),
      ),
    ),
  )

/** Inputs that can be played, or that all but can. */
const extreme = (scenario: Scenario): fc.Arbitrary<string> =>
  fc
    .record({
      input: storm(scenario, { ...ordinaryStorm, operations: 30 }),
      story: fc.constantFrom("none", "told", "held open"),
      size: sizes(scenario),
      design: designs(scenario),
      strategy: fc.constantFrom("fifo", "yield/2"),
      calmAt: fc.constantFrom(0, 4_000_000, 60_000_000, 3_600_000_000, latest - 60_000_000, latest),
      until: fc.constantFrom(...Array.from({ length: 14 }, () => latest), 0, latest + 1),
      times: fc.constantFrom(0, 1, 10, 1000),
      atOnce: fc.boolean(),
      forever: fc.boolean(),
      calls: fc.option(fc.array(fc.nat({ max: 2 * numbers.length }), { minLength: 1, maxLength: 5 })),
      values: fc.option(fc.array(fc.nat({ max: 2 * numbers.length }), { minLength: 1, maxLength: 5 })),
    })
    .map(({ input: drawn, story, times, atOnce, forever, calls, values, ...rest }) => {
      if (story === "held open") {
        const { operations } = scenario.story(drawn.seed, longHeld)
        return fitting({ ...drawn, ...rest, operations, faults: [], core: [], size: {}, calmAt: longHeld }, scenario)
      }
      const own = story === "told" ? scenario.story(drawn.seed).operations : drawn.operations
      const input = normalise(scenario, { ...drawn, operations: own, size: rest.size })
      const operations = repeated(input.operations, times).map((operation) => ({
        ...operation,
        at: atOnce ? 0 : operation.at,
        call: calls === null ? operation.call : (twisted(operation.call, calls) as typeof operation.call),
      }))
      const faults = repeated(input.faults, times)
        .slice(0, 401)
        .map((fault) => {
          const { for: _, ...lasting } = fault
          const longest = forever ? lasting : fault
          return values === null || fault.value === undefined
            ? longest
            : { ...longest, value: Math.trunc(twisted(fault.value, values) as number) }
        })
      return fitting({ ...input, ...rest, operations, faults }, scenario)
    })

const nonsense = (sound: fc.Arbitrary<string>): fc.Arbitrary<string> => {
  const bytes = fc.uint8Array({ maxLength: 2900 })
  const row = fc.array(
    fc.oneof(fc.constantFrom("AAAAAAAAAAA", "replication/storm", "1s 1s", "=o", "="), fc.json({ maxDepth: 3 })),
  )
  return fc.oneof(
    bytes.map(forged),
    row.map((columns) => forged(deflateRawSync(JSON.stringify(columns)))),
    // A bomb: a few bytes that unfold to many.
    fc.constantFrom("[", " ", "0,", '"=').map((text) => forged(deflateRawSync(text.repeat(2_000_000)))),
    fc.nat({ max: 31_000 }).map((deep) => forged(deflateRawSync(`${"[".repeat(deep)}${"]".repeat(deep)}`))),
    sound.map((token) => `${token}${token}`),
    fc.tuple(sound, fc.nat()).map(([token, at]) => token.slice(0, at % token.length)),
    // Flipped bits, the check characters made to fit.
    fc.tuple(sound, fc.nat(), fc.nat({ max: 7 })).map(([token, at, bit]) => {
      const flipped = Buffer.from(token.slice(4, -4), "base64url")
      const place = at % flipped.length
      flipped[place] = (flipped[place] ?? 0) ^ (1 << bit)
      return forged(flipped)
    }),
  )
}

/** Hostile tokens, three in four of which spell an input of one of these scenarios. */
export const hostile = (scenarios: readonly Scenario[]): fc.Arbitrary<string> => {
  const sound = fc.oneof(...scenarios.map(extreme))
  return fc.oneof({ weight: 3, arbitrary: sound }, nonsense(sound))
}
