/**
 * ZooKeeper's atomic broadcast (Junqueira, Reed and Serafini, 2011), with its discovery and synchronization phases. A transaction is only its
 * zxid: 10,000 × epoch + counter. Its flaw needs a crash between two files, while the leader is unavailable.
 */
import { Effect, Random, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, Events, facts, Invariant, NotLeader, Storage, serve } from "snowglobe"
import { makeSteps } from "snowglobe/protocol"

const [epoch, zxid, session, Zxids] = [Schema.Int, Schema.Int, Schema.Int, Schema.Array(Schema.Int)]
const Writes = RpcGroup.make(Rpc.make("write", { success: zxid, error: NotLeader }))
const Peer = RpcGroup.make(
  Rpc.make("elect", { payload: { epoch } }),
  Rpc.make("follow", { payload: { epoch, session, isVote: Schema.Boolean, current: epoch, last: zxid } }),
  Rpc.make("newLeader", { payload: { epoch, session, keep: zxid, diff: Zxids } }),
  Rpc.make("propose", { payload: { epoch, after: zxid, entries: Zxids, commit: zxid } }),
  Rpc.make("ack", { payload: { epoch, last: zxid } }),
)
const [Accepted, Current] = [Storage.durable("/acceptedEpoch", epoch, 0), Storage.durable("/currentEpoch", epoch, 0)]
const Log = Storage.journal("/log", zxid)
const Elected = Schema.TaggedStruct("Elected", { epoch })
const Established = Schema.TaggedStruct("Established", { epoch, length: Schema.Int })
const Delivered = Schema.TaggedStruct("Delivered", { epoch, position: Schema.Int, zxid })

const server = (peers: readonly string[], bug: string) =>
  serve(
    Peer.merge(Writes),
    Effect.gen(function* () {
      const steps = yield* makeSteps
      const [accepted, current, log] = [
        yield* steps.value(Accepted),
        yield* steps.value(Current),
        yield* steps.log(Log),
      ]
      const send = steps.sender(Peer)
      const nonce = () => Math.floor(Math.random() * 1e6)
      let role: "looking" | "candidate" | "following" | "elected" | "leading" = "looking"
      let [session, hasLeaderContact, delivered, commit] = [nonce(), false, 0, 0]
      let leader: string | undefined
      const acked = new Map<string, number>()
      const last = () => log.entries.at(-1) ?? 0
      const enter = (epoch: number) => {
        if (epoch > accepted.value) accepted.set(epoch)
        role = "looking"
        session = nonce()
        leader = undefined
        acked.clear()
      }
      const follow = (to: string, isVote: boolean) =>
        send(to).follow({ epoch: accepted.value, session, isVote, current: current.value, last: last() })
      const propose = (to: string, after = acked.get(to) ?? last()) =>
        send(to).propose({ epoch: accepted.value, after, entries: log.entries.filter((zxid) => zxid > after), commit })
      const deliver = (upTo: number) => {
        commit = Math.max(commit, upTo)
        for (const zxid of log.entries.slice(delivered).filter((each) => each <= upTo))
          steps.record(Delivered, { epoch: accepted.value, zxid, position: ++delivered })
      }
      yield* steps.every(Random.nextIntBetween(200, 400), () => {
        if (!hasLeaderContact && role !== "leading" && role !== "elected") {
          enter(accepted.value + 1)
          role = "candidate"
          for (const peer of peers) send(peer).elect({ epoch: accepted.value })
        }
        hasLeaderContact = false
      })
      yield* steps.every(100, () => {
        if (role === "leading" || role === "elected") for (const peer of peers) propose(peer)
      })
      return {
        elect: ({ epoch }, { from }) =>
          steps.run(() => {
            if (epoch <= accepted.value) return
            enter(epoch)
            follow(from, true)
          }),
        follow: (peer, { from }) =>
          steps.run(() => {
            if (peer.epoch !== accepted.value) return
            const isAhead = peer.current > current.value || (peer.current === current.value && peer.last > last())
            if (role === "candidate" && peer.isVote && !isAhead) {
              role = "elected"
              current.set(accepted.value)
              steps.record(Elected, { epoch: accepted.value })
            }
            if (role !== "elected" && role !== "leading") return
            const diff = log.entries.filter((zxid) => zxid > peer.last)
            const keep = log.entries.findLast((zxid) => zxid <= peer.last) ?? 0
            send(from).newLeader({ epoch: accepted.value, session: peer.session, keep, diff })
          }),
        newLeader: (sync, { from }) =>
          steps.run(() => {
            if (role !== "looking" || sync.session !== session) return
            role = "following"
            leader = from
            hasLeaderContact = true
            if (bug === "epoch-first") current.set(sync.epoch)
            if (last() > sync.keep) log.truncate(log.entries.filter((zxid) => zxid <= sync.keep).length)
            if (sync.diff.length > 0) log.append(...sync.diff)
            current.set(sync.epoch)
            send(from).ack({ epoch: sync.epoch, last: sync.diff.at(-1) ?? sync.keep })
          }),
        propose: ({ epoch, after, entries, commit }, { from }) =>
          steps.run(() => {
            if (epoch < accepted.value) return
            if (epoch > accepted.value || role === "candidate") enter(epoch)
            hasLeaderContact = true
            if (role !== "following") return follow(from, false)
            const fresh = entries.filter((zxid) => zxid > last())
            if (after <= last() && fresh.length > 0) log.append(...fresh)
            deliver(commit)
            send(from).ack({ epoch, last: last() })
          }),
        ack: ({ epoch, last }, { from }) =>
          steps.run(() => {
            if (epoch !== accepted.value || (role !== "elected" && role !== "leading")) return
            if (role === "elected") steps.record(Established, { epoch, length: log.entries.length })
            role = "leading"
            acked.set(from, Math.max(last, acked.get(from) ?? 0))
            deliver(last)
          }),
        write: Effect.fn(function* () {
          const zxid = yield* steps.run(() => {
            if (role !== "leading") return undefined
            log.append(Math.max(last(), accepted.value * 10_000) + 1)
            for (const peer of peers) propose(peer)
            return last()
          })
          if (zxid === undefined) return yield* Effect.fail(new NotLeader({ leader: leader ?? null }))
          yield* steps.until(() => log.entries.slice(0, delivered).includes(zxid))
          return zxid
        }),
      }
    }),
  )

export const zab = defineSystem({
  name: "zab",
  description: "Three servers deliver transactions in one order.",
  designs: {
    bug: {
      description: "Which mistake does the synchronization make?",
      values: {
        none: "A follower truncates, logs the history, stores the epoch, and then acknowledges.",
        "epoch-first": {
          description: "A follower stores the epoch before the history (ZOOKEEPER-4643).",
          breaks: ["keeps-commits"],
        },
      },
    },
  },
  nodes: {
    z: {
      count: 3,
      program: ({ id, nodes, design }) =>
        server(
          nodes.z.filter((node) => node !== id),
          design.bug,
        ),
    },
  },
  quorum: "z",
  leads: facts(Elected).map(({ epoch }) => `epoch ${epoch}`),
  calls: Writes,
  client: ({ nodes }) => client(Writes, nodes.z),
  invariants: {
    "one-order": Invariant.agreement(
      "All servers deliver the same transaction at each position.",
      facts(Delivered).map(({ position, zxid }) => ({ key: position, value: zxid })),
    ),
    "keeps-commits": always(
      "A new leader has every transaction that an earlier epoch has delivered.",
      ({ on, check }) => {
        const reached = new Map<number, number>()
        on(facts(Delivered), ({ epoch, position }) => reached.set(epoch, Math.max(position, reached.get(epoch) ?? 0)))
        on(facts(Established), ({ epoch, length }, { node }) => {
          const needed = Math.max(
            0,
            ...[...reached].filter(([earlier]) => earlier < epoch).map(([, position]) => position),
          )
          check(
            length >= needed,
            () => `${node} leads epoch ${epoch} with ${length} transactions, but ${needed} were delivered`,
          )
        })
      },
    ),
    progress: Invariant.progresses("Writes succeed again.", Events.successes(Writes)),
  },
})
