/**
 * The golden scripts of Kafka's replication. They run the real replicas of one partition and the real controller, without the
 * simulator. Each request is a command, disks are instant, and time passes only on `wait`.
 */
import { setImmediate } from "node:timers/promises"
import * as Effect from "effect/Effect"
import { type Design, parseDesign } from "#simulator/kit"
import { CallTimeout } from "#simulator/world"
import { timing } from "../../../../src/systems/patterns/partitioned-log/config.ts"
import type { Controller } from "../../../../src/systems/patterns/partitioned-log/controller.ts"
import type { Host } from "../../../../src/systems/patterns/partitioned-log/host.ts"
import type { LogWrite, PartitionState } from "../../../../src/systems/patterns/partitioned-log/messages.ts"
import { controllerClass, replicaClass } from "../../../../src/systems/patterns/partitioned-log/nodes.ts"
import type { Replica } from "../../../../src/systems/patterns/partitioned-log/replica.ts"
import { type Commands, goldenScripts } from "../../golden.ts"

const brokers = ["b1", "b2", "b3"]

const formatState = ({ leader, epoch, isr, eligible }: PartitionState) =>
  `epoch ${epoch}, leader ${leader ?? "none"}, ISR [${isr.join(" ")}]${eligible.length > 0 ? `, eligible [${eligible.join(" ")}]` : ""}`

/** The entries as `id@epoch`, with a bar at the high watermark. */
const formatLog = ({ log, highWatermark }: Replica) =>
  log
    .map(({ id, epoch }) => `${id}@${epoch}`)
    .toSpliced(highWatermark, 0, "|")
    .join(" ")

class Cluster {
  now = 0
  readonly controller: Controller
  /** The brokers that are up. */
  readonly replicas = new Map<string, Replica>()
  readonly disks = new Map<string, LogWrite[]>()
  readonly #design: Design
  readonly #print: (line: string) => void

  constructor(design: Design, print: (line: string) => void) {
    this.#design = design
    this.#print = print
    let stored: PartitionState | undefined
    const set = (_: number, state: PartitionState) =>
      Effect.sync(() => {
        stored = state
        print(`controller: ${formatState(state)}`)
      })
    const states = { get: () => stored, set }
    this.controller = new (controllerClass(design))({ brokers, partitions: [0], now: () => this.now, states })
  }

  start(id: string): Replica {
    const disk = this.disks.get(id) ?? []
    const host: Host = {
      id,
      now: () => this.now,
      write: (write) =>
        Effect.sync(() => {
          disk.push(write)
          if (write.entries.length === 0) this.#print(`${id} truncates its log at offset ${write.offset}`)
        }),
      broker: (to) => ({
        endOfEpoch: ({ epoch, lastEpoch }) =>
          this.#call(to, (leader) => leader.onEndOfEpoch(epoch, lastEpoch)).pipe(
            Effect.tap(({ epoch, end }) =>
              Effect.sync(() => {
                if (lastEpoch >= 0)
                  this.#print(`${id} has epoch ${lastEpoch}; on ${to}, epoch ${epoch} ends at offset ${end}`)
              }),
            ),
          ),
        fetch: ({ epoch, offset, maxWait }) => this.#call(to, (leader) => leader.onFetch(id, epoch, offset, maxWait)),
      }),
      record: () => {},
    }
    const replica = new (replicaClass(this.#design))(host, 0, disk)
    this.disks.set(id, disk)
    this.replicas.set(id, replica)
    return replica
  }

  #call<A, E>(to: string, handle: (replica: Replica) => Effect.gen.Return<A, E>): Effect.Effect<A, E | CallTimeout> {
    const replica = this.replicas.get(to)
    return replica ? Effect.gen(() => handle(replica)) : Effect.fail(new CallTimeout({ to, millis: timing.attempt }))
  }

  replica(id: string): Replica {
    const replica = this.replicas.get(id)
    if (replica === undefined) throw new Error(`${id} is down.`)
    return replica
  }

  *heartbeat(id: string, isResponseLost = false): Effect.gen.Return<void> {
    const replica = this.replica(id)
    replica.shrinkIsr()
    const states = yield* this.controller.onHeartbeat(id, replica.proposal ? [replica.proposal] : [])
    if (!isResponseLost) for (const state of states) yield* replica.adopt(state)
  }

  *restart(id: string): Effect.gen.Return<void> {
    const hasLostEntries = !this.disks.has(id)
    const replica = this.start(id)
    for (const state of yield* this.controller.onRegister(id, hasLostEntries)) yield* replica.adopt(state)
  }
}

const makeCommands = (print: (line: string) => void): Commands => {
  let cluster: Cluster
  /** Starts steps, and lets them run until they end or wait for a later command. The scripts' host needs no network. */
  const run = async (what: string, steps: () => Effect.gen.Return<unknown, { readonly _tag: string }, unknown>) => {
    const effect = Effect.catch(Effect.gen(steps), ({ _tag }) => Effect.sync(() => print(`${what} fails: ${_tag}`)))
    Effect.runFork(effect as Effect.Effect<unknown>)
    for (let turn = 0; turn < 3; turn++) await setImmediate()
  }
  const heartbeat = async (...ids: string[]) => {
    for (const id of ids) await run(id, () => cluster.heartbeat(id))
  }
  /** Each of these followers sends one request: for the end of an epoch until it has truncated, and then for entries. */
  const fetch = async (...ids: string[]) => {
    for (const id of ids) await run(`the request of ${id}`, () => cluster.replica(id).replicate(0))
  }
  return {
    /** `cluster acks=leader` starts 3 brokers. b1 leads, and the followers are ready to fetch. */
    cluster: async (...words) => {
      cluster = new Cluster(parseDesign(words.join(" ")), print)
      for (const id of brokers) cluster.start(id)
      await heartbeat(...brokers)
      await fetch("b2", "b3")
    },
    produce: (id = "", value = "") =>
      run(`append ${value}`, function* () {
        const { offset } = yield* cluster.replica(id).produce({ id: value })
        print(`${id} acknowledges ${value} at offset ${offset}`)
      }),
    /** Prints what a consumer can see on a broker. */
    consume: (id = "") => {
      const entries = cluster.replica(id).committedFrom(0)
      print(`[${entries.map((entry) => entry.id).join(" ")}]`)
    },
    fetch,
    heartbeat,
    "heartbeat-without-response": (id = "") => run(id, () => cluster.heartbeat(id, true)),
    /** `wait 400 b1 b2` lets 400 ms pass, in which only these brokers exchange heartbeats with the controller. */
    wait: async (millis, ...ids) => {
      for (let passed = 0; passed < Number(millis); passed += timing.heartbeat) {
        cluster.now += timing.heartbeat
        await heartbeat(...ids)
      }
    },
    crash: (...ids) => {
      for (const id of ids) cluster.replicas.delete(id)
    },
    /** Crashes a broker, and replaces its disk. */
    wipe: (id = "") => {
      cluster.replicas.delete(id)
      cluster.disks.delete(id)
    },
    restart: (id = "") => run(id, () => cluster.restart(id)),
    /** Prints each broker's role as it sees it, and its log with a bar at the high watermark. */
    status: () => {
      for (const id of brokers) {
        const replica = cluster.replicas.get(id)
        const role = replica?.isLeader ? "leader  " : "follower"
        print(replica ? `${id} ${role} epoch ${replica.state.epoch} [${formatLog(replica)}]` : `${id} down`)
      }
    },
  }
}

goldenScripts(new URL("scripts/", import.meta.url), makeCommands)
