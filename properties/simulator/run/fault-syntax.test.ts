/** Tests the fault syntax: formatting and parsing round-trip, and invalid input yields a one-line error. */

import * as Result from "effect/Result"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { closestName } from "#simulator/text"
import { type Fault, type FaultKind, faultKinds, faultShape } from "#simulator/world"
import {
  checkFault,
  formatFault,
  formatFaults,
  formatTime,
  parseFaults,
  parseTime,
} from "../../../src/simulator/run/input/fault-syntax.ts"

const world = {
  nodes: ["n1", "n2", "n3"],
  clients: ["c1", "c2"],
  regions: ["east", "west"],
  workers: ["n1", "n2", "n3"],
  diskless: [],
  programs: ["n1", "n2", "n3"],
  evicting: ["n1", "n2", "n3"],
  promotable: ["n1", "n2", "n3"],
  usesTcp: true,
}
const ends = [...world.nodes, ...world.clients]

const micros = fc.oneof(
  fc.integer({ min: 0, max: 100 }).map((seconds) => seconds * 1_000_000),
  fc.integer({ min: 0, max: 100_000 }).map((millis) => millis * 1000),
  fc.maxSafeNat(),
)

const targets = {
  link: fc.tuple(fc.constantFrom("*", ...ends), fc.constantFrom("*", ...ends)).map(([from, to]) => `${from}->${to}`),
  node: fc.constantFrom(...world.nodes),
  nodes: fc.oneof(
    fc.constant("*"),
    fc.uniqueArray(fc.constantFrom(...world.nodes), { minLength: 1 }).map((some) => some.join("+")),
  ),
  groups: fc
    .tuple(fc.shuffledSubarray(ends, { minLength: 2 }), fc.nat())
    .map(([some, cut]) => [some.slice(0, 1 + (cut % (some.length - 1))), some.slice(1 + (cut % (some.length - 1)))])
    .map(([left = [], right = []]) => `${left.join("+")}|${right.join("+")}`),
  message: fc
    .tuple(fc.constantFrom(...ends), fc.constantFrom(...ends), fc.stringMatching(/^[\w./~:-]{1,8}$/))
    .map(([from, to, key]) => `${from}->${to}#${key}`),
  region: fc.constantFrom(...world.regions),
}

const values = {
  none: fc.constant(undefined),
  micros: fc.integer({ min: 0, max: 3_600_000_000 }),
  "signed micros": fc.integer({ min: -86_400_000_000, max: 86_400_000_000 }),
  permille: fc.integer({ min: 0, max: 1000 }),
  factor: fc.integer({ min: 1, max: 1000 }),
  ppm: fc.integer({ min: -500_000, max: 500_000 }),
}

const kinds = Object.keys(faultKinds) as FaultKind[]

const faultOf = (kind: FaultKind): fc.Arbitrary<Fault> => {
  const { targetKind, unit, modes, instant } = faultShape(kind)
  return fc
    .record({
      target: targets[targetKind],
      at: micros,
      for: instant ? fc.constant(undefined) : fc.option(micros, { nil: undefined }),
      value: values[unit],
      mode: modes.length === 0 ? fc.constant(undefined) : fc.option(fc.constantFrom(...modes), { nil: undefined }),
    })
    .map((drawn) => ({
      id: "f1",
      kind,
      target: drawn.target,
      at: drawn.at,
      ...(drawn.for === undefined ? {} : { for: drawn.for }),
      ...(drawn.value === undefined ? {} : { value: drawn.value }),
      ...(drawn.mode === undefined ? {} : { mode: drawn.mode }),
    }))
}
const faults = fc.array(fc.oneof(...kinds.map(faultOf)), { maxLength: 4 })

const numbered = (some: readonly Fault[], from: number): readonly Fault[] =>
  some.map((fault, index) => ({ ...fault, id: `f${from + index}` }))

const errorOf = (text: string): string => {
  const result = parseFaults(text, 1)
  expect(Result.isFailure(result), text).toBe(true)
  return Result.isFailure(result) ? result.failure : ""
}

const only = (text: string): Fault => {
  const result = parseFaults(text, 1)
  if (Result.isFailure(result)) throw new Error(result.failure)
  return result.success[0] as Fault
}

describe("the fault syntax", () => {
  it("round-trips, except for ids", async () => {
    await fc.assert(
      fc.property(faults, fc.integer({ min: 1, max: 9 }), (some, from) => {
        expect(parseFaults(formatFaults(some), from)).toEqual(Result.succeed(numbered(some, from)))
      }),
      { numRuns: 500 },
    )
  })

  it("accepts a valid target for every kind", async () => {
    await fc.assert(
      fc.property(faults, (some) => {
        for (const fault of some) expect(checkFault(fault, world), formatFault(fault)).toBeUndefined()
      }),
      { numRuns: 500 },
    )
  })

  it("formats times exactly, in the largest unit", () => {
    const examples = [
      [0, "0"],
      [250, "250us"],
      [1000, "1ms"],
      [1500, "1500us"],
      [1_500_000, "1500ms"],
      [2_000_000, "2s"],
      [60_000_000, "1m"],
      [90_000_000, "90s"],
    ] as const
    for (const [time, text] of examples) {
      expect(formatTime(time)).toBe(text)
      expect(parseTime(text)).toBe(time)
    }
    expect(["40", "1.5s", "0.5ms", "2m"].map(parseTime)).toEqual([40_000, 1_500_000, 500, 120_000_000])
    expect(["", "-1s", "1.5us", "1e3", "2d", ".", "1.", "99999999999999999s"].map(parseTime)).toEqual(
      Array(8).fill(undefined),
    )
  })

  it.each<[string, Partial<Fault>]>([
    ["crash:n1@2s", { kind: "crash", target: "n1", at: 2_000_000 }],
    ["crash:n1=torn@2s+1s", { mode: "torn", for: 1_000_000 }],
    ["latency:n1->n2=exponential/40ms@0+2s", { mode: "exponential", value: 40_000, at: 0 }],
    ["latency:n1->*=40@0", { value: 40_000, target: "n1->*" }],
    ["loss:n1->n2=30%@100+800", { value: 300, at: 100_000, for: 800_000 }],
    ["loss:n1->n2=0.5%@100", { value: 5 }],
    ["slow:n1=20x@1s", { value: 20 }],
    ["skew:n1=+300ms@1s", { value: 300_000 }],
    ["jump:n1=-2s@1s", { value: -2_000_000 }],
    ["drift:n1=+5%@1s", { value: 50_000 }],
    ["drift:n1=-0.01%@1s", { value: -100 }],
    ["partition:n1+c1|n2+n3@1s+500us", { target: "n1+c1|n2+n3", for: 500 }],
    ["drop:n1->n2#w3@1s", { target: "n1->n2#w3" }],
    ["late:n1->n2#9f3a=200ms@1s", { target: "n1->n2#9f3a", value: 200_000 }],
    ["twice:n1->n2#9f3a@1s", { target: "n1->n2#9f3a" }],
    ["power:east=torn@1s", { target: "east", mode: "torn" }],
  ])("%s", (text, fault) => {
    expect(only(text)).toMatchObject(fault)
    expect(parseFaults(formatFault(only(text)), 1)).toEqual(parseFaults(text, 1))
  })

  it("parses none as no faults, and ignores spaces around commas", () => {
    expect(parseFaults("none", 1)).toEqual(Result.succeed([]))
    expect(parseFaults(" crash:n1@2s , crash:n2@3s ", 4)).toEqual(
      Result.succeed([
        { id: "f4", kind: "crash", target: "n1", at: 2_000_000 },
        { id: "f5", kind: "crash", target: "n2", at: 3_000_000 },
      ]),
    )
  })
})

describe("errors", () => {
  it.each([
    ["crsh:n1@2s", "unknown fault kind 'crsh' in 'crsh:n1@2s'; did you mean crash? valid values: latency, loss"],
    ["restart:n1@400", "unknown fault kind 'restart' in 'restart:n1@400'; did you mean bounce?"],
    ["restart:*@400", "did you mean upgrade?"],
    ["link stall:n1->n2@1s", "did you mean clog?"],
    ["outage:east@1s", "did you mean power?"],
    ["stall:n3->*@1s", ", or did you mean clog (link stall)?"],
    ["loss:n1@1s", "write it like loss:n1->n2"],
    ["partition:n1@1s", "write it like partition:n1|n2"],
    ["stalls:n1@1s", "did you mean stall?"],
    ["lost:n1->n2@1s", "did you mean loss?"],
    ["qqq:n1@2s", "unknown fault kind 'qqq' in 'qqq:n1@2s'; valid values: latency"],
    ["toString:n1@2s", "unknown fault kind 'toString'"],
    ["crash", "missing target in 'crash'; write it like crash:n1@2s+1s"],
    ["crash:@2s", "missing target in 'crash:@2s'"],
    ["crash:n1", "missing start time in 'crash:n1'; write it like crash:n1@2s+1s"],
    ["crash:n1@", "'' is not a valid time in 'crash:n1@'; write it like 2s, 1500ms or 250us"],
    ["crash:n1@-2s", "'-2s' is not a valid time"],
    ["crash:n1@2d", "'2d' is not a valid time"],
    ["crash:n1@2s+", "'' is not a valid time"],
    ["crash:n1@2s+1s+1s", "'1s' is not a valid time"],
    ["crash:n1=@2s", "missing value after ="],
    [
      "crash:n1=burnt@2s",
      "unknown mode 'burnt' in 'crash:n1=burnt@2s'; crash has the modes lost, torn, scattered, kept",
    ],
    ["pause:n1=burnt@2s", "unknown mode 'burnt' in 'pause:n1=burnt@2s'; pause has no modes"],
    ["crash:n1=torn/3@2s", "'3' is not a valid value for crash"],
    ["bounce:n1@2s+1s", "bounce is instantaneous and takes no duration"],
    ["loss:n1->n2@2s", "loss needs a value in 'loss:n1->n2@2s'; write it like loss:n1->n2=30%@2s+1s"],
    ["latency:n1->n2=exponential@2s", "latency needs a value"],
    ["loss:n1->n2=30@2s", "'30' is not a valid value for loss"],
    ["loss:n1->n2=0.05%@2s", "'0.05%' is not a valid value for loss"],
    ["loss:n1->n2=101%@2s", "'101%' is out of range in 'loss:n1->n2=101%@2s'; it must be from 0% to 100%"],
    ["slow:n1=0x@2s", "it must be from 1x to 1000x"],
    ["drift:n1=+51%@2s", "it must be from -50% to +50%"],
    ["latency:n1->n2=2d@2s", "'2d' is not a valid value for latency"],
    ["latency:n1->n2=61m@2s", "it must be from 0 to 60m"],
    ["loss:n1=30%@2s", "'n1' is not a valid target for loss"],
    ["crash:n1->n2@2s", "'n1->n2' is not a valid target for crash"],
    ["crash:*@2s", "'*' is not a valid target for crash"],
    ["partition:n1|*@2s", "* is valid only as the whole target of swizzle and upgrade, and as an end of the link of"],
    ["partition:n1@2s", "'n1' is not a valid target for partition"],
    ["partition:n1+|n2@2s", "'n1+|n2' is not a valid target for partition"],
    ["drop:n1->n2@2s", "'n1->n2' is not a valid target for drop"],
    [",", "the list of faults is empty"],
    ["", "the list of faults is empty"],
  ])("%s", (text, line) => {
    expect(errorOf(text)).toContain(line)
  })

  it.each([
    ["crash:n9@2s", "unknown node 'n9' in 'crash:n9@2s'; did you mean n1? valid values: n1, n2, n3"],
    ["crash:c1@2s", "c1 is a client, but crash applies only to nodes, in 'crash:c1@2s'; valid nodes: n1, n2, n3"],
    ["rot:c1@2s", "c1 is a client"],
    ["skew:c2=+1s@2s", "c2 is a client"],
    ["upgrade:n1+c1@2s", "c1 is a client"],
    ["cut:n1->n7@2s", "unknown node 'n7' in"],
    ["partition:n1|n2+c7@2s", "unknown node 'c7' in"],
    ["partition:n1+n2|n2@2s", "n2 is on both sides in"],
    ["power:eats@2s", "unknown region 'eats' in 'power:eats@2s'; did you mean east? valid values: east, west"],
    ["power:n1@2s", "unknown region 'n1' in"],
    ["drop:n1->n8#w1@2s", "unknown node 'n8' in"],
  ])("%s has an invalid target", (text, line) => {
    expect(checkFault(only(text), world)).toContain(line)
  })

  it("slow-cpu is rejected for a node without CPU work", () => {
    const line =
      "n1 has no simulated CPU work to slow down, in 'slow-cpu:n1=5x@2s'; use slow for its disk or latency for its links"
    expect(checkFault(only("slow-cpu:n1=5x@2s"), { ...world, workers: [] })).toBe(line)
  })

  it("a fault object is validated like a parsed fault", () => {
    const fault: Fault = { id: "f1", kind: "loss", target: "n1->n2", at: 0 }
    expect(checkFault(fault, world)).toContain("loss needs a value")
    expect(checkFault({ ...fault, value: 1001 }, world)).toContain("out of range")
    expect(checkFault({ ...fault, value: 10, mode: "torn" }, world)).toContain("unknown mode")
    expect(checkFault({ ...fault, kind: "isolate", target: "c1" }, world)).toBeUndefined()
    expect(checkFault({ ...fault, kind: "swizzle", target: "*" }, world)).toBeUndefined()
  })

  it("parsing never throws, and an error is one short line", async () => {
    const pieces = fc.constantFrom(
      ...kinds,
      "n1",
      "->",
      "|",
      "+",
      "=",
      "@",
      ",",
      ":",
      "#",
      "%",
      "x",
      "2s",
      "-",
      "*",
      "\n",
    )
    const texts = fc.oneof(
      fc.string({ unit: "binary", maxLength: 200 }),
      fc.array(pieces, { maxLength: 12 }).map((some) => some.join("")),
    )
    await fc.assert(
      fc.property(texts, (text) => {
        const result = parseFaults(text, 1)
        if (Result.isFailure(result)) {
          expect(result.failure).not.toMatch(/\p{Cc}/u)
          expect(result.failure.length).toBeLessThan(700)
        } else expect(parseFaults(formatFaults(result.success), 1)).toEqual(result)
      }),
      { numRuns: 1000 },
    )
  })
})

describe("closestName", () => {
  const names = ["replication/storm", "replication/lost-write", "ring/join"]
  it.each([
    ["replication/stom", "replication/storm"],
    ["lost-write", "replication/lost-write"],
    ["replication/l", "replication/lost-write"],
    ["Ring/Join", "ring/join"],
    ["rign/join", "ring/join"],
    ["zebra", undefined],
    ["", undefined],
  ])("%s means %s", (word, name) => {
    expect(closestName(word, names)).toBe(name)
  })
})
