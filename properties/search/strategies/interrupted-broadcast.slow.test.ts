/** Over reliable channels, a search crashes a sender between two sends. That must break best-effort broadcast, and no correct system. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import {
  client,
  defineSystem,
  Events,
  eventually,
  facts,
  Invariant,
  record,
  Storage,
  serve,
  withInvariants,
} from "snowglobe"
import { notify } from "snowglobe/protocol"
import { describe, expect, it } from "vitest"
import { inputOfBatch, shake } from "#search"
import { formatReport, reportOf } from "#search/report"
import type { FaultOptions } from "#simulator/kit"
import { type Input, run, type Scenario, scenarioOf } from "#simulator/run"

const Work = RpcGroup.make(Rpc.make("work"))
const Deliver = RpcGroup.make(Rpc.make("deliver", { payload: { id: Schema.String } }))
const Delivered = Schema.TaggedStruct("Delivered", { id: Schema.String })
const Sent = Schema.TaggedStruct("Sent", { id: Schema.String })
const Published = Storage.journal("/published", Schema.String)

const reliableChannels: FaultOptions = { exclude: ["message-loss", "duplicate"] }

interface Variant {
  readonly relays?: boolean
  /** What the sender does right after its broadcast. Both receivers must get each message for which it has done that. */
  readonly next?: "record" | "store" | "respond" | "respond later" | "nothing"
  readonly faults?: FaultOptions
}

/** A sender that may crash broadcasts each call's id to two receivers. */
const broadcast = ({ relays = false, next, faults = reliableChannels }: Variant): Scenario => {
  const ids = {
    record: facts(Sent).map(({ id }) => id),
    store: Events.stored(Published).map(({ value }) => value),
    respond: Events.successes(Work, "work").map(({ id }) => id),
    nothing: Events.sentRequests(Deliver).map(({ request }) => request.id),
    "respond later": Events.successes(Work, "work").map(({ id }) => id),
  }
  const due = next === undefined ? facts(Delivered).map(({ id }) => id) : ids[next]
  const sender = Effect.map(Published, (published) => ({
    work: Effect.fn(function* (_: unknown, { id }: { readonly id: string }) {
      for (const to of ["r1", "r2"]) yield* notify(Deliver, to).deliver({ id })
      if (next === "record") yield* record(Sent, { id })
      if (next === "store") yield* published.append(id)
      if (next === "respond later") yield* Effect.sleep(20)
    }),
  }))
  const receiver = (other: string) =>
    Effect.sync(() => {
      const seen = new Set<string>()
      return {
        deliver: Effect.fn(function* ({ id }: { readonly id: string }) {
          if (seen.has(id)) return
          seen.add(id)
          yield* record(Delivered, { id })
          if (relays) yield* notify(Deliver, other).deliver({ id })
        }),
      }
    })
  return scenarioOf(
    defineSystem({
      name: "broadcast",
      description: "A sender broadcasts to two receivers.",
      nodes: {
        sender: { count: 1, program: serve(Work, sender, { concurrency: 1 }) },
        r: { count: 2, crashes: false, program: ({ index }) => serve(Deliver, receiver(`r${2 - index}`)) },
      },
      calls: Work,
      client: client(Work, "sender"),
      faults,
      invariants: {
        agreement: eventually("Both receivers deliver the message.", due, ({ on }) => {
          const [expected, delivered] = [new Set<string>(), new Set<string>()]
          on(due, (id) => ["r1", "r2"].map((node) => expected.add(`${id} at ${node}`)))
          on(facts(Delivered), ({ id }, { node }) => delivered.add(`${id} at ${node}`))
          return () => [...expected].filter((each) => !delivered.has(each)).map((each) => `${each} is missing`)[0]
        }),
      },
    }),
  )
}

const interruptionsIn = ({ faults }: Input) => faults.filter(({ mode }) => mode === "unsent").length
const firstRuns = Array.from({ length: 100 }, (_, nth) => nth)
const interruptionsAt = (scenario: Scenario) => (nth: number) =>
  interruptionsIn(inputOfBatch(scenario, { seed: 1 }, nth))

describe("best-effort broadcast", () => {
  const scenario = broadcast({})
  const counterexample = (seed: number) => shake(scenario, { seed, numRuns: 300 }).violation?.input as Input
  const reportFor = (input: Input) =>
    reportOf({ scenario, input, result: run(scenario, input), invariant: "agreement" })

  it.each([1, 2, 3])("is found with the seed %i, and needs one crash", (seed) => {
    expect(counterexample(seed).faults).toMatchObject([{ target: "sender", mode: "unsent" }])
  })

  it("has a report that says which message was sent before the crash, and which was not", () => {
    const text = formatReport(reportFor(counterexample(1)))
      .join(" ")
      .replace(/\s+/g, " ")
    expect(text).toContain(
      "sender crashes after it has sent “deliver #1” to r1, and before it sends “deliver #1” to r2",
    )
    expect(text).toMatch(/never sent: deliver #1 ─*╳①/)
    expect(text).not.toContain("never arrives")
  })

  it("blames the crash that has interrupted the sender, and not a later one before the message would have arrived", () => {
    const input = counterexample(1)
    const later = { id: "later", kind: "bounce", target: "sender", at: (input.faults[0]?.at as number) + 50 } as const
    const text = formatReport(reportFor({ ...input, faults: [...input.faults, later] })).join("\n")
    expect(text).toMatch(/never sent: deliver #1 ─*╳①/)
    expect(text).not.toContain("╳②")
  })
})

it.each<[string, Variant]>([
  ["receivers that relay", { relays: true }],
  ["a sender that records a fact after its broadcast", { next: "record" }],
  ["a sender that stores a mark after its broadcast", { next: "store" }],
  ["a sender that responds in the step of its broadcast", { next: "respond" }],
  ["a sender that responds later", { next: "respond later" }],
])("a search with such crashes passes %s", (_, variant) => {
  const scenario = broadcast(variant)
  expect(firstRuns.some(interruptionsAt(scenario))).toBe(true)
  expect(shake(scenario, { seed: 1, numRuns: 200 })).toMatchObject({ verdict: "holds" })
})

it("a search takes back no message that an invariant has seen being sent", () => {
  expect(shake(broadcast({ next: "nothing" }), { seed: 1, numRuns: 200 })).toMatchObject({ verdict: "holds" })
})

it("the invariant available does not prevent such a crash", () => {
  const { system } = broadcast({})
  const checked = withInvariants(system, { available: Invariant.available("Calls succeed.", Work) })
  expect(firstRuns.some(interruptionsAt(scenarioOf(checked)))).toBe(true)
})

it("a run has at most one such crash, and none if messages may be lost or nodes may not crash", () => {
  const most = (faults: FaultOptions) =>
    Math.max(...firstRuns.map(interruptionsAt(broadcast({ relays: true, faults }))))
  expect(most(reliableChannels)).toBe(1)
  expect(most({ include: ["crash"] })).toBe(1)
  expect(most({ include: ["bounce"] })).toBe(1)
  expect(most({})).toBe(0)
  expect(most({ exclude: ["message-loss", "power-loss"] })).toBe(0)
})
