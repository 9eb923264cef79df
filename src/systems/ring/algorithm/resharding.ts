/**
 * Live resharding: keys move from donors to recipients while clients read and write them. The coordinator leads the shards through
 * 6 steps, in 2 new epochs. Every step is idempotent and is logged when it is complete, so any node may crash at any time.
 *
 *   announcing  The shards adopt the next epoch, with the old owners. Donors begin to forward writes (dual writes).
 *   copying     Donors send their existing rows (the backfill).
 *   verifying   Donors compare versions with the recipients, and resend what is missing.
 *   sealing     Donors adopt the next epoch, with the new owners, and so stop serving the moving keys.
 *   opening     Recipients begin to serve these keys (the cutover).
 *   dropping    Donors delete their copies.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import { isBefore } from "#simulator/consistency"
import { assert, Refused } from "#simulator/kit"
import { allShards, copyBatchSize, forwardAttempts, namesIn, shardSetOf, timing } from "./config.ts"
import { Adopted, Dropped, Moved, Published, Served, Stored } from "./facts.ts"
import { type Host, sequentialPlacements } from "./host.ts"
import type {
  Change,
  Content,
  CoordinatorCommand,
  Found,
  KeyedRow,
  KeyVersion,
  Layout,
  Reconfiguration,
  Reply,
  Replying,
  Row,
  ShardClient,
  ShardCommand,
  ShardMap,
  Step,
  Update,
  Version,
} from "./messages.ts"
import { retryLater, unwritten, WrongShard } from "./messages.ts"
import { hasSameShards, initialMap, isNewer, ownershipOf, shardsIn, sharingMap } from "./router.ts"

/** The reason for rejecting a change of the shard map. */
export const busyOrInvalid = "busy or invalid"

/** What a snapshot of the coordinator's log stores. */
export type CoordinatorState = Pick<Coordinator, "map" | "step"> & { readonly accepted: readonly [string, number][] }

/** Owns the shard map. Its state changes only in `apply`, so every replica of the coordinator has the same map and step. */
export class Coordinator {
  readonly host: Host<CoordinatorCommand>
  readonly steps: readonly Step[] = ["announcing", "copying", "verifying", "sealing", "opening", "dropping"]
  map: ShardMap
  step: Step = "settled"
  /** The epoch in which each accepted request was announced. */
  #accepted = new Map<string, number>()
  readonly #busy = Latch.makeUnsafe(false)

  constructor(host: Host<CoordinatorCommand>) {
    this.host = host
    this.map = initialMap(host.cluster.parameters)
    this.enter("settled")
  }

  reset(): void {
    this.map = initialMap(this.host.cluster.parameters)
    this.step = "settled"
    this.#accepted.clear()
  }

  save(): CoordinatorState {
    return { map: this.map, step: this.step, accepted: [...this.#accepted] }
  }

  restore({ map, step, accepted }: CoordinatorState): void {
    this.#accepted = new Map(accepted)
    this.#publish(map, step)
  }

  /** Handles an operator's request. Only one change runs at a time. */
  reconfigure(request: string, change: Reconfiguration) {
    return Effect.gen({ self: this }, function* () {
      yield* this.host.log.write(request, change)
      return this.#accepted.get(request) ?? (yield* new Refused({ reason: busyOrInvalid }))
    })
  }

  apply(command: CoordinatorCommand, request: string): void {
    if (this.step === "settled") {
      if (command._tag !== "done" && this.start(command)) this.#accepted.set(request, this.map.epoch)
    } else if (command._tag === "done" && command.task === this.task()) this.advance()
  }

  /** Starts a change. Returns false if the change is invalid or would have no effect. */
  start(change: Reconfiguration): boolean {
    const { now } = this.map
    const { parameters, placement } = this.host.cluster
    const all = allShards(parameters)
    if (change._tag !== "resize" || change.shards < 1 || change.shards > all.length) return false
    const names = namesIn(change)
    const target = shardSetOf(names)
    if (hasSameShards(target, now) || names.some((name) => !all.includes(name))) return false
    if (target.without !== undefined && placement in sequentialPlacements) return false
    return this.reshardTo({ ...target, routes: now.routes })
  }

  reshardTo(layout: Layout): true {
    assert(this.step === "settled" && this.map.phase === "open", "the previous change has finished")
    this.map = { ...this.map, other: layout, phase: "announced" }
    this.advance()
    return true
  }

  advance(): void {
    this.enter(this.steps[this.steps.indexOf(this.step) + 1] ?? "settled")
  }

  enter(step: Step): void {
    this.#publish(this.mapIn(step), step)
  }

  #publish(map: ShardMap, step: Step): void {
    this.map = map
    this.step = step
    this.host.record(Published, { map, placement: this.host.cluster.placement, step })
    if (step === "settled") this.#busy.closeUnsafe()
    else this.#busy.openUnsafe()
  }

  /** The map for a step. It opens only after every donor has sealed it, so two shards never serve the same key. */
  mapIn(step: Step): ShardMap {
    const { map } = this
    if (step === "announcing") return { ...map, epoch: map.epoch + 1 }
    // Sealing swaps the layouts: `now` becomes the new one, and `other` the old one.
    if (step === "sealing") return { ...map, epoch: map.epoch + 1, phase: "sealed", now: map.other, other: map.now }
    return step === "opening" ? { ...map, phase: "open" } : map
  }

  /** A unique name for the current step, so that a late `done` entry cannot complete another step. */
  task(): string {
    return `${this.step} in ${this.map.epoch}`
  }

  /** Performs the current step if this node is the leader, and logs its completion. Each coordinator node calls it in a loop. */
  runStep() {
    return Effect.gen({ self: this }, function* () {
      yield* this.#busy.await
      // Replaying the log can open the latch and close it again before this fiber continues.
      if (this.step === "settled") return yield* Effect.yieldNow
      const task = this.task()
      yield* this.perform(task)
      if (!this.#isLeading(task)) return yield* Effect.sleep(timing.poll)
      yield* Effect.ignore(this.host.log.write(`${task} is done`, { _tag: "done", task }))
    })
  }

  /** Sends the request of the current step. Announcing and opening go to all shards of both layouts. */
  perform(task: string) {
    const { map, step } = this
    const { epoch } = map
    const donors = shardsIn(map.phase === "announced" ? map.now : map.other)
    if (step === "copying") return this.broadcast(task, donors, ({ copy }) => copy({ epoch }))
    if (step === "verifying") return this.broadcast(task, donors, ({ verify }) => verify({ epoch }))
    if (step === "sealing") return this.broadcast(task, donors, ({ adopt }) => adopt({ map }))
    if (step === "dropping") return this.broadcast(task, donors, ({ drop }) => drop({ epoch }))
    return this.broadcast(task, shardsIn(map.now, map.other), ({ adopt }) => adopt({ map }))
  }

  /** Sends a request to shards in parallel, and repeats it until each has succeeded. */
  *broadcast(task: string, shards: readonly string[], send: (shard: ShardClient) => Reply) {
    const fails = (name: string) => Effect.isFailure(send(this.host.cluster.shard(name)))
    for (let pending = shards; pending.length > 0 && this.#isLeading(task); ) {
      pending = yield* Effect.filter(pending, fails, { concurrency: "unbounded" })
      if (pending.length > 0) yield* Effect.sleep(timing.poll)
    }
  }

  #isLeading(task: string): boolean {
    return this.host.log.isPrimary() && this.task() === task
  }
}

export type Admission = "serve" | "retry later" | "wrong shard"

/** What a snapshot of a shard's log stores. */
export interface ShardState extends Pick<Shard, "map"> {
  readonly rows: readonly [string, Row][]
  readonly results: readonly [string, Version | string][]
}

/** Stores rows. It is a donor for the keys that it loses in a resharding, and a recipient for those that it gains. */
export class Shard {
  readonly host: Host<ShardCommand>
  readonly rows = new Map<string, Row>()
  map: ShardMap
  /** The format in which rows are written. */
  format = 1
  /** The result of each request that was applied in this epoch: a version, or the reason for a rejection. */
  readonly #results = new Map<string, Version | string>()
  /** The newest version of each row that its recipient has acknowledged under this map. */
  readonly #sent = new Map<string, Version>()
  /** The last epochs in which this node started and finished a copy. After a crash, the copy starts again. */
  readonly #copy = { started: 0, finished: 0 }

  constructor(host: Host<ShardCommand>) {
    this.host = host
    this.map = initialMap(host.cluster.parameters)
  }

  /** Runs before the log is replayed. `#sent` and `#copy` stay, because they track what recipients have stored, not this log. */
  reset(): void {
    this.rows.clear()
    this.#results.clear()
    this.map = initialMap(this.host.cluster.parameters)
  }

  save(): ShardState {
    return { map: this.map, rows: [...this.rows], results: [...this.#results] }
  }

  restore({ map, rows, results }: ShardState): void {
    this.reset()
    if (isNewer(map, this.map)) this.switchTo(map)
    for (const [key, row] of rows) this.store(key, row)
    for (const [request, result] of results) this.#results.set(request, result)
  }

  apply(command: ShardCommand, request: string): void {
    // The checks are repeated in log order, because a new map can overtake a request that was already admitted.
    if (command._tag === "update" && this.check(command.key, command.epoch) === "serve") {
      this.#results.set(request, this.#applyUpdate(command))
    } else if (command._tag === "adopt" && isNewer(command.map, this.map)) {
      this.switchTo(command.map)
    } else if (command._tag === "rows" && command.epoch === this.map.epoch) {
      for (const { key, row } of command.rows) this.merge(key, row)
      this.#results.set(request, unwritten)
    } else if (command._tag === "drop" && command.epoch === this.map.epoch) {
      const keys = [...this.rows.keys()].filter((key) => this.recipientOf(key) !== undefined)
      for (const key of keys) this.rows.delete(key)
      this.host.record(Dropped, { epoch: command.epoch, keys })
    }
  }

  // Fencing: a shard serves a key only as its owner, and only in the router's epoch.

  /** A rejection carries the shard's map, so the router sees which of them is behind. */
  check(key: string, epoch: number): Admission {
    return epoch === this.map.epoch ? this.checkOwner(key) : "wrong shard"
  }

  /** The recipient of a moving key makes the router retry until the cutover. */
  checkOwner(key: string): Admission {
    const { owner, newOwner } = ownershipOf(this.host.cluster.placement, this.map, key)
    if (owner === this.host.name) return "serve"
    return newOwner === this.host.name ? "retry later" : "wrong shard"
  }

  owns(key: string): boolean {
    return ownershipOf(this.host.cluster.placement, this.map, key).owner === this.host.name
  }

  admit(admission: Admission): Reply {
    if (admission === "serve") return Effect.void
    return admission === "retry later" ? retryLater : Effect.fail(new WrongShard({ map: this.map }))
  }

  requireEpoch(epoch: number): Reply {
    return Effect.suspend(() => (epoch === this.map.epoch ? Effect.void : retryLater))
  }

  // Reads and writes

  /** A read is linearizable: the shard confirms that it is still the leader of its log, and still owns the key. */
  *read(key: string, epoch: number): Replying<Found> {
    yield* this.admit(this.check(key, epoch))
    if (!(yield* this.host.log.confirmed)) return yield* retryLater
    yield* this.admit(this.check(key, epoch))
    const { version = unwritten, format = this.format, content = null } = this.rows.get(key) ?? {}
    yield* this.forward(key, epoch)
    this.host.record(Served, { key, epoch, wrote: false, version, format })
    return { version, format, content }
  }

  /** A write is acknowledged when it is in the log, and on the recipient if the key is moving. */
  *update({ key, epoch, source, seq, change }: Update): Replying<Version, Refused> {
    yield* this.admit(this.check(key, epoch))
    const request = `${source} ${seq} for ${key} in ${epoch}`
    yield* this.host.log.write(request, { _tag: "update", key, epoch, source, seq, change })
    const result = this.#results.get(request)
    if (result === undefined) {
      yield* this.admit(this.check(key, epoch))
      return yield* retryLater
    }
    if (typeof result === "string") return yield* new Refused({ reason: result })
    yield* this.forward(key, epoch)
    this.host.record(Served, { key, epoch, wrote: true, version: result, format: this.format })
    return result
  }

  #applyUpdate({ key, source, seq, change }: Update): Version | string {
    const row = this.rows.get(key)
    const last = row?.seen[source]
    // A retry returns the version of the first attempt.
    if (last !== undefined && last.seq >= seq) return last.version
    const content = this.contentAfter(change, row?.content)
    if (typeof content === "string") return content
    // `lsn` counts the writes of this row. It is not a position in the shard's log.
    const version = { epoch: this.map.epoch, lsn: (row?.version.lsn ?? 0) + 1 }
    this.store(key, { version, format: this.format, seen: { ...row?.seen, [source]: { seq, version } }, content })
    return version
  }

  /** The content of a row after a change, or the reason for rejecting the change. */
  contentAfter(change: Change, _before: Content | undefined): Content | string {
    return change._tag === "put" ? { _tag: "text", text: change.text } : "unsupported change"
  }

  store(key: string, row: Row): void {
    this.rows.set(key, row)
    this.host.record(Stored, { key, version: row.version, content: row.content })
  }

  // New maps, and the cleanup

  adopt(map: ShardMap): Reply {
    return Effect.asVoid(this.host.log.write(`adopt ${map.epoch} ${map.phase}`, { _tag: "adopt", map }))
  }

  switchTo(map: ShardMap): void {
    assert(isNewer(map, this.map), "a shard never returns to an older map")
    if (map.epoch > this.map.epoch) this.#results.clear()
    this.#sent.clear()
    this.map = map
    this.host.record(Adopted, { map })
  }

  drop(epoch: number): Reply {
    return Effect.gen({ self: this }, function* () {
      yield* this.requireEpoch(epoch)
      yield* this.host.log.write(`drop in ${epoch}`, { _tag: "drop", epoch })
    })
  }

  // The donor

  /** The shard that a key is moving to, or undefined if the key stays here. */
  recipientOf(key: string): string | undefined {
    const { newOwner } = ownershipOf(this.host.cluster.placement, this.map, key)
    return newOwner === this.host.name ? undefined : newOwner
  }

  /**
   * The dual write: waits until the recipient of a moving key has its current row. Reads wait for it too, so every version that a
   * client has seen survives the cutover.
   */
  *forward(key: string, epoch: number): Replying {
    for (let attempt = 0; attempt < forwardAttempts; attempt++) {
      if (epoch !== this.map.epoch) break
      const to = this.map.phase === "announced" ? this.recipientOf(key) : undefined
      const row = this.rows.get(key)
      if (to === undefined || row === undefined || this.#wasSent(key, row)) return
      if (yield* this.#send(to, [{ key, row }], "dual-write")) return
      yield* Effect.sleep(timing.backoff)
    }
    return yield* retryLater
  }

  /** Starts the backfill in the background. The coordinator polls with the same request, which succeeds once the copy is done. */
  copy(epoch: number): Reply {
    if (epoch === this.map.epoch && this.#copy.finished === epoch) return Effect.void
    if (epoch !== this.map.epoch || this.#copy.started === epoch) return retryLater
    this.#copy.started = epoch
    const backfill = Effect.gen({ self: this }, function* () {
      for (const [to, rows] of this.#outgoing()) yield* this.#sendInBatches(to, rows, epoch)
      this.#copy.finished = epoch
    })
    return Effect.andThen(Effect.forkDetach(Effect.ignore(backfill)), retryLater)
  }

  /** A safeguard: succeeds if every recipient has every outgoing row. Otherwise it sends the missing rows, and fails. */
  verify(epoch: number): Reply {
    return Effect.gen({ self: this }, function* () {
      for (const [to, rows] of this.#outgoing()) {
        const versions = rows.map(({ key, row }) => ({ key, version: row.version }))
        const keys = yield* Effect.catch(this.host.cluster.shard(to).compare({ epoch, versions }), () => retryLater)
        yield* this.requireEpoch(epoch)
        const missing = rows.filter(({ key }) => keys.includes(key))
        if (missing.length === 0) continue
        yield* this.#sendInBatches(to, missing, epoch)
        return yield* retryLater
      }
    })
  }

  /** A snapshot of the moving rows, by recipient and in key order. */
  #outgoing(): ReadonlyMap<string, readonly KeyedRow[]> {
    const rows = Array.from(this.rows, ([key, row]) => ({ key, row })).sort((a, b) => (a.key < b.key ? -1 : 1))
    const moving = rows.filter(({ key }) => this.recipientOf(key) !== undefined)
    return Map.groupBy(moving, ({ key }) => this.recipientOf(key) as string)
  }

  #sendInBatches(to: string, rows: readonly KeyedRow[], epoch: number): Reply {
    const { pace } = this.host.cluster.parameters
    return Effect.gen({ self: this }, function* () {
      for (let start = 0; start < rows.length; start += copyBatchSize) {
        while (!(yield* this.#send(to, rows.slice(start, start + copyBatchSize), "copy"))) {
          yield* this.requireEpoch(epoch)
          yield* Effect.sleep(timing.backoff)
        }
        if (pace > 0) yield* Effect.sleep(pace)
      }
    })
  }

  /** Makes one attempt to send rows. Returns whether the recipient has stored them durably. */
  #send(to: string, rows: readonly KeyedRow[], by: "copy" | "dual-write"): Reply<boolean> {
    assert(to !== this.host.name, "a donor is not its own recipient")
    const { epoch } = this.map
    const sent = sharingMap(this.host.cluster.shard(to), this.map, ({ handOver }) => handOver({ epoch, rows }))
    return Effect.gen({ self: this }, function* () {
      if (yield* Effect.isFailure(sent)) return false
      for (const { key, row } of rows) {
        if (epoch === this.map.epoch && !this.#wasSent(key, row)) this.#sent.set(key, row.version)
      }
      this.host.record(Moved, { epoch, to, keys: rows.map(({ key }) => key), by })
      return true
    })
  }

  #wasSent(key: string, { version }: Row): boolean {
    return !isBefore(this.#sent.get(key) ?? unwritten, version)
  }

  // The recipient

  /** Stores a donor's rows, but only in the epoch in which they were sent. A late batch could otherwise restore a dropped row. */
  receive(epoch: number, rows: readonly KeyedRow[]): Reply {
    const versions = rows.map(({ key, row: { version } }) => `${key} ${version.epoch}.${version.lsn}`)
    const request = `rows in ${epoch}: ${versions.join(", ")}`
    return Effect.gen({ self: this }, function* () {
      if (epoch !== this.map.epoch) return yield* this.admit("wrong shard")
      yield* this.host.log.write(request, { _tag: "rows", epoch, rows })
      if (!this.#results.has(request)) return yield* retryLater
    })
  }

  /** The backfill races with the dual writes, so an older version must never replace a newer one. */
  merge(key: string, row: Row): void {
    if (this.lacks(key, row.version)) this.store(key, row)
  }

  compare(epoch: number, versions: readonly KeyVersion[]): Reply<readonly string[]> {
    const missing = () => versions.filter(({ key, version }) => this.lacks(key, version)).map(({ key }) => key)
    return Effect.map(this.requireEpoch(epoch), missing)
  }

  /** Whether the key is missing here, or is stored in an older version. */
  lacks(key: string, version: Version): boolean {
    return isBefore(this.rows.get(key)?.version ?? unwritten, version)
  }
}
