/** The board of a system that defines none: a column for each role in call order, the state of each node, and a tally of calls. */
import {
  type BoardWatch,
  type Box,
  type Column,
  clientsBox,
  isTcpUpkeep,
  type LiveBoard,
  type Row,
  type ShownItem,
  type ShownState,
  type System,
  traceEntries,
} from "#kit"
import { type Input, inPart, Run, type Scenario } from "#run"
import { Kind } from "#sim"
import { MessageKind } from "#world"
import type { Cluster, Member } from "./cluster.ts"

/** What the start of a run without faults shows about a scenario. It fixes the columns in advance, so that boxes never move. */
export interface Survey {
  /** The distance of each role from the clients, in requests. A role is qualified by its part. */
  readonly depths: ReadonlyMap<string, number>
  /** The length of the workload, in milliseconds. */
  readonly duration: number
}

const surveyedEntries = 3000
const maxColumns = 4
const surveys = new WeakMap<Scenario, { readonly key: string; readonly survey: Survey }>()

const roleOf = ({ part, role, client }: Omit<Member, "name" | "index">) => inPart(part, client ? "client" : role)

export const surveyOf = (scenario: Scenario, input: Input): Survey => {
  const key = JSON.stringify([input.seed, input.size])
  const known = surveys.get(scenario)
  if (known?.key === key) return known.survey
  const run = new Run(scenario, { ...input, faults: [] }, { only: "", digest: false, metrics: false })
  while (!run.ended && run.trace.length < surveyedEntries && run.now < input.calmAt) run.advance(input.calmAt, 200)
  run.stop()
  const roles = run.nodeInfos.map(roleOf)
  /** For each role, the roles to which it has sent a request before it received one from them. */
  const callees = new Map(roles.map((role) => [role, new Set<string>()]))
  for (const { kind, node, peer, detail } of run.trace) {
    const [from = "", to = ""] = [roles[node], roles[peer]]
    const isLocal = run.nodeInfos[node]?.part === run.nodeInfos[peer]?.part && from !== to
    if (kind === Kind.send && detail !== MessageKind.answer && isLocal && !callees.get(to)?.has(from))
      callees.get(from)?.add(to)
  }
  const isCalled = (role: string) => [...callees.values()].some((some) => some.has(role))
  const clients = run.nodeInfos.filter(({ client }) => client).map(roleOf)
  const senders = roles.filter((role) => callees.get(role)?.size && !isCalled(role))
  const depths = new Map([...clients, ...senders].map((role) => [role, 0]))
  // The iteration also visits the roles that it adds, so this is a breadth-first search.
  for (const [role, depth] of depths)
    for (const callee of callees.get(role) ?? []) if (!depths.has(callee)) depths.set(callee, depth + 1)
  const survey = { depths, duration: scenario.script(input.seed).calmAt / 1000 }
  surveys.set(scenario, { key, survey })
  return survey
}

const looks = {
  kept: { glyph: "●", colour: "ok" },
  new: { glyph: "○", colour: "warn" },
  held: { glyph: "◆", colour: "accent" },
  wrong: { glyph: "✗", colour: "bad" },
} as const

/** The widest label of a cell, in characters. A log with wider entries is drawn as a list. */
const maxCellLabel = 7

/** The rows of one of a node's collections. `isStale` tells whether another node has a newer version of an item. */
const rowsOf = ({ name, as, items }: ShownState, isStale: (item: ShownItem) => boolean): readonly Row[] => {
  const recent = items.slice(-60)
  if (as === "pile") {
    const stale = items.filter(isStale).length
    const cells = items.map((item) => (isStale(item) ? ({ glyph: "≠", colour: "bad" } as const) : looks[item.is]))
    const count: Row = { left: [[name]], right: [[`${items.length}`], [stale > 0 ? `, ${stale} stale` : "", "bad"]] }
    return [count, { cells, lines: 3 }]
  }
  if (as === "cells" && recent.every(({ label }) => label.length <= maxCellLabel)) {
    const cells = items.map(({ is, label }) => ({ ...looks[is], glyph: `${looks[is].glyph}${label}` }))
    return [{ cells, order: "log", lines: 4 }]
  }
  return (as === "cells" ? items.toReversed() : items).map(({ key, label, is, share, holder }): Row => {
    if (holder !== undefined)
      return { left: [[[`${key} waits for ${label}, held by ${holder}`, `${key} waits for ${holder}`], "warn"]] }
    if (share !== undefined)
      return {
        left: [[`${key} `]],
        meter: [[Math.min(1, share), share > 1 ? "bad" : "accent"]],
        right: [[` ${label}`]],
      }
    const { glyph, colour } = looks[is]
    const value: Row["right"] = [is === "kept" ? [label, "strong"] : [`${glyph} ${label}`, colour]]
    return { left: [[as === "cells" ? [`${name} ${key}`, key] : key, "dim"]], right: value, isPinned: is === "wrong" }
  })
}

export const defaultBoard = (
  { on, keep, parameters }: BoardWatch,
  cluster: Cluster,
  system: Pick<System, "format">,
  { depths, duration }: Survey,
): LiveBoard => {
  /** For each node, how many requests it has received, and the latest ones. */
  const received = keep(new Map<string, { readonly count: number; readonly latest: readonly unknown[] }>())
  on(traceEntries(Kind.deliver), ({ detail, value }, { node }) => {
    if (detail === MessageKind.answer || isTcpUpkeep(value)) return
    const { count = 0, latest = [] } = received.get(node) ?? {}
    received.set(node, Object.freeze({ count: count + 1, latest: [value, ...latest.slice(0, 3)] }))
  })
  const sent = keep(new Map<string, number>())
  on(
    traceEntries(Kind.send),
    ({ value }, { node }) => void sent.set(node, (sent.get(node) ?? 0) + Number(!isTcpUpkeep(value))),
  )
  const servers = [...cluster.members.values()].filter(({ client }) => !client)
  const hasClients = cluster.nodes("client").length > 0
  const deepest = Math.max(1, ...servers.map((each) => depths.get(roleOf(each)) ?? 0))
  const byDepth = Map.groupBy(servers, (each) => Math.min(maxColumns - 1, depths.get(roleOf(each)) ?? deepest))
  const stages = [...new Set([...(hasClients ? [0] : []), ...byDepth.keys()])].sort((a, b) => a - b)

  const draw = () => {
    const models = new Map(servers.map(({ name, index }) => [name, cluster.picture?.node(index)]))
    const newest = new Map<string, number>()
    for (const { name, items } of [...models.values()].flatMap((model) => model?.holds ?? []))
      for (const { key, version } of items)
        if (version !== undefined) newest.set(`${name} ${key}`, Math.max(version, newest.get(`${name} ${key}`) ?? 0))
    const boxOf = ({ name: id }: Member): Box => {
      const { holds = [], role = "" } = models.get(id) ?? {}
      const isStale = (name: string) => (item: ShownItem) =>
        item.version !== undefined && item.version < (newest.get(`${name} ${item.key}`) ?? 0)
      const state = holds.flatMap((each) => (each.items.length === 0 ? [] : rowsOf(each, isStale(each.name))))
      // A node that reports no state shows its traffic instead.
      const { count = 0, latest = [] } = received.get(id) ?? {}
      const traffic = (): readonly Row[] => [
        {
          left: [
            [
              [`${count} received, ${sent.get(id) ?? 0} sent`, `${count} in, ${sent.get(id) ?? 0} out`, `${count} in`],
              "dim",
            ],
          ],
        },
        ...latest.map((message): Row => ({ left: [[system.format(message, undefined, parameters)]], drop: 1 })),
      ]
      return { id, note: role, rows: [{ list: state.length > 0 ? state : traffic(), lines: 7 }] }
    }
    const columns = stages.map((depth): Column => {
      const own = byDepth.get(depth) ?? []
      const clients = depth === 0 && hasClients ? [clientsBox(cluster)] : []
      const roles = [...clients.map(({ id }) => id), ...new Set(own.map(({ role }) => role))]
      const weight = own.length > 0 ? 5 : stages.length > 2 ? 3 : 2
      return { title: [roles.join(", "), `${roles[0]} …`, ""], weight, boxes: [...clients, ...own.map(boxOf)] }
    })
    return { tally: cluster.tallies[0], columns, wires: "any" } as const
  }
  return { draw, crossing: Math.max(100, duration / 100) }
}
