/**
 * Raft with a register on top, without bugs. Section numbers refer to Ongaro and Ousterhout, "In Search of an Understandable
 * Consensus Algorithm" (extended version, 2014). Log indexes start at 1.
 */
import { Effect, Random, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, type Handlers, majority, NotLeader, Storage } from "snowglobe"
import { makeSteps } from "snowglobe/protocol"

const { Int } = Schema

/** An entry writes a `value`, changes the `members` (raft-members.ts), or is a no-op. `id` names the client's operation. */
export const Entry = Schema.Struct({
  term: Int,
  id: Schema.String,
  value: Schema.optionalKey(Int),
  members: Schema.optionalKey(Schema.Array(Schema.String)),
})
export type Entry = typeof Entry.Type
export const Ballot = Schema.Struct({ term: Int, votedFor: Schema.NullOr(Schema.String) })

export const write = Rpc.make("write", { payload: { value: Int }, error: NotLeader })
const read = Rpc.make("read", { success: Schema.NullOr(Int), error: NotLeader })
export const Register = RpcGroup.make(read, write)

// Servers exchange one-way messages, so a response can arrive late or twice.
const RequestVote = Schema.Struct({ term: Int, lastIndex: Int, lastTerm: Int })
const Vote = Schema.Struct({ term: Int, granted: Schema.Boolean })
const Append = Schema.Struct({ term: Int, prev: Int, prevTerm: Int, entries: Schema.Array(Entry), commit: Int })
/** The response to the `Append` with this `prev`. The leader should continue after index `upTo`. */
const Appended = Schema.Struct({ term: Int, prev: Int, ok: Schema.Boolean, upTo: Int })
export const Peer = RpcGroup.make(
  Rpc.make("requestVote", { payload: RequestVote.fields }),
  Rpc.make("vote", { payload: Vote.fields }),
  Rpc.make("append", { payload: Append.fields }),
  Rpc.make("appended", { payload: Appended.fields }),
  Rpc.make("confirm", { payload: { term: Int }, error: NotLeader }),
)
export const Server = Peer.merge(Register)

export const Elected = Schema.TaggedStruct("Elected", { term: Int })
export const SteppedDown = Schema.TaggedStruct("SteppedDown", {})
export const Applied = Schema.TaggedStruct("Applied", { index: Int, entry: Entry })

const BallotFile = Storage.durable("/ballot", Ballot, { term: 0, votedFor: null })
const LogFile = Storage.journal("/log", Entry)

/** Opens a server's files. `batch` is the largest number of entries in one message. */
export const openNode = Effect.fnUntraced(function* (id: string, servers: readonly string[], batch: number) {
  const steps = yield* makeSteps
  const ballot = yield* steps.value(BallotFile)
  const log = yield* steps.log(LogFile)
  return { id, servers, batch, steps, ballot, log, send: steps.sender(Peer) }
})
type Node = Effect.Success<ReturnType<typeof openNode>>

/** One server. Each method that changes it runs inside a step, so its writes are on disk before its messages leave. */
export class Raft {
  readonly node: Node
  role: "follower" | "candidate" | "leader" = "follower"
  leader: string | null = null
  /** Whether the server has received an append or granted a vote since its election timer last fired. */
  hasContact = false
  votes = new Set<string>()
  /** For each follower, the index after which the leader sends entries, and the last index that is known to match. */
  prev = new Map<string, number>()
  match = new Map<string, number>()
  /** The last entry that is committed and applied, the operations up to it, and the register's value after it. */
  commit = 0
  readonly applied = new Set<string>()
  value: number | null = null

  constructor(node: Node) {
    this.node = node
  }

  get term(): number {
    return this.node.ballot.value.term
  }

  get log(): readonly Entry[] {
    return this.node.log.entries
  }

  get members(): readonly string[] {
    return this.node.servers
  }

  get peers(): readonly string[] {
    return this.members.filter((member) => member !== this.node.id)
  }

  termAt(index: number): number {
    return this.log[index - 1]?.term ?? 0
  }

  isQuorum(agrees: (member: string) => boolean): boolean {
    return this.members.filter(agrees).length * 2 > this.members.length
  }

  // Elections (§5.2)

  becomeFollower(term: number): void {
    if (term > this.term) this.node.ballot.set({ term, votedFor: null })
    if (this.role === "leader") this.node.steps.record(SteppedDown, {})
    this.role = "follower"
    this.leader = null
  }

  onElectionTimer(): void {
    const { id, ballot, send } = this.node
    const hadContact = this.hasContact
    this.hasContact = false
    if (hadContact || this.role === "leader" || !this.members.includes(id)) return
    ballot.set({ term: this.term + 1, votedFor: id })
    this.role = "candidate"
    this.leader = null
    this.votes = new Set([id])
    const lastIndex = this.log.length
    for (const peer of this.peers)
      send(peer).requestVote({ term: this.term, lastIndex, lastTerm: this.termAt(lastIndex) })
  }

  onRequestVote({ term, lastIndex, lastTerm }: typeof RequestVote.Type, from: string): void {
    if (term > this.term) this.becomeFollower(term)
    const { ballot, send } = this.node
    const ownLastTerm = this.termAt(this.log.length)
    const isUpToDate = lastTerm > ownLastTerm || (lastTerm === ownLastTerm && lastIndex >= this.log.length)
    const granted = term === this.term && (ballot.value.votedFor ?? from) === from && isUpToDate
    if (granted && ballot.value.votedFor === null) ballot.set({ term, votedFor: from })
    this.hasContact ||= granted
    send(from).vote({ term: this.term, granted })
  }

  onVote({ term, granted }: typeof Vote.Type, from: string): void {
    if (term > this.term) this.becomeFollower(term)
    if (this.role !== "candidate" || !granted || !this.countsVoteOf(term)) return
    this.votes.add(from)
    if (this.isQuorum((member) => this.votes.has(member))) this.becomeLeader()
  }

  countsVoteOf(term: number): boolean {
    return term === this.term
  }

  becomeLeader(): void {
    const { id, servers, steps } = this.node
    this.role = "leader"
    this.leader = id
    this.prev = new Map(servers.map((server) => [server, this.log.length]))
    this.match = new Map()
    steps.record(Elected, { term: this.term })
    this.broadcast()
    // The no-op (§8) gets its own step, so that the first heartbeats do not wait for its sync.
    steps.after(0, () => this.propose({ id: "no-op" }))
  }

  // Log replication (§5.3)

  propose(command: Omit<Entry, "term">): void {
    if (this.role !== "leader") return
    this.node.log.append({ term: this.term, ...command })
    this.broadcast()
  }

  broadcast(): void {
    if (this.role === "leader") for (const peer of this.peers) this.sendAppend(peer)
  }

  sendAppend(peer: string): void {
    const prev = Math.min(this.prev.get(peer) ?? 0, this.log.length)
    const entries = this.log.slice(prev, prev + this.node.batch)
    this.node.send(peer).append({ term: this.term, prev, prevTerm: this.termAt(prev), entries, commit: this.commit })
  }

  onAppend(message: typeof Append.Type, from: string): void {
    const { ok, upTo } = this.accept(message, from)
    this.node.send(from).appended({ term: this.term, prev: message.prev, ok, upTo })
  }

  accept({ term, prev, prevTerm, entries, commit }: typeof Append.Type, from: string): { ok: boolean; upTo: number } {
    if (term < this.term) return { ok: false, upTo: prev }
    this.becomeFollower(term)
    this.leader = from
    this.hasContact = true
    if (prev > this.log.length) return { ok: false, upTo: this.log.length }
    // After a conflict, the leader skips all entries of the conflicting term.
    const ownTerm = this.termAt(prev)
    if (ownTerm !== prevTerm) return { ok: false, upTo: this.log.findIndex((entry) => entry.term === ownTerm) }
    this.store(prev, entries)
    this.followCommit(commit, prev + entries.length)
    return { ok: true, upTo: prev + entries.length }
  }

  /** Stores the entries that follow index `prev`. Only a conflict deletes entries. */
  store(prev: number, entries: readonly Entry[]): void {
    const firstNew = entries.findIndex((entry, nth) => entry.term !== this.termAt(prev + nth + 1))
    if (firstNew < 0) return
    this.node.log.truncate(prev + firstNew)
    this.node.log.append(...entries.slice(firstNew))
  }

  /** The follower's log is known to match the leader's only up to index `matched`. */
  followCommit(leaderCommit: number, matched: number): void {
    this.commitUpTo(Math.min(leaderCommit, matched))
  }

  onAppended({ term, prev, ok, upTo }: typeof Appended.Type, from: string): void {
    if (term > this.term) this.becomeFollower(term)
    if (this.role !== "leader" || term !== this.term) return
    if (ok) this.match.set(from, Math.max(this.match.get(from) ?? 0, upTo))
    this.advanceCommit()
    // A late or duplicate response must not undo progress.
    const current = this.prev.get(from) ?? 0
    if (ok ? upTo <= current : prev !== current || upTo === current) return
    this.prev.set(from, upTo)
    if (upTo < this.log.length) this.sendAppend(from)
  }

  // Commitment (§5.4.2)

  advanceCommit(): void {
    for (let index = this.log.length; index > this.commit && this.mayCountReplicas(index); index--) {
      const isStored = (member: string) => member === this.node.id || (this.match.get(member) ?? 0) >= index
      if (this.isQuorum(isStored)) this.commitUpTo(index)
    }
  }

  mayCountReplicas(index: number): boolean {
    return this.termAt(index) === this.term
  }

  commitUpTo(index: number): void {
    for (const entry of this.log.slice(this.commit, index)) {
      this.value = entry.value ?? this.value
      this.applied.add(entry.id)
      this.node.steps.record(Applied, { index: ++this.commit, entry })
    }
  }

  // Clients (§8)

  /** A new leader knows which entries are committed only after it has committed one of its own term. */
  hasCommittedInTerm(): boolean {
    return this.termAt(this.commit) === this.term
  }

  mayRead(): boolean {
    return this.role === "leader" && this.hasCommittedInTerm()
  }

  /** Proposes a command once for operation `id`, and waits until it is applied. If `command` returns none, it does nothing. */
  submit(id: string, command: () => Omit<Entry, "term" | "id"> | undefined) {
    const { steps } = this.node
    const start = (): Effect.Effect<void, NotLeader> => {
      if (this.applied.has(id)) return Effect.void
      if (this.role !== "leader") return this.redirect()
      if (!this.log.some((entry) => entry.id === id)) {
        const fields = command()
        if (fields === undefined) return Effect.void
        this.propose({ id, ...fields })
      }
      return steps.until(() => this.applied.has(id))
    }
    return Effect.flatMap(
      steps.run(() => ({ response: start() })),
      ({ response }) => response,
    )
  }

  redirect(): Effect.Effect<never, NotLeader> {
    return Effect.fail(new NotLeader({ leader: this.leader }))
  }
}

/** Starts a server's timers, and returns its handlers. */
export const start = Effect.fnUntraced(function* (raft: Raft) {
  const { servers, steps } = raft.node
  yield* steps.every(Random.nextIntBetween(300, 600), () => raft.onElectionTimer())
  yield* steps.every(100, () => raft.broadcast())
  const all = servers.map((server) => client(Peer, server, { timeout: "3 seconds" }))
  const handlers: Handlers<RpcGroup.Rpcs<typeof Server>> = {
    requestVote: (message, { from }) => steps.run(() => raft.onRequestVote(message, from)),
    vote: (message, { from }) => steps.run(() => raft.onVote(message, from)),
    append: (message, { from }) => steps.run(() => raft.onAppend(message, from)),
    appended: (message, { from }) => steps.run(() => raft.onAppended(message, from)),
    write: ({ value }, { id }) => raft.submit(id, () => ({ value })),
    // Before a leader responds to a read, a majority confirms that it knows of no later term.
    confirm: ({ term }) => (term >= raft.term ? Effect.void : raft.redirect()),
    read: () =>
      raft.mayRead()
        ? Effect.matchEffect(majority(all.map(({ confirm }) => confirm({ term: raft.term }))), {
            onSuccess: () => Effect.succeed(raft.value),
            onFailure: () => raft.redirect(),
          })
        : raft.redirect(),
  }
  return handlers
})
