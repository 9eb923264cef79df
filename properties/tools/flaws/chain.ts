/**
 * Chain replication of a register (van Renesse and Schneider, 2004). As in the paper, the master never crashes, and takes 10 s to detect a
 * failure. Its flaw needs several such failures in a row.
 */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import {
  client,
  defineSystem,
  Events,
  facts,
  Invariant,
  Model,
  monotonicClock,
  Refused,
  record,
  Storage,
  serve,
  Unknown,
} from "snowglobe"
import { makeSteps } from "snowglobe/protocol"

/** The time between two heartbeats, in milliseconds. */
const beat = 1000

const epoch = Schema.Int
const Config = Schema.Struct({ epoch, chain: Schema.Array(Schema.String) })
const Data = Schema.Struct({
  version: Schema.Int,
  value: Schema.NullOr(Schema.Int),
  seen: Schema.Record(Schema.String, Schema.Int),
})
const Register = RpcGroup.make(
  Rpc.make("read", { success: Schema.NullOr(Schema.Int) }),
  Rpc.make("write", { payload: { value: Schema.Int } }),
)
const Master = RpcGroup.make(
  Rpc.make("config", { success: Config }),
  Rpc.make("heartbeat", { payload: { synced: epoch }, success: Config }),
)
const Server = RpcGroup.make(
  Rpc.make("query", { success: Schema.NullOr(Schema.Int), error: Refused }),
  Rpc.make("update", { payload: { value: Schema.Int, serial: Schema.Int }, error: Unknown }),
)
const Link = RpcGroup.make(
  Rpc.make("forward", { payload: { epoch, data: Data } }),
  Rpc.make("ack", { payload: { epoch, version: Schema.Int } }),
)
const Disk = Storage.durable("/data", Schema.Struct({ synced: epoch, data: Data }), {
  synced: 0,
  data: { version: 0, value: null, seen: {} },
})
const Chain = Schema.TaggedStruct("Chain", Config.fields)

const master = (servers: readonly string[], bug: string) =>
  Effect.gen(function* () {
    const now = yield* monotonicClock
    const seenAt = new Map(servers.map((server) => [server, now()]))
    let config = { epoch: 1, chain: servers }
    let joining: { server: string; since: number } | undefined
    const publish = (chain: readonly string[]) => {
      config = { epoch: config.epoch + 1, chain }
      return record(Chain, config)
    }
    yield* Effect.gen(function* () {
      yield* Effect.sleep(beat)
      const dead = config.chain.find((server) => now() - (seenAt.get(server) as number) > 10 * beat)
      const rest = config.chain.filter((server) => server !== dead)
      if (dead === undefined || !rest.some((server) => bug === "promotes-joiner" || server !== joining?.server)) return
      if (dead === joining?.server) joining = undefined
      yield* publish(rest)
    }).pipe(Effect.forever, Effect.forkDetach)
    return yield* serve(Master, {
      config: () => Effect.sync(() => config),
      heartbeat: Effect.fn(function* ({ synced }, { from }) {
        seenAt.set(from, now())
        if (joining && from === joining.server && synced >= joining.since) joining = undefined
        if (joining === undefined && !config.chain.includes(from)) {
          joining = { server: from, since: config.epoch + 1 }
          yield* publish([...config.chain, from])
        }
        return config
      }),
    })
  })

const server = (self: string) =>
  serve(
    Server.merge(Link),
    Effect.gen(function* () {
      const [steps, now] = [yield* makeSteps, yield* monotonicClock]
      const disk = yield* steps.value(Disk)
      const send = steps.sender(Link)
      let config: typeof Config.Type = { epoch: 0, chain: [] }
      let [leaseEnd, acked] = [0, 0]
      const pass = () => {
        const { epoch, chain } = config
        if (disk.value.synced !== epoch || !chain.includes(self)) return
        const next = chain[chain.indexOf(self) + 1]
        if (next === undefined) send(chain[0] as string).ack({ epoch, version: disk.value.data.version })
        else send(next).forward({ epoch, data: disk.value.data })
      }
      yield* Effect.gen(function* () {
        const [sent, synced] = yield* steps.run(() => [now(), disk.value.synced] as const)
        const latest = yield* client(Master, "master").heartbeat({ synced })
        yield* steps.run(() => {
          if (latest.epoch > config.epoch) acked = 0
          config = latest
          leaseEnd = sent + 5 * beat
          if (config.chain[0] !== self) return
          if (disk.value.synced < config.epoch) disk.set({ ...disk.value, synced: config.epoch })
          pass()
        })
      }).pipe(Effect.ignore, Effect.andThen(Effect.sleep(beat)), Effect.forever, Effect.forkScoped)
      return {
        query: Effect.fn(function* () {
          const data = yield* steps.run(() => {
            const isSynced = disk.value.synced === config.epoch
            return config.chain.at(-1) === self && isSynced && now() < leaseEnd ? disk.value.data : undefined
          })
          return data === undefined ? yield* new Refused({ reason: "not the tail" }) : data.value
        }),
        update: Effect.fn(function* ({ value, serial }, { from }) {
          const began = yield* steps.run(() => {
            const { version, seen } = disk.value.data
            if (config.chain[0] !== self) return undefined
            if (serial > (seen[from] ?? 0))
              disk.set({
                synced: config.epoch,
                data: { version: version + 1, value, seen: { ...seen, [from]: serial } },
              })
            pass()
            return { epoch: config.epoch, version: disk.value.data.version }
          })
          if (began !== undefined) yield* steps.until(() => config.epoch !== began.epoch || acked >= began.version)
          if (config.epoch !== began?.epoch) return yield* new Unknown({ reason: "not the head" })
        }),
        forward: ({ epoch, data }) =>
          steps.run(() => {
            if (epoch !== config.epoch) return
            if (disk.value.synced < epoch || data.version > disk.value.data.version) disk.set({ synced: epoch, data })
            pass()
          }),
        ack: ({ epoch, version }) =>
          steps.run(() => {
            if (epoch === config.epoch) acked = Math.max(acked, version)
          }),
      }
    }),
  )

export const chain = defineSystem({
  name: "chain",
  description: "A chain of three servers replicates a register, and a master repairs the chain.",
  designs: {
    bug: {
      description: "Which mistake does the service make?",
      values: {
        none: "The tail has a lease, and a new tail catches up first.",
        "promotes-joiner": {
          description: "The master leaves only a server that has not caught up.",
          breaks: ["linearizable"],
        },
      },
    },
  },
  nodes: {
    master: { count: 1, crashes: false, program: ({ nodes, design }) => master(nodes.s, design.bug) },
    s: { count: 3, program: ({ id }) => server(id) },
  },
  calls: Register,
  // A client keeps the chain until a call fails.
  client: (_) => {
    let chain: readonly string[] | undefined
    let serial = 0
    const at = Effect.fn(function* (index: number) {
      chain ??= (yield* client(Master, "master").config()).chain
      return client(Server, chain.at(index))
    })
    const forget = Effect.sync(() => {
      chain = undefined
    })
    return {
      read: () => Effect.flatMap(at(-1), (tail) => tail.query()).pipe(Effect.tapError(() => forget)),
      write: ({ value }) =>
        Effect.flatMap(at(0), (head) => head.update({ value, serial: ++serial })).pipe(Effect.tapError(() => forget)),
    }
  },
  turningPoints: facts(Chain),
  invariants: {
    linearizable: Invariant.linearizable(Model.register(), Register),
    progresses: Invariant.progresses("Writes succeed again.", Events.successes(Register, "write")),
  },
})
