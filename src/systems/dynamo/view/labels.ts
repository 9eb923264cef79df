/** Short labels for the calls, messages and facts of the store, for traces and reports. */
import * as Schema from "effect/Schema"
import { isStateFact, type Labels, labelFor, labels } from "#simulator/kit"
import { Detected, Repaired, Writing } from "../algorithm/facts.ts"
import { Calls, Differences, Gossip, Hashes, Hint, NodeRpcs } from "../algorithm/messages.ts"
import { Row, valuesOf } from "../algorithm/versions.ts"
import { formatValues } from "../invariants/observations.ts"

const formatSiblings = (values: readonly number[]): string => values.join(" and ") || "no value"

const formatRow = (key: string, row: Row): string => {
  if (row.siblings.length > 0) return formatValues(key, valuesOf(row))
  return Object.keys(row.vector).length === 0 ? `an empty row for ${key}` : `a tombstone for ${key}`
}

const formatCount = (count: number, one: string, several: string): string => `${count} ${count === 1 ? one : several}`

const formatRumours = ({ rumours }: Gossip): string =>
  rumours.map(({ member, status }) => (status === "alive" ? "" : `, ${member} is ${status}`)).join("")

const horizonLabel: Labels = (fact) => {
  if (!isStateFact(fact) || fact.name !== "horizon") return undefined
  const counters = fact.things.flatMap(([, vector]) => Object.entries(Object(vector)))
  const writes = counters.map(([node, counter]) => `write ${counter} of ${node}`).join(", ")
  if (writes === "") return "an empty horizon"
  return `${fact.durable === "found" ? "it " : ""}has seen everything up to ${writes} (its horizon)`
}

const isRow = Schema.is(Row)

/** A node removes a row by storing null in its place. */
const rowsLabel: Labels = (fact) => {
  if (!isStateFact(fact) || fact.name !== "rows") return undefined
  const { things, durable } = fact
  if (durable === "found")
    return things.flatMap(([key, row]) => (isRow(row) ? formatRow(`${key}`, row) : [])).join(", ") || "no rows"
  return things
    .map(([key, row]) => (isRow(row) ? `stores ${formatRow(`${key}`, row)}` : `removes the row of ${key}`))
    .join(", ")
}

export const allLabels: readonly Labels[] = [
  horizonLabel,
  rowsLabel,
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
    hint: ({ owner, key, row }) => `hint for ${owner}: ${formatRow(key, row)}`,
    compare: ({ positions }) => `compare ${formatCount(positions.length, "hash", "hashes")}`,
    pull: ({ hashes }) => `compare ${formatCount(Object.keys(hashes).length, "key", "keys")}`,
    ping: (gossip) => `ping${formatRumours(gossip)}`,
    probe: ({ target }) => `please ping ${target}`,
  }),
  labelFor(Row, (row) => formatSiblings(valuesOf(row))),
  labelFor(Hint, ({ row }) => formatSiblings(valuesOf(row))),
  labelFor(Gossip, (gossip) => `ack${formatRumours(gossip)}`),
  labelFor(Hashes, ({ hashes }) => formatCount(hashes.length, "hash", "hashes")),
  labelFor(Differences, ({ rows }) => formatCount(Object.keys(rows).length, "row", "rows")),
  labelFor(Writing, ({ key, replaces }) =>
    replaces.length === 0 ? `has found no value of ${key} to replace` : `will replace ${formatValues(key, replaces)}`,
  ),
  labelFor(Detected, ({ member, status }) => `considers ${member} ${status}`),
  labelFor(Repaired, ({ key, from }) => `repairs ${key} from ${from}`),
]
