/** The board of the leaderless store: clients, the owners of one key, and the stand-ins that keep hints for them. */
import {
  type BoardCell,
  type BoardRow,
  type BoardSpec,
  type Box,
  calls,
  entryOf,
  exits,
  facts,
  plural,
  returns,
  sentRequests,
  type TextSpan,
  wipes,
} from "#simulator/kit"
import { preferenceLists } from "../algorithm/dynamo.ts"
import { Detected, Repaired, Writing } from "../algorithm/facts.ts"
import { Calls, NodeRpcs } from "../algorithm/messages.ts"
import { copies, formatValues, formatWrite, type Write, Writes, watchDisks } from "../invariants/observations.ts"
import { observeQuorums } from "./quorums.ts"

/** The states of an owner's copy of a key. Its row and the tally use the same words. */
const states = {
  current: [["up to date", "current"], "ok"],
  ahead: [["unacknowledged", "new"], "info"],
  away: [["unreachable", "away"], "warn"],
  stale: ["stale", "warn"],
} as const satisfies Record<string, TextSpan>

/** Whether values include a write, or one that replaces it. A delete leaves no value to look for. */
const reflects = (values: readonly number[], write: Write): boolean => {
  const later = new Set([write])
  for (const { replacedBy } of later) for (const each of replacedBy) later.add(each)
  return [...later].some(({ value }) => value === null || values.includes(value))
}

const nameOfCall = { get: "read", put: "write", delete: "delete" } as const

/** The latest call of a client. */
interface LatestCall {
  isUpdate?: boolean
  write?: string
  result?: BoardRow
  /** When it began, and what was acknowledged and what was last read by then. */
  since?: number
  required?: readonly Write[]
  alreadyRead?: readonly Write[] | undefined
  /** The owners that lacked an acknowledged write at that time. */
  behind?: readonly string[]
  isStale?: boolean
}

export const board: BoardSpec = (watch) => {
  const { on, keep, say, cluster } = watch
  const { n = 1, r = 1, w = 1 } = watch.parameters
  const listOf = preferenceLists(cluster.nodes("replica"))
  const ownersOf = (key: string) => listOf(key).slice(0, n)
  /** The keys of all calls. The columns follow the first, which is x unless the first call gives its key a longer name. */
  const keys = keep(new Set<string>())
  const writes = new Writes(watch)
  /** The hints that are waiting, as `holder owner key`. */
  const hinted = keep(new Set<string>())
  const disks = watchDisks(watch)
  const quorums = observeQuorums(watch)
  const doubts = keep(new Map<string, Set<string>>())
  const clients = keep(new Map<string, LatestCall>())
  /** By key: the writes that the latest read has returned. */
  const lastRead = keep(new Map<string, readonly Write[]>())

  /** Whether some values lack an acknowledged write, or include one that was obsolete at a time. */
  const isStale = (values: readonly number[], required: readonly Write[], time = Number.POSITIVE_INFINITY): boolean =>
    required.some((write) => !reflects(values, write)) ||
    values.some((value) => (writes.byValue.get(value)?.obsoletedBy?.acknowledged?.time ?? time) < time)
  const valuesOn = (node: string, owner: string, key: string) => disks.get(key)?.get(`${node} ${owner}`)?.values ?? []
  const isBehind = (id: string, key: string) => isStale(valuesOn(id, id, key), writes.current(key))
  const hints = () => [...hinted].map((hint) => hint.split(" ") as [holder: string, owner: string, key: string])

  on(exits, (_, { node }) => void doubts.delete(node))
  on(wipes, (_, { node }) => {
    for (const hint of hinted) if (hint.startsWith(`${node} `)) hinted.delete(hint)
  })
  on(facts(Detected), ({ member, status }, { node }) => {
    entryOf(doubts, node, new Set())[status === "alive" ? "delete" : "add"](member)
  })
  on(facts(Repaired), ({ key, from }, { node }) => say(`Anti-entropy repairs ${key} on ${node}, from ${from}.`, "ok"))
  on(copies, ({ key, owner, row }, { node }) => {
    if (owner === node) return
    if (Object.keys(row.vector).length > 0) hinted.add(`${node} ${owner} ${key}`)
    else if (hinted.delete(`${node} ${owner} ${key}`)) say(`${node} hands its hint for ${key} over to ${owner}.`, "ok")
  })
  on(calls(Calls), ({ call: { _tag, key } }, { node, time }) => {
    if (keys.size === 0 && key === "y") keys.add("x")
    keys.add(key)
    const required = writes.current(key)
    const behind = ownersOf(key).filter((id) => isBehind(id, key))
    clients.set(node, { isUpdate: _tag !== "get", since: time, required, alreadyRead: lastRead.get(key), behind })
  })
  on(facts(Writing), (write, { node }) => void Object.assign(entryOf(clients, node, {}), { write: formatWrite(write) }))
  on(sentRequests(NodeRpcs, "hint"), ({ request: { key, owner } }, { node }) => {
    if (!hints().some((hint) => hint[1] === owner))
      say(`${node} sends ${key} to a stand-in, as a hint for ${owner}.`, "warn")
  })
  const showRead = (node: string, key: string, values: readonly number[]): void => {
    const client = entryOf(clients, node, {})
    const text = formatValues(key, values)
    client.isStale = isStale(values, client.required ?? [], client.since)
    const missed = client.alreadyRead?.find((write) => !reflects(values, write))
    const flaw = client.isStale ? "stale" : missed && `misses ${missed.value}`
    client.result = {
      left: [[[`read ${text}`, text], flaw ? "bad" : "plain", "bold"]],
      right: [flaw ? [[`✗ ${flaw}`, "✗"], "bad"] : ["✔", "ok"]],
    }
    if (client.isStale) say(`${node} reads ${text}, which misses an acknowledged write.`, "bad")
    else if (missed) say(`${node} reads ${text}, although an earlier read has returned ${missed.value}.`, "bad")
    const returned = values.flatMap((value) => writes.byValue.get(value) ?? [])
    lastRead.set(key, returned)
  }
  on(returns(Calls), ({ call: { _tag, key }, outcome }, { node }) => {
    const client = entryOf(clients, node, {})
    const what = nameOfCall[_tag]
    if (outcome._tag !== "ok") {
      const isSent = client.write !== undefined
      const how = isSent ? "in doubt" : "failed"
      client.result = { left: [[[`${what} of ${key} ${how}`, `${what} ${how}`], "bad", "bold"]] }
      const firstPhase = client.isUpdate ? ` in its first phase, a read from R = ${plural(r, "owner")}` : ""
      const phase = quorums.get(node)?.isWritingBack
        ? `, after read repair has waited for W = ${plural(w, "copy")}`
        : firstPhase
      const outcome = isSent ? "is not acknowledged, but may still take effect" : `fails${phase}`
      say(`${node}'s ${what} of ${key} ${outcome}.`, "warn")
    } else if (Array.isArray(outcome.value)) {
      showRead(node, key, outcome.value)
    } else {
      const text = _tag === "put" ? [`wrote ${client.write}`, `${client.write}`] : `deleted ${key}`
      client.result = { left: [[text, "plain", "bold"]], right: [["✔", "ok"]] }
    }
  })

  const nodes = cluster.nodes("replica")
  const areLinked = (one: string, other: string) => !cluster.isCut(one, other) && !cluster.isCut(other, one)
  /** Whether any client can reach a node, directly or through a coordinator. */
  const isReachable = (id: string) =>
    nodes.some(
      (via) =>
        cluster.isUp(via) && areLinked(via, id) && cluster.nodes("client").some((client) => areLinked(client, via)),
    )

  const draw = () => {
    const [main = "x", ...rest] = keys
    const used = [main, ...rest.filter((key) => disks.has(key))]
    const stateOf = (id: string, key: string): keyof typeof states => {
      if (isBehind(id, key)) return "stale"
      if (!cluster.isUp(id) || !isReachable(id)) return "away"
      const values = valuesOn(id, id, key)
      const isAcknowledged =
        values.every((value) => writes.byValue.get(value)?.acknowledged !== undefined) &&
        writes.current(key).every(({ value }) => values.includes(value ?? 0))
      return isAcknowledged ? "current" : "ahead"
    }
    const replicas = used.flatMap((key) => ownersOf(key).map((id) => ({ id, key, state: stateOf(id, key) })))
    const nodeBox = (id: string, note: string): Box => {
      const own = replicas
        .filter((replica) => replica.id === id)
        .map(
          ({ key, state }): BoardRow => ({
            left: [[` ${formatValues(key, valuesOn(id, id, key))} `, states[state][1], "chip"]],
            right: [states[state]],
            isPinned: state === "stale",
          }),
        )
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
      const rows: BoardRow[] = list.length > 0 ? list : [{ left: [["no hints", "dim"]] }]
      if (cluster.isUp(id)) rows.push({ left: opinion, drop: 1 })
      return { id, note, rows: [{ drop: 3 }, { list: rows, lines: 4 }] }
    }
    const clientBox = (id: string): Box => {
      const quorum = quorums.get(id)
      if (quorum === undefined) return { id, rows: [{ left: [["no call yet", "dim"]] }, {}, { drop: 1 }, { drop: 2 }] }
      const { kind, key, coordinator, size, members, isWritingBack } = quorum
      const { status } = cluster.client(id)
      const { isUpdate, result, behind, isStale: wasStale } = clients.get(id) ?? {}
      // An update first reads the versions that it replaces.
      const isFirstPhase = isUpdate === true && kind === "read"
      const action = isFirstPhase ? [`reads ${key} to update it`, `reads ${key} first`] : `${kind}s ${key}`
      const isCutOff = !cluster.isUp(coordinator) || cluster.isCut(id, coordinator) || cluster.isCut(coordinator, id)
      const isAwaited = !result?.right
      const describeRoute = (): TextSpan => {
        // Without this, a stale read would stand beside replicas that are all up to date.
        const repaired = wasStale && behind?.find((node) => members.has(node) && !isBehind(node, key))
        if (repaired) return [[`${repaired} has caught up since`, `${repaired} was stale`], "warn"]
        if (isAwaited && isWritingBack) return [[`read repair needs W = ${w}`, `repair: W = ${w}`], "warn"]
        if (isAwaited && isCutOff) return [[`cannot reach ${coordinator}`, `via ${coordinator} ✗`], "warn"]
        // The quorum is that of the coordinator, whose response may be slow or lost.
        if (result === undefined && status[1] === "warn" && members.size >= size)
          return [[`no response from ${coordinator} yet`, `awaits ${coordinator}`], "warn"]
        return [[`coordinator: ${coordinator}`, `via ${coordinator}`], "dim"]
      }
      const route = describeRoute()
      const pending: BoardRow = { left: [[action]], right: status[1] === "warn" ? [status] : [] }
      const votes = `${members.size} of ${kind === "read" ? "R" : "W"} = ${size}`
      const others = ownersOf(key).filter((node) => !members.has(node))
      const cells = [...members, ...others].map((node): BoardCell => {
        if (!members.has(node)) return { glyph: `○${node}`, colour: "dim" }
        return { glyph: `✔${node}`, colour: ownersOf(key).includes(node) ? "ok" : "info" }
      })
      return {
        id,
        rows: [
          result ?? pending,
          {
            left: [
              [isFirstPhase ? ["its read: ", ""] : ["quorum: ", ""], "dim"],
              [
                isFirstPhase && members.size < size && !isAwaited ? "no quorum" : votes,
                members.size < size ? "warn" : "ok",
              ],
            ],
          },
          { cells, drop: 1 },
          { left: [route], drop: 2 },
        ],
      }
    }
    return {
      tally: {
        of: [`replicas of ${used.join(" and ")}`, "replicas"],
        terms: Object.entries(states).map(([name, [label, colour]]) => ({
          count: replicas.filter(({ state }) => state === name).length,
          label,
          colour,
          isOptional: name !== "current" && name !== "stale",
        })),
      },
      columns: [
        {
          title: [`Clients: R = ${r}, W = ${w}`, `R = ${r}, W = ${w}`],
          weight: 27,
          boxes: cluster.nodes("client").map(clientBox),
        },
        {
          title: `The N = ${n} owners of ${main}`,
          weight: 36,
          boxes: ownersOf(main).map((id) => nodeBox(id, `owns ${main}`)),
        },
        {
          title: [`Stand-ins for ${main}, next on the ring`, `Stand-ins for ${main}`],
          weight: 34,
          boxes: listOf(main)
            .slice(n)
            .map((id) => {
              const owned = used.find((key) => ownersOf(key).includes(id))
              return nodeBox(id, owned === undefined ? "stand-in" : `owns ${owned}`)
            }),
        },
      ],
    } as const
  }

  return {
    crossing: 120,
    flow: ({ _tag }) => {
      if (_tag === "read" || _tag === "fetch") return {}
      if (_tag === "hint") return { colour: "info" }
      return _tag === "write" || _tag === "store" ? { colour: "accent" } : undefined
    },
    draw,
  }
}
