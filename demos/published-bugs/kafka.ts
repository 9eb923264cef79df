/**
 * One Kafka partition on two brokers, without bugs. A controller names the leader and the in-sync replicas (ISR), and the follower
 * fetches from the leader. A record is committed once every replica in the ISR has it. Offsets start at 0.
 */
import { Clock, Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, type Handlers, NotLeader, Storage, serve } from "snowglobe"
import { makeSteps } from "snowglobe/protocol"

const { Int } = Schema
export const brokers = ["b1", "b2"]
/** A broker that is silent or behind for this many milliseconds leaves the ISR. */
const timeout = 500

/** A record of the log. `id` names the client's operation, and `epoch` is that of the leader that appended it. */
export const Entry = Schema.Struct({ epoch: Int, id: Schema.String })
type Entry = typeof Entry.Type
const Isr = Schema.Array(Schema.String)
/** The controller's state. Each election increases `epoch`, and each change increases `version`. */
export const Partition = Schema.Struct({ version: Int, epoch: Int, leader: Schema.String, isr: Isr })
/** The leader's latest epoch up to the requested one, and the offset after its last record. */
export const EpochEnd = Schema.Struct({ epoch: Int, end: Int })
export type EpochEnd = typeof EpochEnd.Type
export const Fetched = Schema.Struct({ entries: Schema.Array(Entry), watermark: Int })

export const produce = Rpc.make("produce", { error: NotLeader })
/** An operator moves the leadership to the other broker, if that broker is in the ISR. */
export const move = Rpc.make("move")
export const ControllerRpcs = RpcGroup.make(
  move,
  Rpc.make("heartbeat", {
    payload: { restarted: Schema.Boolean, version: Int, isr: Schema.NullOr(Isr) },
    success: Partition,
  }),
)
export const BrokerRpcs = RpcGroup.make(
  produce,
  Rpc.make("endOfEpoch", { payload: { epoch: Int, lastEpoch: Int }, success: EpochEnd, error: NotLeader }),
  Rpc.make("fetch", { payload: { epoch: Int, offset: Int }, success: Fetched, error: NotLeader }),
)

export const Committed = Schema.TaggedStruct("Committed", { offset: Int, id: Schema.String })
export const NewEpoch = Schema.TaggedStruct("NewEpoch", { epoch: Int, isLeader: Schema.Boolean })

const PartitionFile = Storage.durable("/partition", Partition, { version: 0, epoch: 0, leader: "b1", isr: brokers })
const LogFile = Storage.journal("/log", Entry)
const WatermarkFile = Storage.durable("/watermark", Int, 0)

export const controller = serve(
  ControllerRpcs,
  Effect.gen(function* () {
    const partition = yield* PartitionFile
    const startedAt = yield* Clock.currentTimeMillis
    const lastSeen = new Map<string, number>()
    const elect = (leader: string, isr = partition.value.isr) =>
      partition.set({ version: partition.value.version + 1, epoch: partition.value.epoch + 1, leader, isr })
    return {
      move: () => elect(partition.value.isr.find((id) => id !== partition.value.leader) ?? partition.value.leader),
      heartbeat: Effect.fnUntraced(function* (request, { from }) {
        const now = yield* Clock.currentTimeMillis
        const { leader, isr, version } = partition.value
        lastSeen.set(from, now)
        if (from !== leader) {
          if (isr.includes(from) && now - (lastSeen.get(leader) ?? startedAt) > timeout) yield* elect(from, [from])
        } else if (request.restarted) yield* elect(leader)
        else if (request.isr !== null && request.version === version)
          yield* partition.set({ ...partition.value, version: version + 1, isr: request.isr })
        return partition.value
      }),
    }
  }),
  { concurrency: 1 },
)

/** Opens a broker's files, and connects it to the other nodes. */
export const openNode = Effect.fnUntraced(function* (id: string) {
  const steps = yield* makeSteps
  const log = yield* steps.log(LogFile)
  const checkpoint = yield* steps.value(WatermarkFile)
  const other = id === "b1" ? "b2" : "b1"
  return { id, other, steps, log, checkpoint, peer: client(BrokerRpcs, other) }
})
type Node = Effect.Success<ReturnType<typeof openNode>>

/** One broker. Each method that changes it runs inside a step. */
export class Broker {
  readonly node: Node
  partition: typeof Partition.Type = { version: -1, epoch: -1, leader: "", isr: [] }
  /** The high watermark: all records before this offset are committed. */
  watermark: number
  /** On the leader: the ISR that it has requested from the controller, and the offset at which its epoch began. */
  proposedIsr: readonly string[] | null = null
  epochStart = 0
  /** On the leader: the length of the follower's log, and when the follower last reached the watermark. */
  followerEnd = 0
  caughtUpAt = 0
  /** On the follower: the epoch in which it last made its log a prefix of the leader's. */
  truncatedIn = -1

  constructor(node: Node) {
    this.node = node
    this.watermark = Math.min(node.checkpoint.value, this.log.length)
  }

  get log(): readonly Entry[] {
    return this.node.log.entries
  }

  get isLeader(): boolean {
    return this.partition.leader === this.node.id
  }

  endOfEpoch(epoch: number): EpochEnd {
    const end = this.log.findLastIndex((entry) => entry.epoch <= epoch) + 1
    return { epoch: this.log[end - 1]?.epoch ?? 0, end }
  }

  /** Replaces the records from `offset` on. The watermark is saved only with a write, so after a restart it may be too low. */
  write(offset: number, entries: readonly Entry[]): void {
    if (offset >= this.log.length && entries.length === 0) return
    const { checkpoint, log } = this.node
    this.watermark = Math.min(this.watermark, offset)
    if (checkpoint.value !== this.watermark) checkpoint.set(this.watermark)
    log.truncate(offset)
    log.append(...entries)
  }

  commitUpTo(end: number): void {
    for (const { id } of this.log.slice(this.watermark, end))
      this.node.steps.record(Committed, { offset: this.watermark++, id })
  }

  onPartition(partition: typeof Partition.Type, now: number): void {
    const { id, other, steps } = this.node
    if (partition.epoch > this.partition.epoch) {
      this.followerEnd = 0
      this.caughtUpAt = now
      this.epochStart = this.log.length
      steps.record(NewEpoch, { epoch: partition.epoch, isLeader: partition.leader === id })
    }
    if (partition.version > this.partition.version) {
      this.partition = partition
      this.proposedIsr = null
    }
    if (!this.isLeader) return
    if (this.partition.isr.includes(other) && now - this.caughtUpAt > timeout) this.proposedIsr ??= [id]
    this.advanceWatermark()
  }

  // The leader

  /** The leader also waits for a follower that the controller may already have added to the ISR. */
  advanceWatermark(): void {
    const { other } = this.node
    const needsFollower = this.partition.isr.includes(other) || this.proposedIsr?.includes(other)
    this.commitUpTo(needsFollower ? this.followerEnd : this.log.length)
  }

  onProduce(id: string): void {
    if (!this.log.some((entry) => entry.id === id)) this.write(this.log.length, [{ epoch: this.partition.epoch, id }])
    this.advanceWatermark()
  }

  onFetch(offset: number, now: number): void {
    this.followerEnd = Math.max(this.followerEnd, offset)
    if (offset >= Math.max(this.watermark, this.epochStart)) {
      this.caughtUpAt = now
      if (!this.partition.isr.includes(this.node.other)) this.proposedIsr ??= brokers
    }
    this.advanceWatermark()
  }

  // The follower

  /** Requests the point up to which the two logs can agree. */
  findDivergence(lastEpoch: number): ReturnType<Node["peer"]["endOfEpoch"]> {
    return this.node.peer.endOfEpoch({ epoch: this.partition.epoch, lastEpoch })
  }

  /** If the leader has no record of `lastEpoch`, the logs may differ earlier too, so the follower repeats its request. */
  truncate(lastEpoch: number, leader: EpochEnd): void {
    this.write(Math.min(leader.end, this.endOfEpoch(leader.epoch).end), [])
    if (leader.epoch === lastEpoch) this.truncatedIn = this.partition.epoch
  }

  onFetched({ entries, watermark }: typeof Fetched.Type): void {
    this.write(this.log.length, entries)
    this.commitUpTo(watermark)
  }
}

/** One round of a follower. It first truncates its log in each epoch, and then fetches. */
const follow = Effect.fnUntraced(function* (broker: Broker) {
  const { other, peer, steps } = broker.node
  const { epoch, leader } = broker.partition
  if (leader !== other) return yield* Effect.sleep(50)
  const ifSameEpoch = (change: () => void) => steps.run(() => void (broker.partition.epoch === epoch && change()))
  if (broker.truncatedIn === epoch) {
    const fetched = yield* peer.fetch({ epoch, offset: broker.log.length })
    return yield* ifSameEpoch(() => broker.onFetched(fetched))
  }
  const lastEpoch = broker.log.at(-1)?.epoch ?? 0
  const end = yield* broker.findDivergence(lastEpoch)
  yield* ifSameEpoch(() => broker.truncate(lastEpoch, end))
})

/** Starts a broker's background loops, and returns its handlers. */
export const start = Effect.fnUntraced(function* (broker: Broker) {
  const { steps } = broker.node
  const { heartbeat } = client(ControllerRpcs, "controller")
  const sendHeartbeat = Effect.gen(function* () {
    const { epoch, version } = broker.partition
    const partition = yield* heartbeat({ restarted: epoch < 0, version, isr: broker.proposedIsr })
    const now = yield* Clock.currentTimeMillis
    yield* steps.run(() => broker.onPartition(partition, now))
  })
  yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.ignore(sendHeartbeat), Effect.sleep(100))))
  yield* Effect.forkScoped(Effect.forever(Effect.catch(follow(broker), () => Effect.sleep(50))))

  /** Runs a step if this broker is the leader of `epoch`, and otherwise fails. */
  const asLeader = <A>(epoch: number, change: () => A) =>
    Effect.flatMap(
      steps.run(() => broker.isLeader && broker.partition.epoch === epoch && { result: change() }),
      (step) => (step ? Effect.succeed(step.result) : Effect.fail(new NotLeader({ leader: null }))),
    )
  const handlers: Handlers<RpcGroup.Rpcs<typeof BrokerRpcs>> = {
    produce: Effect.fnUntraced(function* (_, { id }) {
      const { epoch } = broker.partition
      yield* asLeader(epoch, () => broker.onProduce(id))
      const offset = broker.log.findIndex((entry) => entry.id === id)
      yield* steps.until(() => offset < broker.watermark || broker.partition.epoch !== epoch)
      yield* asLeader(epoch, () => {})
    }),
    endOfEpoch: ({ epoch, lastEpoch }) => asLeader(epoch, () => broker.endOfEpoch(lastEpoch)),
    fetch: Effect.fnUntraced(function* ({ epoch, offset }) {
      const now = yield* Clock.currentTimeMillis
      yield* asLeader(epoch, () => broker.onFetch(offset, now))
      // A long poll: the leader waits up to 100 ms for a new record or a new watermark.
      const { watermark } = broker
      const hasNews = () => broker.log.length > offset || broker.watermark > watermark
      if (!hasNews()) yield* Effect.timeoutOption(steps.until(hasNews), 100)
      return yield* asLeader(epoch, () => ({ entries: broker.log.slice(offset), watermark: broker.watermark }))
    }),
  }
  return handlers
})
