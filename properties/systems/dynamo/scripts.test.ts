/** Runs the golden scripts of the leaderless store and its variants. The commands below are the whole language of the scripts. */
import * as Effect from "effect/Effect"
import { dynamo } from "#systems/dynamo"
import type { Steps } from "../../../src/systems/dynamo/algorithm/host.ts"
import { type Row, type VersionVector, valuesOf } from "../../../src/systems/dynamo/algorithm/versions.ts"
import type { Context } from "../../../src/systems/dynamo/designs/choices.ts"
import { goldenScripts } from "../golden.ts"
import { Cluster, type Message } from "./cluster.ts"

const formatVector = (vector: VersionVector): string =>
  `{${Object.entries(vector)
    .filter(([, counter]) => counter > 0)
    .map((entry) => entry.join(":"))
    .sort()
    .join(" ")}}`

/** A sibling is printed as value@dot, and the row's version vector follows in braces. */
const formatRow = ({ siblings, vector }: Row): string =>
  `${siblings.map(({ value, node, counter }) => `${value}@${node}:${counter}`).join(" ") || "tombstone"} ${formatVector(vector)}`

const settingsOf = (all: Readonly<Record<string, { readonly default: unknown }>>, given: readonly string[][]) =>
  Object.fromEntries(
    Object.entries(all).map(([name, { default: fallback }]) => {
      const value = given.find(([each]) => each === name)?.[1] ?? fallback
      return [name, typeof fallback === "number" ? Number(value) : value]
    }),
  )

const clusterOf = (words: readonly string[]): Cluster => {
  const given = words.map((word) => word.split("="))
  const [parameters, design] = [settingsOf(dynamo.parameters, given), settingsOf(dynamo.designs, given)]
  return new Cluster(parameters as Context["parameters"], design as Context["design"])
}

goldenScripts(new URL("scripts/", import.meta.url), (print) => {
  let cluster = clusterOf([])
  /** The version vector of each client's last read. */
  const contexts = new Map<string, VersionVector>()
  const node = (id: string) => cluster.get(id).node
  const run = <A>(steps: () => Steps<A>) => cluster.run(Effect.gen(steps))
  const each =
    (task: (id: string) => Steps<void>) =>
    (...ids: string[]) => {
      for (const id of ids) run(() => task(id))
    }
  const write = (client: string, id: string, key: string, value: number | null) =>
    print(run(() => node(id).write({ key, value, context: contexts.get(client) ?? {} })) ? "acknowledged" : "no quorum")
  const formatRequest = ({ from, to, request }: Message) => `${from} -> ${to} ${dynamo.format(request)}`
  const cut = (one: string, other: string) => void cluster.cut.add(`${one} ${other}`).add(`${other} ${one}`)

  return {
    /** `cluster [PARAMETER=VALUE…] [CHOICE=VALUE…]` starts new nodes. */
    cluster: (...words) => {
      cluster = clusterOf(words)
      contexts.clear()
    },
    /** `ring KEY` prints the preference list of a key. */
    ring: (key) => {
      const [all, owners] = [node("n1").preferenceList(key), node("n1").owners(key)]
      print(`owners: ${owners.join(" ")}, stand-ins: ${all.slice(owners.length).join(" ") || "none"}`)
    },
    /** `disks KEY` prints what each node stores of a key, and its horizon. */
    disks: (key) => {
      for (const id of cluster.ids) {
        const { node, disk } = cluster.get(id)
        const row = disk.rows.get(key)
        const parts = [
          ...(node.owners(key).includes(id) ? [row ? formatRow(row) : "no row"] : []),
          ...node.hints.flatMap((hint) => (hint.key === key ? `hint for ${hint.owner}: ${formatRow(hint.row)}` : [])),
          ...(Object.keys(disk.horizon).length > 0 ? [`horizon ${formatVector(disk.horizon)}`] : []),
        ]
        if (parts.length > 0) print(`${id} ${parts.join(", ")}`)
      }
    },
    /** `opinions MEMBER` prints what each node believes about a member. */
    opinions: (member) => {
      const opinions = cluster.ids.map((id) => ({ id, ...node(id).membership.opinionOf(member) }))
      print(opinions.map(({ id, status, incarnation }) => `${id}: ${status} ${incarnation}`).join(", "))
    },

    // Clients: `get CLIENT COORDINATOR KEY`, `put CLIENT COORDINATOR KEY VALUE` and `delete CLIENT COORDINATOR KEY`.
    // A write carries the context of the client's last read.
    get: (client, id, key) => {
      const row = run(() => node(id).read(key))?.value
      if (row !== undefined) contexts.set(client, row.vector)
      print(row ? `${valuesOf(row).join(" and ") || "no value"}, context ${formatVector(row.vector)}` : "no quorum")
    },
    put: (client, id, key, value) => write(client, id, key, Number(value)),
    delete: (client, id, key) => write(client, id, key, null),

    // Background work. Each named node runs one round, in this order.
    probe: each((id) => node(id).membership.probeNext()),
    handoff: each((id) => node(id).handOff()),
    collect: each((id) => node(id).collectTombstones()),
    /** `sync NODE PEER…` runs a round of anti-entropy, in which the node pulls from each peer. */
    sync: (id, ...peers) => each((peer) => node(id).syncWith(peer))(...peers),
    /** Advances all clocks by some milliseconds, or sets them back. */
    wait: (millis) => {
      cluster.now += Number(millis)
    },

    // The network and crashes
    /** `trace on` prints every request between nodes when its response arrives, until `trace off`. */
    trace: (mode) => {
      cluster.onExchange = (message, response) => {
        if (mode === "on")
          print(`${formatRequest(message)}: ${response === undefined ? "timeout" : dynamo.format(response)}`)
      }
    },
    /** `cut NODE NODE` breaks one link, and `partition NODE…` separates these nodes from the others, until `heal`. */
    cut,
    partition: (...ids) => {
      for (const id of ids) for (const other of cluster.ids) if (!ids.includes(other)) cut(id, other)
    },
    /** `delay FROM TO` holds the requests on a link back, until `heal`. They arrive on `release`. */
    delay: (from, to) => void cluster.slow.add(`${from} ${to}`),
    heal: () => {
      cluster.cut.clear()
      cluster.slow.clear()
    },
    release: () => {
      for (const message of cluster.delayed.splice(0)) {
        print(formatRequest(message))
        cluster.run(cluster.handle(message))
      }
    },
    /** The node crashes, and starts again with what is on its disk. */
    restart: (id) => cluster.start(id, cluster.get(id).disk),
  }
})
