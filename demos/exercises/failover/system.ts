/** The system that checks a failover monitor: a DNS server probes the primary region, and clients fetch a page from the region that it names. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import {
  always,
  client,
  defineScenario,
  defineSystem,
  Events,
  eventually,
  facts,
  type Invariant,
  record,
  Storage,
  serve,
  View,
} from "snowglobe"
import { defineExercise } from "snowglobe/exercises"
import type { Monitor } from "./exercise.ts"

const Region = Schema.Literals(["primary", "standby"])
type Region = typeof Region.Type
type StartMonitor = (initial: Region) => Monitor

const Site = RpcGroup.make(Rpc.make("fetch"))
const Server = Site.add(Rpc.make("probe"))
const Dns = RpcGroup.make(Rpc.make("resolve", { success: Region }))

const Target = Storage.durable("/target", Region, "primary")
const Probed = Schema.TaggedStruct("Probed", { isHealthy: Schema.Boolean, from: Region, to: Region })

const server = serve(Server, { fetch: () => Effect.void, probe: () => Effect.void })

const dns = (startMonitor: StartMonitor) =>
  serve(
    Dns,
    Effect.gen(function* () {
      const target = yield* Target
      const primary = client(Server, "primary", { timeout: "50 millis" })
      const monitor = startMonitor(target.value)
      const probe = Effect.gen(function* () {
        const isHealthy = yield* Effect.isSuccess(primary.probe())
        const to = monitor(isHealthy)
        if (!Region.literals.includes(to)) throw new Error(`the monitor returned ${to}, not "primary" or "standby"`)
        yield* record(Probed, { isHealthy, from: target.value, to })
        if (to !== target.value) yield* target.set(to)
        yield* Effect.sleep(isHealthy ? "100 millis" : "50 millis")
      })
      yield* Effect.forkScoped(Effect.forever(probe))
      return { resolve: () => Effect.sync(() => target.value) }
    }),
  )

/** Consecutive probes with the same result, of which the last ended at `at`. */
interface Streak {
  readonly isHealthy: boolean
  readonly count: number
  readonly at: Events.EventOrigin
}

/** Calls `handle` for each decision of the monitor, with the streaks since the DNS server started. */
const onDecision = (
  { on }: Invariant.Watch,
  handle: (decision: typeof Probed.Type, streaks: readonly Streak[]) => void,
) => {
  let streaks: Streak[] = []
  on(Events.starts, (_, { node }) => {
    if (node === "dns") streaks = []
  })
  on(facts(Probed), (decision, at) => {
    const continued = streaks.at(-1)?.isHealthy === decision.isHealthy ? streaks.pop() : undefined
    streaks.push({ isHealthy: decision.isHealthy, count: (continued?.count ?? 0) + 1, at })
    handle(decision, streaks)
  })
}

/** How many probes in a row speak for `region`: failures for the standby, and successes for the primary. */
const evidenceFor = (region: Region, streaks: readonly Streak[]) => {
  const last = streaks.at(-1)
  return last?.isHealthy === (region === "primary") ? last.count : 0
}

const explain = (decision: string, streaks: readonly Streak[]): Invariant.Explanation => {
  const show = ({ count, isHealthy }: Streak) => `${count} ${isHealthy ? "ok" : "failed"}`
  return {
    because: `the monitor ${decision}. Its probes since it started were ${streaks.map(show).join(", then ")}`,
    steps: streaks
      .slice(-3)
      .map(({ at, count, isHealthy }) => [
        at,
        `the primary ${isHealthy ? "passes" : "fails"} ${count === 1 ? "1 probe" : `${count} probes in a row`}`,
      ]),
    reason: decision,
  }
}

const switchesOnlyAfter = (description: string, region: Region, count: number) =>
  always(description, (watch) =>
    onDecision(watch, ({ from, to }, streaks) => {
      if (from === to || to !== region) return
      watch.check(evidenceFor(region, streaks) >= count, () => explain(`moved the traffic to the ${to}`, streaks))
    }),
  )

const switchesBy = (description: string, region: Region, count: number) =>
  always(description, (watch) =>
    onDecision(watch, ({ to }, streaks) => {
      if (evidenceFor(region, streaks) < count) return
      watch.check(to === region, () => explain(`left the traffic on the ${to}`, streaks))
    }),
  )

const recovers = eventually("After the faults stop, the traffic is on the primary.", facts(Probed), ({ on }) => {
  let region: Region = "primary"
  on(facts(Probed), ({ to }) => {
    region = to
  })
  return () => (region === "primary" ? undefined : "the traffic is still on the standby")
})

/** Returns the scenario `failover/storm`, in which the DNS server uses `startMonitor`. */
export const check = defineExercise((startMonitor: StartMonitor) => {
  const system = defineSystem({
    name: "failover",
    description: "A DNS server probes the primary region, and fails over to the standby.",
    nodes: { dns: dns(startMonitor), primary: server, standby: server },
    clients: 1,
    calls: Site,
    client: { fetch: () => Effect.flatMap(client(Dns, "dns").resolve(), (region) => client(Site, region).fetch()) },
    invariants: {
      "no-early-failover": switchesOnlyAfter(
        "Traffic moves to the standby only if the last 3 probes all failed.",
        "standby",
        3,
      ),
      "fails-over": switchesBy("Traffic is on the standby whenever the last 5 probes all failed.", "standby", 5),
      "no-early-failback": switchesOnlyAfter(
        "Traffic returns to the primary only if the last 8 probes all succeeded.",
        "primary",
        8,
      ),
      "fails-back": switchesBy("Traffic is on the primary whenever the last 12 probes all succeeded.", "primary", 12),
      recovers,
    },
    labels: View.labelFor(
      Probed,
      ({ isHealthy, from, to }) => `probe ${isHealthy ? "ok" : "failed"}${from === to ? "" : `: switches to ${to}`}`,
    ),
  })
  return defineScenario({ system, storm: { millis: 3000, operations: 4 } })
})
