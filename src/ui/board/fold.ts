/** The fold of a trace into a board. It reads nothing but entries, so a board is the same after any rewind. */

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
  type Journey,
  type LiveBoard,
  listen,
  type MessageStyle,
  type Tracker,
  type Zoom,
} from "#simulator/kit"
import { type Run, withNamesOf } from "#simulator/run"
import { MessageKind } from "#simulator/world"
import { type Caption, crossingsRemembered, initialState, LiveCluster, type Member } from "./cluster.ts"
import { type BaselineSurvey, defaultBoard, surveyOf } from "./default-board.ts"
import { rowsBySide } from "./logs.ts"
import { regionsBySide } from "./partitions.ts"
import type { StripText } from "./strip.ts"
import { type Hop, Trails } from "./trail.ts"

export const isAlarming = ({ terms }: BoardTally): boolean =>
  terms.some(({ count, colour }) => count > 0 && colour === "bad")

export const totalOf = ({ terms }: BoardTally): number => terms.reduce((sum, { count }) => sum + count, 0)

export type NamedJourney = Journey & { readonly name: string }

/** What the copies of a fold share. */
interface Setting {
  /** The nodes and clients that the board shows, by id. */
  readonly members: ReadonlyMap<string, Member>
  readonly survey: () => BaselineSurvey
  readonly run: Pick<Run, "input" | "setup" | "nodeInfos">
  /** The zoom that is drawn in place of the system's board. */
  readonly zoom?: Zoom
}

/** The state of a fold: the objects that were passed to `keep`, in order, and the view model. */
interface Saved {
  readonly kept: readonly object[]
  readonly picture: ClusterViewModel | undefined
}

/** The board of a run, or one of its zooms. */
export class RunBoard {
  readonly cluster: LiveCluster
  /** Whether the system has no board of its own for these parameters. */
  readonly isDefault: boolean
  readonly #setting: Setting
  readonly #kept: object[] = []
  readonly #listeners: ((entry: Entry) => void)[][] = []
  readonly #live: LiveBoard
  readonly #trails: Trails
  #drawn: Board | undefined

  /** The board before the first entry of a run. */
  static of(run: Setting["run"] & Pick<Run, "scenario">): RunBoard {
    const { scenario, input, nodeInfos } = run
    const members = new Map(nodeInfos.map((node, index) => [node.id, { ...node, index }]))
    let survey: BaselineSurvey | undefined
    return new RunBoard({ members, run, survey: () => (survey ??= surveyOf(scenario, input)) })
  }

  private constructor(setting: Setting, saved?: Saved) {
    const { members, run, survey } = setting
    const { system, parameters, design } = run.setup
    const name = (node: number) => run.nodeInfos[node]?.id ?? ""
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
    const hidden = new Set(run.nodeInfos.flatMap(({ id }) => (members.has(id) ? [] : id)))
    const cluster = new LiveCluster(members, keep(initialState()), picture, hidden)
    this.#trails = keep(new Trails())
    const watch = { on, keep, say: cluster.say, countRequest: cluster.countRequest, cluster, parameters, design }
    const own = (setting.zoom ?? system).board?.(watch)
    this.#setting = setting
    this.cluster = cluster
    this.isDefault = own === undefined
    this.#live = own ?? defaultBoard(cluster, survey())
    const overdue = 1000 * (this.#live.overdue ?? Math.max(150, (1.5 * this.crossing) / 1000))
    cluster.state.requests.timing = { interval: 2 * this.crossing, overdue }
    cluster.countedCalls = this.#live.strip?.calls
  }

  /** How long a dot takes for its wire at the normal speed, in simulated microseconds. */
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
  zoom(index: number): RunBoard | undefined {
    const zoom = this.zooms[index]
    const members = new Map([...this.#setting.members].filter(([id]) => zoom?.nodes.concat(zoom.others).includes(id)))
    return zoom && new RunBoard({ ...this.#setting, members, zoom })
  }

  /** What the user can select, in reading order: the regions of a grid, or else the ids of nodes. A zoom has only those that it draws. */
  get order(): readonly string[] {
    const { model } = this
    if (model.regions !== undefined) return regionsBySide(model.regions, this.cluster).flat()
    const { members } = this.cluster
    const drawn = model.columns.flatMap(({ boxes = [], logs }) =>
      logs === undefined
        ? boxes.flatMap(this.cluster.nodesOf)
        : [...rowsBySide(logs, this.cluster).flat(), ...logs.clients].map(({ node }) => node),
    )
    const servers = [...members.values()].flatMap(({ id, client }) => (client || this.title ? [] : id))
    return [...new Set([...drawn, ...servers])].filter((id) => members.has(id))
  }

  /** It adds the number of copied values to `size`. */
  copy(size?: { values: number }): RunBoard {
    return new RunBoard(this.#setting, { kept: clone(this.#kept, size), picture: this.cluster.picture?.copy() })
  }

  /** Advances the time to `at` microseconds without an entry, which moves the messages. */
  reach(at: number): void {
    if (at !== this.cluster.state.micros) this.#drawn = undefined
    this.cluster.state.micros = at
  }

  see(entry: Entry): void {
    const { kind, node, peer, at, n, value, detail } = entry
    const { members, run } = this.#setting
    const member = members.get(run.nodeInfos[node]?.id ?? "")
    this.reach(at)
    this.#drawn = undefined
    this.cluster.see(entry, member)
    if (kind === Kind.deliver || kind === Kind.drop) this.#trails.end(n, at, kind === Kind.deliver)
    if (member === undefined && node >= 0) return
    for (const see of this.#listeners[kind] ?? []) see(entry)
    if (kind === Kind.fact && isDataLoss(value) && value.how !== "expired")
      this.cluster.say(`${member?.id} ${value.text}.`, "warn")
    if (kind !== Kind.send || member === undefined) return
    const [from, to] = [member.id, run.nodeInfos[peer]?.id ?? ""]
    const { flow } = this.#live
    const isRequest = detail !== MessageKind.answer && !isTcpUpkeep(value)
    const drawn: MessageStyle | undefined =
      flow === undefined ? (isRequest ? {} : undefined) : flow(value ?? {}, from, to)
    if (drawn?.leg) this.#trails.send(n, { from, to, at }, drawn.leg)
    if (drawn) this.cluster.send({ id: n, from, to, ...drawn, at }, crossingsRemembered * this.crossing)
  }

  /** What the board shows at the latest time. Its tally is never empty. */
  get model(): Board {
    this.#drawn ??= this.following(undefined)
    return this.#drawn
  }

  /** The words of the strip of requests. */
  get strip(): StripText {
    const { cluster, model } = this
    const reason = this.withNames(cluster.state.requests.reasonAt(cluster.state.micros))
    return { label: this.#live.strip?.label ?? "latency", reason, cause: cluster.lackOfMajority(model.majorities) }
  }

  /** The `model` with the wire of one request. Without an id, the board chooses the request. */
  following(id: string | undefined): Board {
    const board = this.#live.draw(id)
    const tally = [board.tally, ...this.cluster.tallies].find((each) => totalOf(each) > 0) ?? board.tally
    return { ...this.withNames({ ...board, tally }), followed: board.followed }
  }

  /** The messages of the request that a model follows, in the order of its path. Each dot takes at least `travelTime` microseconds. */
  trailOf({ followed }: Board, travelTime = 0): readonly Hop[] {
    if (followed === undefined) return []
    const unsent = (followed.unsent ?? []).map(([from, to]): Hop => ({ from, to, state: "unsent" }))
    return [...unsent, ...this.#trails.of(followed.id, this.cluster.state.micros, travelTime)]
  }

  get tracker(): Tracker | undefined {
    return this.#live.tracker
  }

  /** The `tracker`'s journey of a request, with the `name` that the request has on the screen. */
  journeyOf(id: string | undefined): NamedJourney | undefined {
    const journey = this.tracker?.journeyOf(id)
    return journey && { ...this.withNames({ ...journey, name: journey.id }), id: journey.id }
  }

  /** Replaces the ids of generated operations in plain data by short names. */
  withNames<A>(data: A): A {
    return withNamesOf(this.#setting.run.input, data)
  }

  /** The tally of this board, or of one of its zooms at the same time. */
  tallyOf(shown: RunBoard): BoardTally {
    const shared = this.zooms.find(({ title }) => title === shown.title)?.tally?.()
    const isShared = shared !== undefined && totalOf(shared) > 0 && !isAlarming(shown.#live.draw().tally)
    return isShared ? shared : shown.model.tally
  }

  /** The most recent captions, oldest first. */
  get captions(): readonly Caption[] {
    return this.cluster.state.captions
  }

  /** The colour of the worst term that the tally counts, for a time line. Requests that are overdue or have just failed make it `warn`. */
  get health(): "ok" | "warn" | "bad" {
    const { model, cluster } = this
    const counts = (colour: Colour) => model.tally.terms.some((term) => term.count > 0 && term.colour === colour)
    const latest = cluster.state.requests.latest(cluster.state.micros, 1)
    return counts("bad")
      ? "bad"
      : counts("warn") || latest.some(({ failed, waiting }) => failed + waiting > 0)
        ? "warn"
        : "ok"
  }
}
