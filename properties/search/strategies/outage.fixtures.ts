/** Small systems whose flaws need a fault that outlasts a timeout, or that hits late work. Their times are in seconds. */
import { createServer } from "node:http"
import { Clock, Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, eventually, facts, recorder, serve } from "snowglobe"
import { defineNodeSystem, type ProgramContext } from "snowglobe/node"

const Peer = RpcGroup.make(Rpc.make("beat"))
const Evicted = Schema.TaggedStruct("Evicted", { peers: Schema.Array(Schema.String) })

/**
 * Each node exchanges heartbeats with the next one every 200 ms, and evicts it after `expiry` without a response. That expiry has no timer.
 * The flawed design sends no heartbeats to an evicted node. With 25 nodes, the system is busy.
 */
export const heartbeats = (count: number, expiry: number, isFlawed: boolean) => {
  const watch = (next: string) =>
    Effect.gen(function* () {
      const recordFact = yield* recorder
      let [seenAt, isEvicted] = [yield* Clock.currentTimeMillis, false]
      recordFact(Evicted, { peers: [] })
      while (!(isEvicted && isFlawed)) {
        yield* Effect.sleep(200)
        const isUp = yield* Effect.isSuccess(client(Peer, next, { timeout: 200 }).beat())
        const now = yield* Clock.currentTimeMillis
        if (isUp) seenAt = now
        if (isEvicted === now - seenAt > 1000 * expiry) continue
        isEvicted = !isEvicted
        recordFact(Evicted, { peers: isEvicted ? [next] : [] })
      }
    })
  const program = (next: string) => serve(Peer, Effect.as(Effect.forkScoped(watch(next)), { beat: () => Effect.void }))
  return defineSystem({
    name: "heartbeats",
    description: "Nodes in a ring watch each other.",
    nodes: { n: { count, program: ({ index, nodes }) => program(nodes.n[(index + 1) % count] as string) } },
    invariants: {
      rejoins: eventually("After the faults, no node is evicted.", facts(Evicted), ({ on }) => {
        const evicted = new Map<string, readonly string[]>()
        on(facts(Evicted), ({ peers }, { node }) => void evicted.set(node, peers))
        return () => [...evicted.values()].flat()[0]
      }),
    },
  })
}

const Lock = RpcGroup.make(
  Rpc.make("acquire", { success: Schema.Int }),
  Rpc.make("release", { payload: { token: Schema.Int } }),
)
const Disk = RpcGroup.make(Rpc.make("write", { payload: { token: Schema.Int } }))
const Written = Schema.TaggedStruct("Written", { token: Schema.Int })

/** Two workers write under a lock that expires after `lease`. A token of 0 is a refusal. The flawed disk ignores the fencing tokens. */
export const leases = (lease: number, isFlawed: boolean) => {
  const lock = Effect.map(Effect.scope, (scope) => {
    let [last, holder] = [0, 0]
    const release = ({ token }: { token: number }) =>
      Effect.sync(() => {
        if (holder === token) holder = 0
      })
    const acquire = Effect.fn(function* () {
      if (holder !== 0) return 0
      const token = ++last
      holder = token
      yield* Effect.forkIn(Effect.delay(release({ token }), 1000 * lease), scope)
      return token
    })
    return { acquire, release }
  })
  const disk = Effect.map(recorder, (recordFact) => {
    let highest = 0
    const write = ({ token }: { token: number }) =>
      Effect.sync(() => {
        if (isFlawed || token >= highest) recordFact(Written, { token })
        highest = Math.max(highest, token)
      })
    return { write }
  })
  const work = Effect.gen(function* () {
    const token = yield* client(Lock, "lock").acquire()
    if (token === 0) return
    yield* Effect.sleep(50)
    yield* client(Disk, "disk").write({ token })
    yield* client(Lock, "lock").release({ token })
  })
  return defineSystem({
    name: "leases",
    description: "Workers write under a lease.",
    nodes: {
      lock: { count: 1, crashes: false, program: serve(Lock, lock) },
      disk: { count: 1, crashes: false, program: serve(Disk, disk) },
      worker: { count: 2, program: Effect.forever(Effect.andThen(Effect.ignore(work), Effect.sleep(1000))) },
    },
    invariants: {
      fenced: always("No write has an older token than the one that was first written before it.", ({ on, check }) => {
        const seen = new Set<number>([0])
        on(facts(Written), ({ token }) => {
          // A duplicate or a slow retry of a known write is harmless.
          check(seen.has(token) || token > Math.max(...seen))
          seen.add(token)
        })
      }),
    },
  })
}

const Sink = RpcGroup.make(Rpc.make("put"))
const Done = Schema.TaggedStruct("Done", { isDone: Schema.Boolean })

/** A correct sender whose backoff has no cap, so it recovers only about as long after an outage as that has lasted. */
export const backoff = defineSystem({
  name: "backoff",
  description: "A sender retries 20 messages with exponential backoff.",
  nodes: {
    sink: serve(Sink, { put: () => Effect.void }),
    sender: Effect.gen(function* () {
      const recordFact = yield* recorder
      recordFact(Done, { isDone: false })
      for (let sent = 0; sent < 20; sent++) {
        for (let wait = 100; !(yield* Effect.isSuccess(client(Sink, "sink").put())); wait *= 2)
          yield* Effect.sleep(wait)
        yield* Effect.sleep(100)
      }
      recordFact(Done, { isDone: true })
    }),
  },
  invariants: {
    delivered: eventually("The sender finishes.", facts(Done), ({ on }) => {
      let last = false
      on(facts(Done), ({ isDone }) => {
        last = isDone
      })
      return () => (last ? undefined : "it is still retrying")
    }),
  },
})

/**
 * Node programs: a worker polls for one job every `interval`, and reports it as done. The flawed queue forgets the job when it hands it
 * out. The worker retries both requests with its own id, so only a crash during a poll loses the job.
 */
export const polling = (interval: number, isFlawed: boolean) => {
  const queue = ({ record }: Pick<ProgramContext, "record">) => {
    let [owner, isDone] = ["", false]
    record("job", "open")
    createServer(({ url = "" }, response) => {
      const [, action, worker = ""] = url.split("/")
      if (action === "done") {
        isDone = true
        record("job", "done")
      } else if (owner === "" || !isFlawed) owner = worker
      response.end(!isDone && owner === worker ? "job" : "")
    }).listen(80)
  }
  const worker = () => {
    const id = crypto.randomUUID()
    const request = async (action: string) => (await fetch(`http://queue/${action}/${id}`)).text()
    const poll = async () => {
      if ((await request("take")) === "job") await request("done")
    }
    setInterval(() => poll().catch(() => {}), 1000 * interval)
  }
  return defineNodeSystem({
    name: "polling",
    description: "A worker polls a queue.",
    nodes: { queue: { program: queue, crashes: false }, worker },
    invariants: ({ facts }) => ({
      done: eventually("The job gets done.", facts("job"), ({ on }) => {
        let last: unknown
        on(facts("job"), (state) => {
          last = state
        })
        return () => (last === "done" ? undefined : "the job is open")
      }),
    }),
  })
}
