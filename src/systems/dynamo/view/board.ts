/** The board of the leaderless store: clients, the owners of the key x, and the stand-ins that keep hints for them. */
import {
  type BoardRow,
  type BoardSpec,
  type Box,
  calls,
  entryOf,
  exits,
  facts,
  returns,
  sends,
  sentRequests,
} from "#kit"
import { preferenceLists } from "../dynamo.ts"
import { Detected, Repaired, Writing } from "../facts.ts"
import { copies, formatValues, formatWrite, type Write, Writes, watchDisks } from "../invariants/observations.ts"
import { Calls, NodeRpcs } from "../messages.ts"

const keys = ["x", "y"]

export const board: BoardSpec = (watch) => {
  const { on, keep, say, cluster } = watch
  const { n = 1, r, w } = watch.parameters
  const listOf = preferenceLists(cluster.nodes("replica"))
  const owners = new Map(keys.map((key) => [key, listOf(key).slice(0, n)]))
  const writes = new Writes(watch)
  /** The hints that are waiting, as `holder owner key`. */
  const hinted = keep(new Set<string>())
  const disks = watchDisks(watch)
  const doubts = keep(new Map<string, Set<string>>())
  /** For each client: its coordinator, its latest write, the result of its latest call, and what that call must see. */
  const clients = keep(
    new Map<string, { via?: string; write?: string; result?: BoardRow; since?: number; required?: readonly Write[] }>(),
  )

  /** Whether some values lack an acknowledged write, or include one that was obsolete at a time. */
  const isStale = (values: readonly number[], required: readonly Write[], time = Number.POSITIVE_INFINITY): boolean =>
    required.some(({ value, replacedBy }) => replacedBy.length === 0 && !values.includes(value ?? 0)) ||
    values.some((value) => (writes.byValue.get(value)?.obsoletedBy?.acknowledged?.time ?? time) < time)
  const valuesOn = (node: string, owner: string, key: string) => disks.get(key)?.get(`${node} ${owner}`)?.values ?? []
  const hints = () => [...hinted].map((hint) => hint.split(" ") as [holder: string, owner: string, key: string])

  on(exits, (_, { node }) => void doubts.delete(node))
  on(facts(Detected), ({ member, status }, { node }) => {
    entryOf(doubts, node, new Set())[status === "alive" ? "delete" : "add"](member)
  })
  on(facts(Repaired), ({ key, from }, { node }) => say(`Anti-entropy repairs ${key} on ${node}, from ${from}.`, "ok"))
  on(copies, ({ key, owner, row }, { node }) => {
    if (owner === node) return
    if (Object.keys(row.vector).length > 0) hinted.add(`${node} ${owner} ${key}`)
    else if (hinted.delete(`${node} ${owner} ${key}`)) say(`${node} hands its hint for ${key} over to ${owner}.`, "ok")
  })
  on(calls(Calls), ({ call: { key } }, { node, time }) => {
    Object.assign(entryOf(clients, node, {}), { since: time, required: writes.current(key) })
  })
  on(facts(Writing), (write, { node }) => void Object.assign(entryOf(clients, node, {}), { write: formatWrite(write) }))
  on(sentRequests(NodeRpcs, "hint"), ({ request: { key, owner } }, { node }) => {
    if (!hints().some((hint) => hint[1] === owner))
      say(`${node} cannot reach ${owner}, and sends ${key} to a stand-in.`, "warn")
  })
  on(returns(Calls), ({ call: { _tag, key }, outcome }, { node }) => {
    const client = entryOf(clients, node, {})
    const what = _tag === "get" ? "read" : _tag === "put" ? "write" : _tag
    if (outcome._tag !== "ok") {
      client.result = { left: [[[`${what} of ${key} failed`, `${what} failed`], "bad", "bold"]] }
      say(`${node} gets no quorum for its ${what} of ${key}.`, "warn")
    } else if (Array.isArray(outcome.value)) {
      const text = formatValues(key, outcome.value)
      const isWrong = isStale(outcome.value, client.required ?? [], client.since)
      client.result = {
        left: [[[`read ${text}`, text], isWrong ? "bad" : "plain", "bold"]],
        right: [isWrong ? [["✗ stale", "✗"], "bad"] : ["✔", "ok"]],
      }
      if (isWrong) say(`${node} reads ${text}, although a later write was acknowledged.`, "bad")
    } else {
      const text = _tag === "put" ? [`wrote ${client.write}`, `${client.write}`] : `deleted ${key}`
      client.result = { left: [[text, "plain", "bold"]], right: [["✔", "ok"]] }
    }
  })

  const nodes = cluster.nodes("replica")
  const isInMinority = (id: string) => nodes.filter((other) => cluster.isCut(other, id)).length > nodes.length / 2

  const draw = () => {
    const used = keys.filter((key) => key === "x" || disks.has(key))
    const isBehind = (node: string, owner: string, key: string) =>
      isStale(valuesOn(node, owner, key), writes.current(key))
    const stale = used.flatMap((key) =>
      (owners.get(key) ?? []).flatMap((id) => (isBehind(id, id, key) ? { id, key } : [])),
    )
    const covered = stale.filter(({ id, key }) =>
      hints().some(([holder, owner, of]) => owner === id && of === key && !isBehind(holder, owner, key)),
    )
    const offline = used.flatMap((key) =>
      (owners.get(key) ?? []).filter((id) => !isBehind(id, id, key) && (!cluster.isUp(id) || isInMinority(id))),
    )
    const nodeBox = (id: string, note: string): Box => {
      const own = used.flatMap((key): BoardRow[] => {
        if (!owners.get(key)?.includes(id)) return []
        const isOld = isBehind(id, id, key)
        if (key !== "x" && !isOld && valuesOn(id, id, key).length === 0) return []
        const left: BoardRow["left"] = [
          [` ${formatValues(key, valuesOn(id, id, key))} `, isOld ? "warn" : "ok", "chip"],
        ]
        const isAhead = valuesOn(id, id, key).some((value) => writes.byValue.get(value)?.acknowledged === undefined)
        const right: BoardRow["right"] = [isAhead ? [["unacknowledged", "new"], "info"] : [["up to date", "✔"], "ok"]]
        return [{ left, right: isOld ? [["stale", "warn", "bold"]] : right, isPinned: isOld }]
      })
      const held = hints().flatMap(([holder, owner, key]): BoardRow[] => {
        const left: BoardRow["left"] = [[` ${formatValues(key, valuesOn(id, owner, key))} `, "info", "chip"]]
        return holder === id ? [{ left, right: [[[`hint for ${owner}`, `for ${owner}`], "info"]], isPinned: true }] : []
      })
      const list = [...own, ...held]
      const suspects = [...(doubts.get(id) ?? [])].sort().join(" ")
      const opinion: BoardRow["left"] =
        suspects === ""
          ? [[["suspects no node", ""], "dim"]]
          : [
              ["suspects ", "dim"],
              [suspects, "warn"],
            ]
      return {
        id,
        note,
        rows: [
          { drop: 3 },
          { list: list.length > 0 ? list : [{ left: [["no hints", "dim"]] }], lines: 3 },
          { left: cluster.isUp(id) ? opinion : [], drop: 1 },
        ],
      }
    }
    const clientBox = (id: string): Box => {
      const { via, result = { left: [[via ? "no result yet" : "no call yet", "dim"]] } } = clients.get(id) ?? {}
      const { status } = cluster.client(id)
      const state: BoardRow["left"] = status[1] === "warn" ? [status] : via ? [[`through ${via}`, "dim"]] : []
      return { id, rows: [{ drop: 3 }, result, { left: state, drop: 1 }, { drop: 3 }] }
    }
    return {
      tally: {
        of: [`replicas of ${used.join(" and ")}`, "replicas"],
        terms: [
          { count: n * used.length - stale.length - offline.length, label: "up to date", colour: "ok" },
          { count: offline.length, label: "unreachable", colour: "warn", isOptional: true },
          { count: covered.length, label: ["stale with a hint", "hinted"], colour: "info", isOptional: true },
          { count: stale.length - covered.length, label: "stale", colour: "warn" },
        ],
      },
      links: [...clients]
        .flatMap(([id, { via = "" }]) => [[id, via] as const])
        .concat(hints().map(([holder, owner]) => [holder, owner])),
      columns: [
        {
          title: [`Clients: R = ${r}, W = ${w}`, `R = ${r}, W = ${w}`],
          weight: 27,
          boxes: cluster.nodes("client").map(clientBox),
        },
        {
          title: `The N = ${n} owners of x`,
          weight: 36,
          boxes: listOf("x")
            .slice(0, n)
            .map((id) => nodeBox(id, "owner")),
        },
        {
          title: ["Stand-ins, next on the ring", "Stand-ins"],
          weight: 34,
          boxes: listOf("x")
            .slice(n)
            .map((id) => nodeBox(id, "stand-in")),
        },
      ],
    } as const
  }

  on(sends, ({ to }, { node }) => void (clients.has(node) && Object.assign(entryOf(clients, node, {}), { via: to })))
  return {
    crossing: 120,
    flow: (message) => {
      const { _tag, payload } = message as { readonly _tag?: string; readonly payload?: { readonly key?: string } }
      if (payload?.key !== "x") return undefined
      if (_tag === "read" || _tag === "fetch") return {}
      return _tag === "hint"
        ? { colour: "info" }
        : _tag === "write" || _tag === "store"
          ? { colour: "accent" }
          : undefined
    },
    draw,
  }
}
