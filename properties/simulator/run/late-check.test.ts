/** `recoversWithin` is the time within which a client must have seen the recovery. A violation says whether the client has looked at all. */
import { Effect, Schedule, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, Events, facts, Invariant, Refused, record, Storage, serve } from "snowglobe"
import { describe, expect, it } from "vitest"
import { runScript, type Script } from "../kit/helpers.ts"

const List = RpcGroup.make(
  Rpc.make("add", { payload: { value: Schema.Int }, error: Refused }),
  Rpc.make("list", { success: Schema.Array(Schema.Int) }),
)
const patient = client(List, "server", { timeout: "10 seconds" })
const Tick = Schema.TaggedStruct("Tick", {})
const now = Effect.clockWith((clock) => clock.currentTimeMillis)

/** What is wrong after a restart. */
interface Flaws {
  /** The list seems empty until the next write. */
  readonly isStale?: boolean
  /** For how many milliseconds the server refuses writes, and records no tick. */
  readonly stalls?: number
  readonly hangs?: boolean
}

const serverWith = ({ isStale = false, stalls = 0, hangs = false }: Flaws) =>
  Effect.gen(function* () {
    const disk = yield* Storage.durable("/all", Schema.Array(Schema.Int), [])
    const isRestart = disk.value.length > 0
    const worksAt = (yield* now) + (isRestart ? stalls : 0)
    const works = Effect.map(now, (time) => time >= worksAt)
    let view = isStale ? [] : disk.value
    yield* Effect.forkScoped(Effect.repeat(Effect.when(record(Tick, {}), works), Schedule.spaced(500)))
    return {
      add: Effect.fnUntraced(function* ({ value }: { readonly value: number }) {
        if (!(yield* works)) return yield* new Refused({ reason: "read-only" })
        yield* disk.update((all) => [...all, value])
        view = disk.value
      }),
      list: () => (hangs && isRestart ? Effect.never : Effect.sync(() => view)),
    }
  })

const add = [200, { _tag: "add", value: 7 }] as const
const restart = { faults: "bounce:server@500" }
/** The crash loses the request of c2, which waits for its timeout of 10 s. */
const lostCall: Script = { faults: "crash:server@900+90", calls: [add, [950, { _tag: "list" }, "c2"]] }

/** The sentence of the violation of `rule`, or its verdict. The faults stop at 1 s. */
const resultOf = (invariants: Record<string, Invariant.InvariantSpec>, script: Script = {}, flaws: Flaws = {}) => {
  const system = defineSystem({
    name: "list",
    description: "A server keeps a list on its disk.",
    nodes: { server: serve(List, serverWith(flaws)) },
    calls: List,
    client: patient,
    invariants,
  })
  const result = runScript(system, { calls: [add, [300, { _tag: "list" }]], settles: 200_000, ...script })
  const rule = result.invariants.find(({ name }) => name === "rule")
  return rule?.violation?.because.replace("at the recovery deadline, ", "") ?? rule?.verdict
}

const added = Events.successes(List, "add").map(({ call }) => call.value)
const kept = (recoversWithin: number, stored: Parameters<typeof Invariant.noLostWrites>[2] = patient.list()) =>
  Invariant.noLostWrites("Every write is stored.", added, stored, { recoversWithin })
const goesOn = (recoversWithin: number, events: Events.Events<unknown> = added) =>
  Invariant.progresses("Work continues.", events, { recoversWithin })
const late = "the final check has not finished one attempt: it has waited"

describe("a deadline that passes before the first attempt of its check", () => {
  it("names an earlier check, and advises an order that holds", () => {
    expect(resultOf({ other: goesOn(9000), rule: kept(4000) })).toBe(
      `${late} 4,000 ms for the final check of other; raise recoversWithin, or list rule before other`,
    )
    expect(resultOf({ rule: kept(4000), other: goesOn(9000) })).toBe("holds")
  })

  it("names a call in progress, and advises a deadline that holds", () => {
    expect(resultOf({ rule: kept(5000) }, lostCall)).toBe(
      `${late} 5,000 ms for the list call of c2; raise recoversWithin`,
    )
    expect(resultOf({ rule: kept(11_000) }, lostCall)).toBe("holds")
  })

  it("accounts for all of its time", () =>
    expect(resultOf({ rule: goesOn(12_000) }, lostCall)).toBe(
      `${late} 10,000 ms for the list call of c2 and 2,000 ms for its own delay (the option after); raise recoversWithin`,
    ))

  it("names the check's own calls if they hang", () =>
    expect(resultOf({ rule: kept(3000) }, restart, { hangs: true })).toBe(
      `${late} 3,000 ms for its own calls; raise recoversWithin`,
    ))
})

describe("a deadline", () => {
  it.each([
    ["time out", Effect.never],
    ["are refused", Effect.delay(Effect.fail(new Refused({ reason: "locked" })), 1900)],
  ])("reports no progress if the probes %s, although some kinds of calls are still untried", (_, stuck) => {
    const tags = ["order", "pay", "list"]
    const Shop = RpcGroup.make(...tags.map((tag) => Rpc.make(tag, { error: Refused })))
    const handlers = Effect.gen(function* () {
      const lock = yield* Storage.durable("/lock", Schema.Boolean, false)
      const response = lock.value ? stuck : Effect.void
      yield* lock.set(true)
      return Object.fromEntries(tags.map((tag) => [tag, () => response]))
    })
    const system = defineSystem({
      name: "stuck",
      description: "After a restart, a server waits for its own lock.",
      nodes: { server: serve(Shop, handlers) },
      calls: Shop,
      client: client(Shop, "server", { timeout: "2 seconds" }),
      invariants: { rule: goesOn(10_000, Events.successes(Shop)) },
    })
    const [rule] = runScript(system, { ...restart, calls: [[200, { _tag: "pay" }]], settles: 20_000 }).invariants
    expect(rule?.violation?.because).toContain("c1 has made no progress since")
  })

  it("reports the writes that an attempt has missed, although a later probe would repair the list", () =>
    expect(resultOf({ rule: kept(20_000), other: goesOn(10_000) }, restart, { isStale: true })).toBe(
      "an acknowledged write is missing (7): c1 finds nothing",
    ))

  it("gains no time from an earlier check", () => {
    const invariants = { other: goesOn(15_000, Events.successes(List, "list")), rule: goesOn(15_000) }
    expect(resultOf(invariants, restart)).toBe("holds")
    expect(resultOf(invariants, restart, { stalls: 18_000 })).toMatch(/^c1 has made no progress since/)
  })

  it("gains no time from an unrelated call", () => {
    expect(resultOf({ rule: goesOn(8000, facts(Tick)) }, lostCall)).toBe("holds")
    expect(resultOf({ rule: goesOn(8000, facts(Tick)) }, lostCall, { stalls: 9000 })).toContain(late)
  })

  it.each(["a", "b", "c", "d", "e", "f"])("is not spent on pauses between the kinds of calls before %s", (_tag) => {
    const tags = ["a", "b", "c", "d", "e", "f"]
    const Six = RpcGroup.make(...tags.map((tag) => Rpc.make(tag)))
    const system = defineSystem({
      name: "six",
      description: "A server responds to 6 kinds of calls.",
      nodes: { server: serve(Six, Object.fromEntries(tags.map((tag) => [tag, () => Effect.void]))) },
      calls: Six,
      client: client(Six, "server"),
      invariants: { rule: goesOn(5500, Events.successes(Six, _tag)) },
    })
    expect(runScript(system, { calls: [[100, { _tag }]], settles: 9000 }).verdict).toBe("holds")
  })
})

it("noLostWrites has its own read, although another one has the same description", () => {
  const [full, empty] = [kept(3000, Effect.succeed([7])), kept(3000, Effect.succeed([]))]
  expect(resultOf({ other: full, rule: empty })).toBe("an acknowledged write is missing (7): c1 finds nothing")
  expect(resultOf({ other: full, rule: kept(3000) })).toBe("holds")
})
