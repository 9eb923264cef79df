/**
 * A partitioned log (Kreps, Narkhede and Rao, 2011, "Kafka"). The consumer that currently owns a partition reads the
 * entries of each key in the order in which they were written.
 *
 * Guarantees: an acknowledged entry survives the loss of any broker, and is read; a partition is read without a gap;
 * what consumers have processed of a partition, followed by its backlog, is a linearizable list.
 * Does not guarantee: exactly-once delivery, or an order across partitions.
 * Breaks when: the leader acknowledges from memory (`acks=leader`), an offset is committed before its effect
 * (`offsets=before-effect`), consumers start at the end (`reset=latest`), or an old consumer is not fenced
 * (`fence=none`).
 */
import * as Effect from "effect/Effect"
import { LinearizabilityMonitor, listAppend } from "#consistency"
import {
  type At,
  always,
  answers,
  appended,
  available,
  calls,
  client,
  defineSystem,
  eventually,
  facts,
  list,
  merge,
  returns,
  type Step,
} from "#kit"
import { acknowledgedWritesSurviveOn, leadership } from "#systems/replication"
import { broker } from "./broker.ts"
import { counterexamples } from "./counterexamples.ts"
import { designs, parameters } from "./design.ts"
import { Broker, Committed, Database, Effects, Placed, Producer, Rebalanced, words } from "./protocol.ts"
import { database, reader } from "./readers.ts"

interface Position {
  readonly generation: number
  readonly next: number
  /** The highest offset that any consumer has reached. */
  readonly furthest: number
  readonly at: At
}

const brokers = 3

const effects = appended(Effects)

/** The model is one list for each partition. This invariant reads only calls and responses. */
const partitionsAreLinearizable = always(
  "A partition's processed entries, followed by its backlog, form a linearizable list of the entries appended to it.",
  ({ on, check, parameters: { partitions = 1 } }) => {
    const monitor = new LinearizabilityMonitor(listAppend())
    const steps = new Map<string, Step>()
    on(calls(Producer), ({ id, call }, { node, time }) => {
      const key = `${call.key % partitions}`
      monitor.called(id, node, time, call._tag === "read" ? { _tag: "read", key } : { _tag: "append", key, value: id })
    })
    on(returns(Producer), ({ id, call, outcome }, at) => {
      const partition = `partition ${call.key % partitions}`
      const entries = outcome._tag === "ok" && Array.isArray(outcome.value) ? outcome.value : undefined
      const what = `${at.node} ${entries ? `reads [${entries.join(", ")}] from` : `appends ${id} to`} ${partition}`
      steps.set(id, [at, what])
      const broken = monitor.returned(id, at.time, outcome)
      if (entries === undefined && broken === undefined) return
      check(broken === undefined, () => ({
        because: `${what}, which no order of the calls explains (${broken?.anomaly})`,
        reason: broken?.anomaly ?? "",
        steps: broken?.evidence.map(({ id }): Step => steps.get(id) ?? [undefined, ""]) ?? [],
      }))
    })
  },
)

export const partitionedLog = defineSystem({
  name: "partitioned-log",
  description: "A consumer group shares the partitions of a Kafka-style log and reads each partition in order.",
  parameters,
  designs,
  counterexamples,
  nodes: {
    broker: { count: brokers, program: (place) => broker(place), damages: ["wipe", "rot", "misdirect"] },
    database: (place) => database(place),
    reader: { count: "readers", program: (place) => reader(place) },
  },
  clients: "clients",
  calls: Producer,
  weights: { append: 9, read: 1 },
  client: ({ nodes, parameters }) => {
    const { append, backlog } = client(Broker, nodes.broker, { timeout: 400, deadline: 2500 })
    const { processed } = client(Database, nodes.database[0], { timeout: 400 })
    return {
      append: ({ key }, id) => append({ id, key }),
      // The backlog is read first, so an entry that is processed meanwhile is not missed.
      read: Effect.fnUntraced(function* ({ key }) {
        const partition = key % parameters.partitions
        const waiting = yield* backlog({ partition })
        return [...new Set([...(yield* processed({ partition })), ...waiting])]
      }),
    }
  },
  invariants: {
    "acknowledged-writes-survive": acknowledgedWritesSurviveOn(
      brokers,
      "An acknowledged entry is in the log of the leader broker, and of every later leader.",
    ),
    "consumed-in-order": always(
      "Each partition is consumed in order without gaps, and never by an older group generation after a newer one.",
      ({ on, check }) => {
        const positions = new Map<number, Position>()
        /** The last read of each partition by each generation. */
        const latest = new Map<string, Step>()
        on(effects, ({ entry, partition, offset, generation }, at) => {
          const before = positions.get(partition) ?? { generation: 0, next: 0, furthest: 0, at }
          const { next, furthest } = before
          positions.set(partition, { generation, next: offset + 1, furthest: Math.max(furthest, offset + 1), at })
          const who = `generation ${generation} has read ${entry} at offset ${offset} of partition ${partition}`
          const isLate = generation < before.generation
          check(!isLate, () => ({
            because: `${who}, after generation ${before.generation} had begun`,
            steps: [
              ...[generation, before.generation].map(
                (each): Step => latest.get(`${partition} ${each}`) ?? [undefined, ""],
              ),
              [at, who],
            ],
          }))
          latest.set(`${partition} ${generation}`, [at, who])
          // A new owner resumes at the last commit, so it may repeat entries but must not skip any.
          const fits = offset === next || (generation > before.generation && offset <= furthest)
          check(fits, () => `${who}, but offset ${next} was next`, before.at)
        })
      },
    ),
    "partitions-are-linearizable": partitionsAreLinearizable,
    available: available("Without faults, every append and read succeeds.", Producer),
    "read-to-the-end": eventually(
      "After faults stop, consumers read every partition to its end, and have processed every acknowledged entry.",
      merge(facts(Placed), answers(Producer, "append")),
      ({ on }) => {
        const ends = new Map<number, number>()
        const read = new Map<number, number>()
        const reach = (offsets: Map<number, number>, partition: number, offset: number) =>
          offsets.set(partition, Math.max(offsets.get(partition) ?? 0, offset + 1))
        on(facts(Placed), ({ partition, offset }) => void reach(ends, partition, offset))
        on(effects, ({ partition, offset }) => void reach(read, partition, offset))
        // The brokers' own account of a partition's end is not enough: it may leave out an acknowledged entry.
        const acknowledged: string[] = []
        const processed = new Set<string>()
        on(answers(Producer, "append"), ({ id }) => void acknowledged.push(id))
        on(effects, ({ entry }) => void processed.add(entry))
        return () => {
          const left = [...ends].find(([partition, end]) => (read.get(partition) ?? 0) < end)
          if (left) return `partition ${left[0]} is read up to ${read.get(left[0]) ?? 0} of ${left[1]}`
          const missed = acknowledged.find((entry) => !processed.has(entry))
          return missed && `no consumer has processed the acknowledged entry ${missed}`
        }
      },
    ),
  },
  leads: leadership,
  labels: words,
  state: {
    partitions: list(
      facts(Placed).map(({ partition, offset }) => ({ [`partition ${partition}`]: offset + 1 })),
      facts(Committed).map(({ partition, offset }) => ({ [`done in ${partition}`]: offset })),
      facts(Rebalanced).map(({ generation, readers }) => ({ generation, readers: readers.length })),
    ),
  },
  quorum: "broker",
  // One node may be down at a time: a majority of brokers remains, and unreplicated nodes restart.
  tolerates: { absent: 1, damaged: 1, drift: 200_000, jump: 10_000_000 },
})
