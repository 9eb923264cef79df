/**
 * The steps of a recorded run: all that a node does at one instant. Between two steps it does nothing that another node, a
 * disk or a client could tell, so these are the instants at which a fault can make a difference.
 *
 * Steps that read alike (`gets Append, write, sync`) after steps that read alike are a class.
 */

import { type NodeInfo, type RunResult, traceOperation, turningPointsOf } from "#run"
import { type Entry, Kind } from "#sim"
import { byClass } from "./random.ts"

/** A message, as a fault may be aimed at it. */
export interface SentMessage {
  /** `a->b#key` */
  readonly target: string
  /** What it is called, without what is in it. */
  readonly name: string
}

export interface Step {
  readonly node: string
  readonly isClient: boolean
  /** In microseconds. */
  readonly at: number
  /** What happens, without what tells it from others of its class. */
  readonly what: string
  /** What happened at this node before. */
  readonly before: string
  readonly sent: readonly SentMessage[]
  /** Whether messages arrive and nothing comes of them at once: who loses power then has lost nothing by it. */
  readonly onlyReceives: boolean
  /** Whether somebody relies on it from here on: something leaves the node, or is durable. */
  readonly isObservable: boolean
  /** Whether something changes hands, as its system sees it: another node leads, a log is cut back. */
  readonly isKeyEvent: boolean
}

/** What a message, a fact, a call or a file is called, whichever it is. */
const nameOf = (value: unknown): string => {
  if (typeof value !== "object" || value === null) return ""
  const { _tag, path, call, outcome } = value as Readonly<Record<string, unknown>>
  if (typeof _tag === "string") return _tag
  if (typeof path === "string") return path.replace(/\d+/g, "#")
  return outcome === undefined ? nameOf(call) : `${nameOf(call)} ${nameOf(outcome)}`
}

const verbs: Partial<Record<Kind, string>> = {
  [Kind.boot]: "starts",
  [Kind.send]: "sends",
  [Kind.deliver]: "gets",
  [Kind.write]: "writes",
  [Kind.sync]: "syncs",
  [Kind.call]: "calls",
  [Kind.return]: "returns",
  [Kind.fact]: "",
}

/** A step whose entries are still being read. */
interface PartialStep extends Omit<Step, "what"> {
  readonly words: Set<string>
  readonly sent: SentMessage[]
  onlyReceives: boolean
  isObservable: boolean
  isKeyEvent: boolean
}

const joinWords = (words: ReadonlySet<string>): string => [...words].join(", ")

/** What nodes and clients do before faults have stopped, in the order of time. */
export const stepsOf = (result: RunResult): readonly Step[] => {
  const { trace, world, keyOf, input } = result
  const isTurningPoint = turningPointsOf(result)
  const latest: (PartialStep | undefined)[] = []
  const steps: PartialStep[] = []
  const stepAt = (node: number, at: number): PartialStep => {
    const before = latest[node]
    if (before?.at === at) return before
    const { id, client } = world.nodes[node] as NodeInfo
    const step = {
      node: id,
      isClient: client,
      at,
      before: before === undefined ? "" : joinWords(before.words),
      words: new Set<string>(),
      sent: [],
      onlyHears: true,
      isSaid: false,
      isTurn: false,
    }
    latest[node] = step
    steps.push(step)
    return step
  }
  for (const entry of trace) {
    const { at, kind, node, peer, n, value } = entry
    if (at >= input.calmAt) break
    const verb = verbs[kind]
    if (node < 0 || verb === undefined) continue
    const step = stepAt(node, at)
    step.words.add(`${verb} ${nameOf(value)}`.trim())
    if (kind !== Kind.deliver) step.onlyReceives = false
    if (kind === Kind.send || kind === Kind.sync || kind === Kind.return) step.isObservable = true
    if (isTurningPoint(entry)) step.isKeyEvent = true
    const [to, key] = [world.nodes[peer]?.id, kind === Kind.send ? keyOf(n) : undefined]
    if (to === undefined || key === undefined) continue
    step.sent.push({ target: `${step.node}->${to}#${key}`, name: `${step.node}->${to} ${nameOf(value)}` })
  }
  return steps.map(({ words, ...step }) => ({ ...step, what: joinWords(words) }))
}

/** What answers rest on, in a recorded run: the nodes behind each, and whose disks had it by then (lineage-driven, Alvaro et al., 2015). */

/** The most answers of a recording whose past is looked for. */
const maxResponses = 100

/** What an answer to a client rests on: the nodes behind it, and the instants at which they did something for it. */
export interface ResponseLineage {
  readonly operation: string
  readonly nodes: readonly string[]
  readonly instants: readonly number[]
  readonly respondedAt: number
  /** The nodes that had synced anything by then since they had heard of the operation. */
  readonly synced: readonly string[]
}

/** The supports of answers, by class: which nodes, and which disks. */
export const lineagesOf = ({ trace, world, input }: RunResult): ReadonlyMap<string, readonly ResponseLineage[]> => {
  const nameOf = ({ node }: Entry): string => world.nodes[node]?.id ?? ""
  const answers = [...trace].filter(({ kind, at }) => kind === Kind.return && at < input.calmAt)
  const syncs = [...trace].filter(({ kind }) => kind === Kind.sync)
  const stride = Math.ceil(answers.length / maxResponses)
  return byClass(
    answers
      .filter((_, nth) => nth % stride === 0)
      .flatMap(({ index, at }): readonly (readonly [string, ResponseLineage])[] => {
        const operation = traceOperation(trace, index, index + 1)
        const steps = operation?.steps.filter(({ entry }) => world.nodes[entry.node]?.client === false) ?? []
        if (operation === undefined || steps.length === 0) return []
        const nodes = [...new Set(steps.map(({ entry }) => nameOf(entry)))]
        const instants = [...new Set([...steps.map(({ entry }) => entry.at), at])]
        const respondedAt = steps.findLast(({ awaited }) => awaited)?.entry.at ?? at
        const synced = nodes.filter((id) => {
          const heardAt = steps.find(({ entry }) => nameOf(entry) === id)?.entry.at ?? at
          return syncs.some((sync) => nameOf(sync) === id && sync.at > heardAt && sync.at <= respondedAt)
        })
        return [[`${nodes} ${synced}`, { operation: operation.id, nodes, instants, respondedAt, synced }]]
      }),
  )
}
