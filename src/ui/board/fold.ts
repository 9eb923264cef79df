/** The fold of a trace into boards. It reads nothing but entries, so a board is the same after any rewind. */

import { type Entry, Kind } from "#simulator/kernel"
import {
  type Board,
  type BoardTally,
  type BoardWatch,
  type ClusterViewModel,
  type Colour,
  clone,
  isDataLoss,
  isTcpUpkeep,
  type LiveBoard,
  listen,
  type Zoom,
} from "#simulator/kit"
import { type NodeInfo, type ResolvedPart, type Run, withNamesOf } from "#simulator/run"
import { MessageKind } from "#simulator/world"
import { type Caption, crossingsRemembered, initialState, LiveCluster, type Member } from "./cluster.ts"
import { type BaselineSurvey, defaultBoard, surveyOf } from "./default-board.ts"
import { sidesOf } from "./logs.ts"

export const totalOf = ({ terms }: BoardTally): number => terms.reduce((sum, { count }) => sum + count, 0)

/** What the copies of a part's fold share. */
interface Setting {
  readonly part: ResolvedPart
  readonly members: ReadonlyMap<string, Member>
  /** The name of each node of the run, by index. A node of another part has a name that no member has. */
  readonly names: readonly string[]
  readonly survey: () => BaselineSurvey
  readonly run: Pick<Run, "input">
  /** The zoom that is drawn in place of the system's board. */
  readonly zoom?: Zoom
}

/** The state of a part's fold: the objects that were passed to `keep`, in order, and the view model. */
interface Saved {
  readonly kept: readonly object[]
  readonly picture: ClusterViewModel | undefined
}

/** The board of one part of a scenario. */
export class PartBoard {
  readonly cluster: LiveCluster
  /** Whether the system has no board of its own for these parameters. */
  readonly isDefault: boolean
  readonly #setting: Setting
  readonly #kept: object[] = []
  readonly #listeners: ((entry: Entry) => void)[][] = []
  readonly #live: LiveBoard
  #drawn: Board | undefined

  constructor(setting: Setting, saved?: Saved) {
    const { part, members, names, survey } = setting
    const { system, parameters, design } = part
    const name = (node: number) => names[node] ?? ""
    const keep = <State extends object>(initial: State): State => {
      const state = (saved?.kept[this.#kept.length] ?? initial) as State
      this.#kept.push(state)
      return state
    }
    const on: BoardWatch["on"] = (events, handle) => {
      const see = listen(events, name, handle, undefined, keep)
      for (const kind of events.kinds) this.#listeners[kind] = [...(this.#listeners[kind] ?? []), see]
    }
    const isClient = (node: number) => members.get(name(node))?.client === true
    const picture = saved?.picture ?? system.picture?.({ name, isClient, parameters })
    const hidden = new Set(setting.zoom && names.filter((each) => !members.has(each)))
    const cluster = new LiveCluster(members, keep(initialState()), picture, hidden)
    const watch = { on, keep, say: cluster.say, countRequest: cluster.countRequest, cluster, parameters, design }
    const own = (setting.zoom ?? system).board?.(watch)
    this.#setting = setting
    this.cluster = cluster
    this.isDefault = own === undefined
    this.#live = own ?? defaultBoard(cluster, survey())
    const overdue = 1000 * (this.#live.overdue ?? Math.max(150, (1.5 * this.crossing) / 1000))
    cluster.state.requests.timing = { interval: 2 * this.crossing, overdue }
  }

  /** The name of the part. It is empty if the scenario has only one. */
  get name(): string {
    return this.#setting.part.as
  }

  /** How long a message stays visible at its receiver, in simulated microseconds. */
  get crossing(): number {
    return (this.#live.crossing ?? 100) * 1000
  }

  /** The title of a zoom. Any other board has none. */
  get title(): string | undefined {
    return this.#setting.zoom?.title
  }

  get zooms(): readonly Zoom[] {
    return this.#live.zooms ?? []
  }

  /** One of the `zooms`, before the first entry of the run. */
  zoom(index: number): PartBoard | undefined {
    const zoom = this.zooms[index]
    const members = new Map(
      [...this.#setting.members].filter(([name]) => zoom?.nodes.concat(zoom.others).includes(name)),
    )
    return zoom && new PartBoard({ ...this.#setting, members, zoom })
  }

  /** What the user can select, in reading order: the regions of a grid, or else the ids of nodes. A zoom has only those that it draws. */
  get order(): readonly string[] {
    const {
      board,
      cluster: { members },
    } = this
    const drawn = board.columns.flatMap(({ boxes = [], logs }) =>
      logs === undefined
        ? boxes.flatMap(({ id, nodes = [id] }) => nodes)
        : [...sidesOf(logs, this.cluster).flat(), ...logs.clients].map(({ node }) => node),
    )
    const servers = [...members.values()].flatMap(({ name, client }) => (client || this.title ? [] : name))
    return board.regions ?? [...new Set([...drawn, ...servers])].flatMap((name) => members.get(name)?.id ?? [])
  }

  copy(size?: { values: number }): PartBoard {
    return new PartBoard(this.#setting, { kept: clone(this.#kept, size), picture: this.cluster.picture?.copy() })
  }

  reach(at: number): void {
    if (at !== this.cluster.state.micros) this.#drawn = undefined
    this.cluster.state.micros = at
  }

  see(entry: Entry): void {
    const { kind, node, peer, at, n, value, detail } = entry
    const { members, names } = this.#setting
    const member = members.get(names[node] ?? "")
    this.reach(at)
    this.#drawn = undefined
    this.cluster.see(entry, member)
    if (member === undefined && node >= 0) return
    for (const see of this.#listeners[kind] ?? []) see(entry)
    if (kind === Kind.fact && isDataLoss(value) && value.how !== "expired")
      this.cluster.say(withNamesOf(this.#setting.run.input, `${member?.id} ${value.text}.`), "warn")
    if (kind !== Kind.send || member === undefined) return
    const [from, to] = [member.name, names[peer] ?? ""]
    const { flow } = this.#live
    const isRequest = detail !== MessageKind.answer && !isTcpUpkeep(value)
    const drawn = flow === undefined ? isRequest && {} : flow(value ?? {}, from, to)
    if (drawn) this.cluster.send(n, { from, to, ...drawn, at }, crossingsRemembered * this.crossing)
  }

  /** The board at the latest time. Its tally is never empty. */
  get board(): Board {
    if (this.#drawn !== undefined) return this.#drawn
    const board = this.#live.draw()
    const tally = [board.tally, ...this.cluster.tallies].find((each) => totalOf(each) > 0) ?? board.tally
    this.#drawn = withNamesOf(this.#setting.run.input, { ...board, tally })
    return this.#drawn
  }
}

/** The boards of a run, one for each part. Pass it every entry of the trace. Copies serve as snapshots. */
export class Boards {
  readonly parts: readonly PartBoard[]

  private constructor(parts: readonly PartBoard[]) {
    this.parts = parts
  }

  /** The boards before the first entry of a run. */
  static of(run: Pick<Run, "scenario" | "input" | "parts" | "nodeInfos">): Boards {
    const boardOf = (part: ResolvedPart) => {
      const nameOf = ({ id, part: as }: NodeInfo) => (as !== part.as ? `/${id}` : as ? id.slice(as.length + 1) : id)
      const all = run.nodeInfos.map((node, index) => ({ ...node, index, name: nameOf(node) }))
      const members = new Map(all.flatMap((each) => (each.part === part.as ? [[each.name, each] as const] : [])))
      const { scenario, input } = run
      let survey: BaselineSurvey | undefined
      const names = all.map(({ name }) => name)
      return new PartBoard({ part, members, names, run, survey: () => (survey ??= surveyOf(scenario, input)) })
    }
    return new Boards(run.parts.map(boardOf))
  }

  see(entry: Entry): void {
    for (const part of this.parts) part.see(entry)
  }

  /** Advances the time to `at` microseconds without an entry, which moves the messages. */
  reach(at: number): void {
    for (const part of this.parts) part.reach(at)
  }

  /** It adds the number of copied values to `size`. */
  copy(size?: { values: number }): Boards {
    return new Boards(this.parts.map((part) => part.copy(size)))
  }

  /** The most recent captions of all parts, oldest first. */
  get captions(): readonly Caption[] {
    const all = this.parts.flatMap(({ cluster }) => cluster.state.captions)
    const unique = new Map(all.map((caption) => [`${caption.at} ${caption.text}`, caption]))
    // Every part reports the end of a fault. A part that adds what is still down takes precedence.
    const isExtended = ({ at, text }: Caption) => all.some((each) => each.at === at && each.text.startsWith(`${text} `))
    return [...unique.values()].filter((each) => !isExtended(each)).sort((a, b) => a.at - b.at)
  }

  /** The colour of the worst term that any tally counts, for a time line. Requests that are overdue or have just failed make it `warn`. */
  get health(): "ok" | "warn" | "bad" {
    const counts = (colour: Colour) =>
      this.parts.some(({ board }) => board.tally.terms.some((term) => term.count > 0 && term.colour === colour))
    const isDegraded = this.parts.some(({ cluster: { state } }) =>
      state.requests.latest(state.micros, 1).some(({ failed, waiting }) => failed + waiting > 0),
    )
    return counts("bad") ? "bad" : counts("warn") || isDegraded ? "warn" : "ok"
  }

  /** What the user can select in all parts, in reading order. */
  get order(): readonly string[] {
    return this.parts.flatMap(({ order }) => order)
  }
}
