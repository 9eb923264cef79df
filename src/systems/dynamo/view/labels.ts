/** Short labels for the calls, messages and facts of the store, for traces and reports. */
import { isStateFact, type Labels, labelFor, labels } from "#simulator/kit"
import { Detected, Repaired, Writing } from "../facts.ts"
import { formatValues } from "../invariants/observations.ts"
import { Calls, Differences, Gossip, Hashes, Hint, NodeRpcs } from "../messages.ts"
import { Row, valuesOf } from "../versions.ts"

const formatSiblings = (values: readonly number[]): string => values.join(" and ") || "no value"

const formatRow = (key: string, row: Row): string => formatValues(key, valuesOf(row))

const formatCount = (count: number, one: string, several: string): string => `${count} ${count === 1 ? one : several}`

const formatRumours = ({ rumours }: Gossip): string =>
  rumours.map(({ member, status }) => (status === "alive" ? "" : `, ${member} is ${status}`)).join("")

const horizonLabel: Labels = (fact) => {
  if (!isStateFact(fact) || fact.name !== "horizon") return undefined
  const counters = fact.things.flatMap(([, vector]) => Object.entries(Object(vector)))
  return `horizon: ${counters.map(([node, counter]) => `write ${counter} of ${node}`).join(", ") || "empty"}`
}

export const allLabels: readonly Labels[] = [
  horizonLabel,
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
  labelFor(Writing, ({ replaces }) => `replaces ${formatSiblings(replaces)}`),
  labelFor(Detected, ({ member, status }) => `considers ${member} ${status}`),
  labelFor(Repaired, ({ key, from }) => `repairs ${key} from ${from}`),
]
