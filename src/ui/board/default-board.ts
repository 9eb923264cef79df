/** The board of a system that defines none: a column for each role in call order, the state of each node, and a tally of calls. */

import { isManual } from "#simulator/consistency"
import { Kind } from "#simulator/kernel"
import {
  type BoardCell,
  type BoardColumn,
  type BoardRow,
  type Box,
  clientsBox,
  type LiveBoard,
  type ShownItem,
  type ShownState,
} from "#simulator/kit"
import { type Input, Run, type Scenario } from "#simulator/run"
import { plural } from "#simulator/text"
import { MessageKind } from "#simulator/world"
import type { LiveCluster, Member } from "./cluster.ts"

/** What the start of a run without faults shows about a scenario. It fixes the columns in advance, so that boxes never move. */
export interface BaselineSurvey {
  /** The distance of each role from the clients, in requests. */
  readonly depths: ReadonlyMap<string, number>
  /** For each role, the roles to which it sends requests. */
  readonly callees: ReadonlyMap<string, ReadonlySet<string>>
  /** The roles whose nodes have reported any state. */
  readonly stateful: ReadonlySet<string>
  /** The clients that have calls in the workload. */
  readonly callers: ReadonlySet<string>
  /** The length of the workload, in milliseconds. */
  readonly duration: number
}

const surveyedEntries = 3000
const maxColumns = 4
/** In a column with more nodes than this, the nodes of a role without state share a box. */
const maxBoxes = 4
const surveys = new WeakMap<Scenario, { readonly key: string; readonly survey: BaselineSurvey }>()

export const surveyOf = (scenario: Scenario, input: Input): BaselineSurvey => {
  const key = JSON.stringify([input.seed, input.size])
  const known = surveys.get(scenario)
  if (known?.key === key) return known.survey
  // A quiet session has no calls yet, so the script has to show their paths.
  const { operations } = input.operations.every(({ id }) => isManual(id)) ? scenario.script(input.seed) : input
  const run = new Run(scenario, { ...input, operations, faults: [] }, { only: "", digest: false, metrics: false })
  while (!run.ended && run.trace.length < surveyedEntries && run.now < input.calmAt) run.advance(input.calmAt, 200)
  run.stop()
  const roles = run.nodeInfos.map(({ role }) => role)
  /** For each role, the roles to which it has sent a request before it received one from them. */
  const callees = new Map(roles.map((role) => [role, new Set<string>()]))
  const context = { name: (node: number) => run.nodeInfos[node]?.id ?? "", isClient: () => false }
  const picture = scenario.system.picture?.({ ...context, parameters: run.setup.parameters })
  for (const entry of run.trace) {
    const { kind, node, peer, detail } = entry
    picture?.see(entry)
    const [from = "", to = ""] = [roles[node], roles[peer]]
    if (kind === Kind.send && detail !== MessageKind.answer && peer >= 0 && from !== to && !callees.get(to)?.has(from))
      callees.get(from)?.add(to)
  }
  const isCalled = (role: string) => [...callees.values()].some((some) => some.has(role))
  const clients = run.nodeInfos.filter(({ client }) => client).map(({ role }) => role)
  const senders = roles.filter((role) => callees.get(role)?.size && !isCalled(role))
  const depths = new Map([...clients, ...senders].map((role) => [role, 0]))
  // The iteration also visits the roles that it adds, so this is a breadth-first search.
  for (const [role, depth] of depths)
    for (const callee of callees.get(role) ?? []) if (!depths.has(callee)) depths.set(callee, depth + 1)
  const stateful = new Set(roles.filter((_, node) => picture?.node(node)?.holds?.length))
  const callers = new Set(input.operations.map(({ client }) => client))
  const survey = { depths, callees, stateful, callers, duration: scenario.script(input.seed).calmAt / 1000 }
  surveys.set(scenario, { key, survey })
  return survey
}

const looks = {
  kept: { glyph: "●", colour: "ok" },
  new: { glyph: "○", colour: "warn" },
  held: { glyph: "◆", colour: "accent" },
  wrong: { glyph: "✗", colour: "bad" },
  stale: { glyph: "≠", colour: "bad" },
} as const

/** The widest label of a cell, in characters. A log with wider entries is drawn as a list. */
const maxCellLabel = 7

/** The rows of one of a node's collections. `isStale` is true if another node has a newer version of an item. */
const rowsOf = ({ name, as, items }: ShownState, isStale: (item: ShownItem) => boolean): readonly BoardRow[] => {
  const recent = items.slice(-60)
  if (as === "pile") {
    const stale = items.filter(isStale).length
    const cells = items.map((item) => looks[isStale(item) ? "stale" : item.is])
    const count: BoardRow = {
      left: [[name]],
      right: [[`${items.length}`], [stale > 0 ? `, ${stale} stale` : "", "bad"]],
    }
    return [count, { cells, lines: 3 }]
  }
  if (as === "cells" && recent.every(({ label }) => label.length <= maxCellLabel)) {
    const cells = items.map(({ is, label }) => ({ ...looks[is], glyph: `${looks[is].glyph}${label}` }))
    return [{ cells, order: "log", lines: 4 }]
  }
  return (as === "cells" ? items.toReversed() : items).map((item): BoardRow => {
    const { key, label, is, share, holder } = item
    if (holder !== undefined)
      return { left: [[[`${key} waits for ${label}, held by ${holder}`, `${key} waits for ${holder}`], "warn"]] }
    if (share !== undefined)
      return {
        left: [[`${key} `]],
        meter: [[Math.min(1, share), share > 1 ? "bad" : "accent"]],
        right: [[` ${label}`]],
      }
    const look = as === "list" && isStale(item) ? "stale" : is
    const { glyph, colour } = looks[look]
    const value: BoardRow["right"] = [look === "kept" ? [label, "strong"] : [`${glyph} ${label}`, colour]]
    return {
      left: [[as === "cells" ? [`${name} ${key}`, key] : key, "dim"]],
      right: value,
      isPinned: colour === "bad",
      lines: 3,
    }
  })
}

/** What the box of a node without state says instead: whose requests its role serves, and which roles it calls. */
const dutiesOf = (role: string, { callees, stateful }: BaselineSurvey): readonly BoardRow[] => {
  const served = [...callees].flatMap(([caller, called]) => (called.has(role) ? caller : []))
  const lines = Object.entries({ calls: [...(callees.get(role) ?? [])], serves: served }).flatMap(([verb, roles]) => {
    const names = roles.map((each) => each.replace(/^client$/, "clients"))
    return names.length === 0 ? [] : [[`${verb} ${names.join(", ")}`, `${verb} ${plural(names.length, "role")}`, verb]]
  })
  const texts = stateful.has(role) ? [["empty"]] : lines.length > 0 ? lines : [["no state to show", "–"]]
  return texts.map((text, nth) => ({ left: [[text, "dim"]], drop: nth }))
}

export const defaultBoard = (cluster: LiveCluster, survey: BaselineSurvey): LiveBoard => {
  const { depths, stateful, callers, duration } = survey
  const servers = [...cluster.members.values()].filter(({ client }) => !client)
  const hasClients = cluster.nodes("client").length > 0
  const isActive = (id: string) => callers.has(id) || cluster.state.clients.has(id)
  const deepest = Math.max(1, ...servers.map((each) => depths.get(each.role) ?? 0))
  const byDepth = Map.groupBy(servers, (each) => Math.min(maxColumns - 1, depths.get(each.role) ?? deepest))
  const stages = [...new Set([...(hasClients ? [0] : []), ...byDepth.keys()])].sort((a, b) => a - b)

  const draw = () => {
    const models = new Map(servers.map(({ id, index }) => [id, cluster.picture?.node(index)]))
    /** The newest value of each key on any node. */
    const newest = new Map<string, ShownItem & { readonly role: string }>()
    for (const { id, role } of servers)
      for (const item of models
        .get(id)
        ?.holds?.flatMap(({ as, items }) => (as === "list" || as === "pile" ? items : [])) ?? []) {
        const known = newest.get(item.key)
        if (known === undefined || (item.version ?? item.since) > (known.version ?? known.since))
          newest.set(item.key, { ...item, role })
      }
    const boxOf = (member: Member): Box => {
      const { id } = member
      const { holds = [], role = "" } = models.get(id) ?? {}
      // Without versions, only a copy in another role is compared, such as a cache's. The nodes of one role may rightly differ.
      const isStale = (item: ShownItem) => {
        const { version = 0, since, label, role } = newest.get(item.key) ?? { ...item, role: "" }
        return item.version === undefined
          ? role !== member.role && since > item.since && label !== item.label
          : item.version < version
      }
      const state = holds.flatMap((each) => (each.items.length === 0 ? [] : rowsOf(each, isStale)))
      const lines = stateful.has(member.role) || depths.get(member.role) !== 0 ? 7 : 2
      return { id, note: role, rows: [{ list: state.length > 0 ? state : dutiesOf(member.role, survey), lines }] }
    }
    const groupOf = (role: string, members: readonly Member[]): Box => {
      const nodes = members.map(({ id }) => id)
      const cells = nodes.map((node): BoardCell => ({ node, glyph: node.replace(role, "") || node, colour: "dim" }))
      return { id: role, nodes, rows: [{ cells, lines: Math.ceil(nodes.length / 4) }] }
    }
    const columns = stages.flatMap((depth): BoardColumn[] => {
      const own = byDepth.get(depth) ?? []
      const clients = depth === 0 && hasClients ? [clientsBox(cluster, isActive)] : []
      const byRole = [...Map.groupBy(own, ({ role }) => role)]
      const isCrowded = own.length + clients.length > maxBoxes && byRole.length + clients.length > 1
      const isMinor = ([, members]: (typeof byRole)[number]) =>
        isCrowded && members.length > 1 && !members.some((each) => stateful.has(each.role))
      const columnOf = (roles: typeof byRole, first: readonly Box[]): BoardColumn => {
        // A role such as `n` only names its nodes.
        const names = [...first.map(({ id }) => id), ...roles.map(([role]) => (role.length > 1 ? role : "servers"))]
        const boxes = roles.flatMap((each) => (isMinor(each) ? groupOf(...each) : each[1].map(boxOf)))
        // A long name and the mark of the selection do not fit on the border of a narrow box.
        const extra = names.some(({ length }) => length > 9) ? 1 : 0
        const weight = roles.every(isMinor) ? (stages.length > 2 ? 3 : 2) + extra : 5
        return { title: [names.join(", "), `${names[0]} …`, ""], weight, boxes: [...first, ...boxes] }
      }
      // If there is room for another column, the groups leave theirs to the nodes with state.
      const [minor, major] = [byRole.filter(isMinor), byRole.filter((each) => !isMinor(each))]
      const isSplit = depth > 0 && stages.length < 3 && minor.length > 0 && major.length > 0
      return isSplit ? [columnOf(major, []), columnOf(minor, [])] : [columnOf(byRole, clients)]
    })
    return { tally: cluster.tallies[0], columns }
  }
  return { draw, crossing: Math.max(100, duration / 100) }
}
