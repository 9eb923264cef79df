/** Each kind of fault changes what a probe measures, and counts only where it acts. */
import fs from "node:fs"
import net from "node:net"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as fc from "fast-check"
import { Load } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"
import { describe, expect, it } from "vitest"
import { Kind, outsidePromises } from "#simulator/kernel"
import { defineSystem } from "#simulator/kit"
import { formatFault, formatFaults, faultOf as fromScript, type RunResult } from "#simulator/run"
import { allKinds, type FaultKind, faultShape, Network } from "#simulator/world"
import { runs } from "../../support/thorough/scale.ts"
import { monotonic, type Program, pair, runUnder } from "./probe.ts"

const report = (what: unknown) =>
  Effect.gen(function* () {
    yield* Effect.log(`${what} at ${yield* monotonic}, ${yield* Clock.currentTimeMillis}`)
  })

/** Uses the network, the disk and the CPU every 100 ms. */
const busy: Program = Effect.gen(function* () {
  const [network, files] = [yield* Network, yield* FileSystem.FileSystem]
  const { cpu } = yield* Load.stations({ cpu: { workers: 1 } })
  const file = yield* files.open("/log", { flag: "a" })
  yield* (yield* files.open("/", { flag: "r" })).sync
  for (let nth = 0; ; nth++) {
    yield* report(yield* files.readFileString("/log"))
    yield* network.send("b", { _tag: "Tick", nth })
    yield* Effect.ignore(Effect.andThen(file.writeAll(new TextEncoder().encode(`${nth} `)), file.sync))
    yield* Load.occupyWorker(cpu, 1)
    yield* Effect.sleep(100)
  }
})

/** Uses them only at its start. */
const idle: Program = Effect.gen(function* () {
  const { cpu } = yield* Load.stations({ cpu: { workers: 1 } })
  yield* Load.occupyWorker(cpu, 1)
  yield* (yield* Network).send("b", { _tag: "Tick" })
  yield* (yield* FileSystem.FileSystem).makeDirectory("/data")
  return yield* Effect.never
})

const receiver: Program = Effect.andThen(
  Network.use(({ serve }) => serve((message) => report(JSON.stringify(message)))),
  Effect.never,
)

const sleep = (millis: number) => new Promise((resolve) => setTimeout(resolve, millis))

/** Node programs, of which `a` repeats `step` every 100 ms. It has a connection to `b`. */
const programs = (step: (socket: net.Socket) => unknown) =>
  defineNodeSystem({
    name: "probe",
    description: "Two programs measure their faults.",
    nodes: {
      a: async () => {
        console.log("started")
        await sleep(50)
        const socket = net.connect(80, "b").on("error", ({ message }) => console.log(message))
        for (;;) await Promise.all([step(socket), sleep(100)])
      },
      b: async () => {
        net.createServer((socket) => socket.on("error", ({ message }) => console.log(message)).resume()).listen(80)
      },
    },
    invariants: () => ({}),
  })

const [busyPair, idlePair] = [pair(busy, receiver), pair(idle, receiver)]
const connected = programs((socket) => socket.write("tick"))

const measurementsOf = ({ trace }: RunResult) =>
  [...trace].flatMap(({ kind, value }) => (kind === Kind.log ? [value] : []))

const timing = fc.record({
  at: fc.integer({ min: 500, max: 1500 }),
  lasts: fc.integer({ min: 1000, max: 2000 }),
  size: fc.integer({ min: 2, max: 40 }),
  mode: fc.nat(),
  seed: fc.nat(),
})
type Timing = typeof timing extends fc.Arbitrary<infer A> ? A : never

/** A fault of `a`, or of its link to `b`. `key` is that of one message. */
const faultOf = (kind: FaultKind, { at, lasts, size, mode }: Timing, key = "0"): string => {
  const { targetKind, unit, instant, scheduled, modes } = faultShape(kind)
  const targets = { link: "a->b", node: "a", nodes: "*", groups: "a|b", message: `a->b#${key}`, region: "east" }
  const millis = size * 10_000
  const values = {
    micros: millis,
    "signed micros": -millis,
    permille: size && 1000,
    factor: size + 1,
    ppm: size * 10_000,
  }
  return formatFault({
    id: "",
    kind,
    target: targets[targetKind],
    at: at * 1000,
    ...(!instant && { for: lasts * 1000 }),
    ...(unit !== "none" && !scheduled && { value: values[unit] }),
    ...(modes.length > 0 && { mode: modes[mode % modes.length] as string }),
  })
}

const forAnyTiming = (check: (drawn: Timing) => void) =>
  fc.assert(
    fc.asyncProperty(timing, (drawn) => outsidePromises(() => check(drawn))),
    { numRuns: runs(5) },
  )

const needsServer = (kind: FaultKind) => ["eviction", "promotion"].some((need) => need === faultShape(kind).needs)
const needsPrograms = (kind: FaultKind) => ["tcp", "program"].some((need) => need === faultShape(kind).needs)
const kinds = allKinds.filter((kind) => !needsServer(kind))
const ofProcessOrClock = kinds.filter((kind) => faultShape(kind).process || faultShape(kind).family === "clock")

const expectNoEffect = (result: RunResult, fault: string, others = {}) => {
  expect(result.faultsFired).toEqual(others)
  expect(formatFaults(result.faultsWithoutEffect.map(fromScript))).toBe(fault)
}

describe("a fault", () => {
  it.for(kinds)("of the kind %s changes what the probe measures, and counts", (kind) =>
    forAnyTiming((drawn) => {
      const system = needsPrograms(kind) ? connected : busyPair
      // Only a power loss shows that a sync was a lie.
      const crash = `bounce:a@${kind === "lie" ? drawn.at + drawn.lasts : 3900}`
      const control = runUnder(system, crash, drawn.seed)
      const message = [...control.trace].find((entry) => entry.kind === Kind.send && entry.at > drawn.at * 1000)
      const result = runUnder(
        system,
        `${crash},${faultOf(kind, drawn, message && control.keyOf(message.n))}`,
        drawn.seed,
      )
      // The random subset of a swizzle can be empty.
      if (kind === "swizzle") fc.pre("swizzle" in result.faultsFired)
      expect(measurementsOf(result)).not.toEqual(measurementsOf(control))
      expect(result.faultsFired[kind]).toBe(kind === "bounce" ? 2 : 1)
    }),
  )

  it.for(kinds.filter((kind) => !ofProcessOrClock.includes(kind) && kind !== "reset"))(
    "of the kind %s does not count if it has nothing to act on",
    (kind) =>
      forAnyTiming((drawn) =>
        expectNoEffect(runUnder(idlePair, faultOf(kind, drawn), drawn.seed), faultOf(kind, drawn)),
      ),
  )

  it.for(kinds.filter((kind) => faultShape(kind).unit !== "none" && !faultShape(kind).scheduled))(
    "of the kind %s does not count if its size is 0",
    (kind) =>
      forAnyTiming((drawn) => {
        const fault = faultOf(kind, { ...drawn, size: 0 })
        expectNoEffect(runUnder(busyPair, fault, drawn.seed), fault)
      }),
  )

  it.for(ofProcessOrClock.filter((kind) => kind !== "jump" && kind !== "kill"))(
    "of the kind %s does not count while its node is down",
    (kind) =>
      forAnyTiming((drawn) => {
        const fault = faultOf(kind, drawn)
        expectNoEffect(runUnder(idlePair, `${fault},crash:a@400,crash:b@400`, drawn.seed), fault, { crash: 2 })
      }),
  )

  it.for([
    ["crash:a@1s+1s,crash:a@1500+1s", { crash: 2 }],
    ["crash:a@1s+1s,crash:a@1500+500", { crash: 1 }],
    ["crash:a@1s+1s,pause:a@1500+1s", { crash: 1, pause: 1 }],
    ["crash:a@1s+1s,skew:a=+1s@1500+1s", { crash: 1, skew: 1 }],
    ["crash:a@1s+1s,skew:a=+1s@1500+500", { crash: 1 }],
    ["crash:a@1s+1s,jump:a=+1s@1500", { crash: 1, jump: 1 }],
    ["crash:a@1s+1s,wipe:a@1500+100", { crash: 1, wipe: 1 }],
    ["pause:a@1s+1s,pause:a@1500+1s", { pause: 2 }],
    ["pause:a@1s+1s,pause:a@1500+100", { pause: 1 }],
    ["slow:a=9x@1s+2s,slow:a=2x@1500+1s", { slow: 1 }],
    ["latency:a->b=1s@1s+1s,cut:a->b@1s+1s", { cut: 1 }],
  ] as const)("that another one hides counts only if it outlasts it: %s", ([faults, fired]) =>
    expect(runUnder(busyPair, faults).faultsFired).toEqual(fired),
  )

  it.for([
    ["duplicate:a->b=100%@1s+2s", connected],
    ["reset:a->b@10ms", connected],
    ["slow:a=100x@1s+2s", programs(() => fs.promises.writeFile("/tmp/file", "data"))],
    ["stall:a@1s+2s", programs(() => fs.writeFileSync("/tmp/file", "data", { flush: true }))],
  ] as const)("does not count if a Node program is immune to it: %s", ([fault, system]) =>
    outsidePromises(() => expectNoEffect(runUnder(system, fault), fault)),
  )

  it.for(["stall", "lie"])("of the kind %s counts if it delays a commit of ext4's journal", (kind) =>
    outsidePromises(() => {
      const system = programs(() => performance.now() < 100 && fs.mkdirSync("/tmp/data"))
      expect(runUnder(system, `${kind}:a@1s+3s`, 1, 10_000).faultsFired).toEqual({})
      expect(runUnder(system, `${kind}:a@4s+3s`, 1, 10_000).faultsFired).toEqual({ [kind]: 1 })
    }),
  )
})

it("a rolling restart stops one node at a time, however long a node takes to stop", () =>
  fc.assert(
    fc.property(fc.nat(1500), fc.integer({ min: 3, max: 2900 }), (shutdown, lasts) => {
      const program = Effect.ensuring(Effect.forever(Effect.sleep(500)), Effect.sleep(shutdown))
      const nodes = { n: { count: 3, program } }
      const system = defineSystem({ name: "probe", description: "Its nodes stop slowly.", nodes, invariants: {} })
      const steps = [...runUnder(system, `upgrade:*@1s+${lasts}`).trace]
        .filter(({ kind, at }) => at > 0 && (kind === Kind.stop || kind === Kind.boot))
        .map(({ node }) => node)
      expect(steps.join("")).toMatch(/^00(11(22)?)?$/)
    }),
    { numRuns: runs(30) },
  ))
