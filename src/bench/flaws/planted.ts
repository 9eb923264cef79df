/**
 * Small flaws, such as nobody declares, in designs that are sound: each is planted in a copy of this repository, for one measurement. Most have been
 * in real systems.
 */
export interface Planted {
  /** What is wrong, as somebody would say who has found it. */
  readonly name: string
  readonly system: string
  /** Which of its scenarios is shaken, where its storm lacks what the flaw is in. */
  readonly story?: string
  /** In `src`. */
  readonly file: string
  /** What stands there once, and what stands there instead. */
  readonly sound: string
  readonly flawed: string
}

export const planted: readonly Planted[] = [
  {
    name: "a follower acknowledges what its disk does not have yet",
    system: "replication",
    file: "systems/replication/replica.ts",
    sound: "return Math.min(this.state.matched, this.state.durable)",
    flawed: "return this.state.matched",
  },
  {
    name: "the longest log wins an election, whatever its epoch",
    system: "replication",
    file: "systems/replication/state.ts",
    sound: "return request.lastEpoch > lastEpoch || (request.lastEpoch === lastEpoch && request.lastLsn >= this.last)",
    flawed: "return request.lastLsn >= this.last",
  },
  {
    name: "a node that has lost its disk votes",
    system: "replication",
    file: "systems/replication/state.ts",
    sound: "if (this.rebuilding || request.epoch < this.epoch)",
    flawed: "if (request.epoch < this.epoch)",
  },
  {
    name: "a vote is renamed into place before it is synced",
    system: "replication",
    file: "systems/replication/hard-state.ts",
    sound: "Effect.andThen(file.writeAll(bytes), file.sync)",
    flawed: "file.writeAll(bytes)",
  },
  {
    name: "after a restart, a database has forgotten which effects it has had",
    system: "queue",
    file: "systems/queue/workers.ts",
    sound: "new Set(effects.restored.map(({ key }) => key))",
    flawed: "new Set<string>()",
  },
  {
    name: "a new leader hands out messages before it has read its log",
    system: "queue",
    file: "systems/queue/broker/broker.ts",
    sound: "Effect.flatMap(log.shown, (leads) =>",
    flawed: "Effect.flatMap(Effect.succeed(true), (leads) =>",
  },
  {
    name: "a shard that was replaced goes on answering reads",
    system: "ring",
    // In the storm a shard is one node, and nobody replaces it.
    story: "lost-disk",
    file: "systems/ring/shard.ts",
    sound: "yield* confirmed\n                yield* admit(state.standing(key",
    flawed: "yield* admit(state.standing(key",
  },
  {
    name: "an event is ticked off before the queue has it",
    system: "checkout",
    file: "systems/checkout/shop.ts",
    sound: `yield* Effect.retry(again, Schedule.spaced("50 millis"))
        yield* orders.set(id, { declines, isWaiting: false })`,
    flawed: `yield* orders.set(id, { declines, isWaiting: false })
        yield* Effect.retry(again, Schedule.spaced("50 millis"))`,
  },
  {
    name: "after a restart, a database has forgotten whom it must refuse",
    system: "partitioned-log",
    file: "systems/partitioned-log/readers.ts",
    sound: "for (const effect of effects.restored) know(effect)",
    flawed: "",
  },
  {
    name: "a view shows an event before its disk has it",
    system: "projection",
    file: "systems/projection/views/projection.ts",
    sound: `yield* this.#save(position, rows)
      this.#view.take(position, rows)`,
    flawed: `this.#view.take(position, rows)
      yield* this.#save(position, rows)`,
  },
  {
    name: "an event is removed from a list before its row is durable",
    system: "list",
    file: "systems/list/index.ts",
    sound: `if (events.length > 0) yield* store(events)
          for (const value of events) yield* run({ _tag: "LREM", key: own, count: 0, value })`,
    flawed: `for (const value of events) yield* run({ _tag: "LREM", key: own, count: 0, value })
          if (events.length > 0) yield* store(events)`,
  },
  {
    name: "an answer comes before what it speaks of is synced",
    system: "checkout",
    file: "kit/storage/journal.ts",
    sound: "return patiently(wal.write(entries))",
    flawed: "return Effect.andThen(patiently(wal.append(entries)), Effect.forkDetach(patiently(wal.sync)))",
  },
]
