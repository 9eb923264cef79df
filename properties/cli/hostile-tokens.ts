/**
 * Generators of malicious tokens. Most encode a valid but extreme input: the largest parameters, 24 hours, values at the ends of their ranges,
 * and thousands of operations and faults. The others are malformed.
 */
import { deflateRawSync } from "node:zlib"
import * as fc from "fast-check"
import { hashText } from "#simulator/kernel"
import {
  defaultStormOptions,
  encodeToken,
  type Input,
  maxRunMicros,
  normaliseInput,
  type Scenario,
  storm,
} from "#simulator/run"

/** The token of a 24-hour run with no operations. */
export const quietDay = "sg1.i1ZyBIFA16yg8GQluMEoIWNoYmKQq2BhZmBgUKykowRG0bFgBjzqYgE-GQ-"

/** Builds a token with an arbitrary body and a valid checksum. */
const forgeToken = (bytes: Uint8Array): string => {
  const body = `sg1.${Buffer.from(bytes).toString("base64url")}`
  const sum = Buffer.alloc(4)
  sum.writeInt32BE(hashText(body))
  return `${body}${sum.subarray(0, 3).toString("base64url")}`
}

const numbers = [0, 1, -1, 0.5, 100, 500, 1000, 1e6, 3.6e9, 2 ** 31, Number.MAX_SAFE_INTEGER, -1e15, 1e308]

/** Replaces some numbers in JSON data with extreme values, which `draws` selects. */
const withExtremeNumbers = (value: unknown, draws: readonly number[]): unknown => {
  let nth = 0
  return JSON.parse(JSON.stringify(value), (_, each) =>
    typeof each === "number" ? (numbers[draws[nth++ % draws.length] as number] ?? each) : each,
  )
}

/** More elements than fit in the 64 KiB of an inflated token. 1,000 copies of a long script would have millions. */
const maxElements = 2 ** 15

const repeated = <A>(all: readonly A[], times: number): readonly A[] =>
  Array.from({ length: Math.min(times, Math.ceil(maxElements / all.length)) }, () => all).flat()

/** The duration of a long scripted run. */
const longScriptMicros = 300_000_000

/** Encodes an input, halving its operations and faults until it fits in a token. */
const encodeTruncated = (input: Input, scenario: Scenario): string => {
  const half = <A>(all: readonly A[]) => all.slice(0, Math.floor(all.length / 2))
  const token = encodeToken(input, "00000000", scenario)
  return (
    token ?? encodeTruncated({ ...input, operations: half(input.operations), faults: half(input.faults) }, scenario)
  )
}

const sizes = ({ system }: Scenario): fc.Arbitrary<Input["size"]> =>
  fc.record(
    Object.fromEntries(
      Object.entries(system.parameters).map(([name, { min, max }]) => [
        name,
        fc.oneof({ weight: 3, arbitrary: fc.constant(max) }, fc.constant(min), fc.integer({ min, max })),
      ]),
    ),
  )

const designs = ({ system }: Scenario): fc.Arbitrary<Input["design"]> =>
  fc.record(
    Object.fromEntries(
      Object.entries(system.designs).map(([name, { values }]) => [name, fc.constantFrom(...Object.keys(values))]),
    ),
  )

/** Tokens of extreme inputs that are valid or almost valid. */
const extreme = (scenario: Scenario): fc.Arbitrary<string> =>
  fc
    .record({
      input: storm(scenario, { ...defaultStormOptions, operations: 30 }),
      script: fc.constantFrom("none", "scripted", "held open"),
      size: sizes(scenario),
      design: designs(scenario),
      strategy: fc.constantFrom("fifo", "yield/2"),
      calmAt: fc.constantFrom(0, 4_000_000, 60_000_000, 3_600_000_000, maxRunMicros - 60_000_000, maxRunMicros),
      until: fc.constantFrom(...Array.from({ length: 14 }, () => maxRunMicros), 0, maxRunMicros + 1),
      times: fc.constantFrom(0, 1, 10, 1000),
      atOnce: fc.boolean(),
      forever: fc.boolean(),
      calls: fc.option(fc.array(fc.nat({ max: 2 * numbers.length }), { minLength: 1, maxLength: 5 })),
      values: fc.option(fc.array(fc.nat({ max: 2 * numbers.length }), { minLength: 1, maxLength: 5 })),
    })
    .map(({ input: drawn, script, times, atOnce, forever, calls, values, ...rest }) => {
      if (script === "held open") {
        const { operations } = scenario.script(drawn.seed, longScriptMicros)
        return encodeTruncated(
          { ...drawn, ...rest, operations, faults: [], core: [], size: {}, calmAt: longScriptMicros },
          scenario,
        )
      }
      const own = script === "scripted" ? scenario.script(drawn.seed).operations : drawn.operations
      const input = normaliseInput(scenario, { ...drawn, operations: own, size: rest.size })
      const operations = repeated(input.operations, times).map((operation) => ({
        ...operation,
        at: atOnce ? 0 : operation.at,
        call: calls === null ? operation.call : (withExtremeNumbers(operation.call, calls) as typeof operation.call),
      }))
      const faults = repeated(input.faults, times).map((fault) => {
        const { for: _, ...lasting } = fault
        const longest = forever ? lasting : fault
        return values === null || fault.value === undefined
          ? longest
          : { ...longest, value: Math.trunc(withExtremeNumbers(fault.value, values) as number) }
      })
      return encodeTruncated({ ...input, ...rest, operations, faults }, scenario)
    })

const malformed = (wellFormed: fc.Arbitrary<string>): fc.Arbitrary<string> => {
  const bytes = fc.uint8Array({ maxLength: 2900 })
  const row = fc.array(
    fc.oneof(fc.constantFrom("AAAAAAAAAAA", "replication/storm", "1s 1s", "=o", "="), fc.json({ maxDepth: 3 })),
  )
  return fc.oneof(
    bytes.map(forgeToken),
    row.map((columns) => forgeToken(deflateRawSync(JSON.stringify(columns)))),
    // A decompression bomb.
    fc.constantFrom("[", " ", "0,", '"=').map((text) => forgeToken(deflateRawSync(text.repeat(2_000_000)))),
    fc.nat({ max: 31_000 }).map((deep) => forgeToken(deflateRawSync(`${"[".repeat(deep)}${"]".repeat(deep)}`))),
    wellFormed.map((token) => `${token}${token}`),
    fc.tuple(wellFormed, fc.nat()).map(([token, at]) => token.slice(0, at % token.length)),
    // A flipped bit, with a valid checksum.
    fc.tuple(wellFormed, fc.nat(), fc.nat({ max: 7 })).map(([token, at, bit]) => {
      const flipped = Buffer.from(token.slice(4, -4), "base64url")
      const place = at % flipped.length
      flipped[place] = (flipped[place] ?? 0) ^ (1 << bit)
      return forgeToken(flipped)
    }),
  )
}

/** Malicious tokens. 75 % encode an input of one of these scenarios, and the rest are malformed. */
export const hostileTokens = (scenarios: readonly Scenario[]): fc.Arbitrary<string> => {
  const wellFormed = fc.oneof(...scenarios.map(extreme))
  return fc.oneof({ weight: 3, arbitrary: wellFormed }, malformed(wellFormed))
}
