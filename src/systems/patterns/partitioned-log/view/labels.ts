/** The labels of the partitioned log's messages and facts in traces and reports. */
import { type Labels, labelFor, labels } from "#simulator/kit"
import { formatPartition } from "../config.ts"
import { Committed, EpochBegan, HighWatermark, Rebalanced } from "../facts.ts"
import {
  Assignment,
  BrokerApi,
  ControllerApi,
  DatabaseApi,
  EffectRow,
  type Entry,
  EpochEnd,
  Fetched,
  GroupApi,
  LogWrite,
  PartitionState,
  Position,
  ProducerApi,
  States,
} from "../messages.ts"

const formatPosition = ({ partition, offset }: Position) => `saved at offset ${offset} of partition ${partition}`
const formatEntries = (entries: readonly Entry[]) => entries.map(({ id }) => id).join(", ")
const formatLeader = ({ leader, epoch }: Pick<PartitionState, "leader" | "epoch">) =>
  `${leader ?? "no broker"} leads epoch ${epoch}`

export const allLabels: readonly Labels[] = [
  labels(
    ProducerApi,
    { append: ({ key }) => `append to key ${key}`, read: ({ key }) => `read the partition of key ${key}` },
    { append: formatPosition },
  ),
  labels(ControllerApi, {
    register: ({ hasLostEntries }) => `register after ${hasLostEntries ? "a loss of data" : "a restart"}`,
    heartbeat: ({ proposals }) =>
      [
        "heartbeat",
        ...proposals.map(({ partition, isr }) => `ISR of ${formatPartition(partition)} = ${isr.join(" ")}`),
      ].join(", "),
  }),
  labels(BrokerApi, {
    produce: ({ id, partition }) => `append ${id} to partition ${partition}`,
    endOfEpoch: ({ partition, lastEpoch }) => `where does epoch ${lastEpoch} of ${formatPartition(partition)} end?`,
    fetch: ({ partition, offset }) => `fetch ${formatPartition(partition)} from offset ${offset}`,
    consume: ({ partition, offset }) => `consume partition ${partition} from offset ${offset}`,
  }),
  labels(GroupApi, {
    keepAlive: ({ generation }) => `keep alive in generation ${generation}`,
    commit: ({ partition, offset }) => `commit partition ${partition} up to offset ${offset}`,
    committedOffset: ({ partition }) => `get the committed offset of partition ${partition}`,
  }),
  labels(DatabaseApi, {
    write: ({ entry, partition, offset }) => `write ${entry} of partition ${partition}, offset ${offset}`,
  }),
  labelFor(EpochBegan, (fact) => `learns that in ${formatPartition(fact.partition)}, ${formatLeader(fact)}`),
  labelFor(
    HighWatermark,
    ({ partition, offset }) => `sets the high watermark of ${formatPartition(partition)} to ${offset}`,
  ),
  labelFor(
    Rebalanced,
    ({ generation, readers }) =>
      `assigns the partitions to ${readers.join(" ") || "no reader"}, generation ${generation}`,
  ),
  labelFor(Committed, ({ partition, offset }) => `commits partition ${partition} up to offset ${offset}`),
  labelFor(PartitionState, (state) => `${formatLeader(state)}, ISR ${state.isr.join(" ") || "empty"}`),
  // An empty list is a consumer's empty batch.
  labelFor(States, (states) =>
    states.map(({ leader }, nth) => `${nth ? "" : "leaders "}${leader ?? "none"}`).join(" "),
  ),
  labelFor(LogWrite, ({ partition, offset, entries }) =>
    entries.length === 0
      ? `${formatPartition(partition)} truncated at offset ${offset}`
      : `${formatEntries(entries)} at offset ${offset} of ${formatPartition(partition)}`,
  ),
  labelFor(
    Fetched,
    ({ entries, highWatermark }) => `${formatEntries(entries) || "no entries"}; high watermark ${highWatermark}`,
  ),
  labelFor(Position, formatPosition),
  labelFor(EpochEnd, ({ epoch, end }) => `epoch ${epoch} ends at offset ${end}`),
  labelFor(
    Assignment,
    ({ generation, partitions }) =>
      `generation ${generation}, partitions: ${partitions.map(({ partition }) => partition).join(" ") || "none"}`,
  ),
  labelFor(EffectRow, ({ entry }) => entry),
]
