/** Short labels for the calls, messages and facts of the store, for traces and reports. */
import * as Schema from "effect/Schema"
import { isStateFact, type Labels, labelFor, labels, plural } from "#simulator/kit"
import { Detected, Repaired, Stamped, Writing } from "../algorithm/facts.ts"
import { Calls, Differences, Gossip, Hashes, Hint, NodeRpcs } from "../algorithm/messages.ts"
import { Row, valuesOf } from "../algorithm/versions.ts"
import { formatTimestamp, formatValues, formatWrite } from "../invariants/observations.ts"

const formatSiblings = (values: readonly number[]): string =>
  values.length === 0 ? "no value" : `value${values.length > 1 ? "s" : ""} ${values.join(" and ")}`

const formatRow = (key: string, row: Row): string => {
  if (row.siblings.length > 0) return formatValues(key, valuesOf(row))
  return Object.keys(row.vector).length === 0 ? `an empty row for ${key}` : `a tombstone for ${key}`
}

const formatHashes = ({ length }: readonly number[]): string => `${length} Merkle ${length === 1 ? "hash" : "hashes"}`

const formatHint = ({ owner, key, row }: Hint): string => `a hint for ${owner}: ${formatRow(key, row)}`

const formatRumours = ({ rumours }: Gossip): string =>
  rumours.map(({ member, status }) => (status === "alive" ? "" : `, ${member} is ${status}`)).join("")

const [isRow, isHint] = [Schema.is(Row), Schema.is(Hint)]

const formatStored = (name: string, key: unknown, value: unknown): string | undefined => {
  if (name === "horizon") return "its horizon (the writes that it has seen)"
  if (isHint(value)) return formatHint(value)
  return isRow(value) ? formatRow(`${key}`, value) : undefined
}

/** A node removes a tombstone by storing null in its place. */
const stateLabel: Labels = (fact) => {
  if (!isStateFact(fact) || !["rows", "hints", "horizon", "synced"].includes(fact.name)) return undefined
  const { name, things, durable } = fact
  const parts = things.flatMap(([key, value]) => {
    if (name === "synced") return `has caught up with ${key}`
    const stored = formatStored(name, key, value)
    if (durable === "found") return stored ?? []
    return stored === undefined ? `removes the tombstone of ${key}` : `stores ${stored}`
  })
  return parts.join(", ") || `no ${name}`
}

export const allLabels: readonly Labels[] = [
  stateLabel,
  labels(
    Calls,
    { get: ({ key }) => `get ${key}`, put: ({ key }) => `put ${key}`, delete: ({ key }) => `delete ${key}` },
    { get: formatSiblings, put: (value) => `wrote ${value}`, delete: () => "deleted" },
  ),
  labels(NodeRpcs, {
    read: ({ key }) => `read ${key}`,
    write: ({ key, value }) => (value === null ? `delete ${key}` : `write ${key} = ${value}`),
    fetch: ({ key }) => `fetch ${key}`,
    store: ({ key, row }) => `store ${formatRow(key, row)}`,
    hint: (hint) => `store ${formatHint(hint)}`,
    compare: ({ positions }) => `compare ${formatHashes(positions)}`,
    pull: ({ hashes }) => `compare ${plural(Object.keys(hashes).length, "key")}`,
    ping: (gossip) => `ping${formatRumours(gossip)}`,
    probe: ({ target }) => `please ping ${target}`,
  }),
  labelFor(Row, (row) => formatSiblings(valuesOf(row))),
  labelFor(Hint, ({ row }) => formatSiblings(valuesOf(row))),
  labelFor(Gossip, (gossip) => `ack${formatRumours(gossip)}`),
  labelFor(Hashes, ({ hashes }) => formatHashes(hashes)),
  labelFor(Differences, ({ rows }) => {
    const [first, ...more] = Object.entries(rows)
    return first && more.length === 0 ? formatRow(...first) : plural(Object.keys(rows).length, "row")
  }),
  labelFor(Writing, (write) => `sends ${formatWrite(write)} (read: ${formatSiblings(write.replaces)})`),
  labelFor(Stamped, ({ time }) => `gives the write the ${formatTimestamp(time)}`),
  labelFor(Detected, ({ member, status }) => `considers ${member} ${status}`),
  labelFor(Repaired, ({ key, from }) => `repairs ${key} from ${from}`),
]
