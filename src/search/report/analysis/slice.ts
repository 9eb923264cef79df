/**
 * The backward slice of a violation (Weiser, 1981): the steps that it depends on, each with its distance. A report draws the nearest ones.
 *
 * The slice starts at the events that the invariant names or has read. A step depends on the message that started it, and on earlier steps
 * through state: those of its node with the same key. It also depends on what did not happen, because of a crash or a lost message.
 */
import type { Invocation } from "#simulator/consistency"
import { type Entry, Kind } from "#simulator/kernel"
import { isStateFact } from "#simulator/kit"
import { canonicalJson, fileOperationOf, neverSucceeds, type RunResult, turningPointsOf } from "#simulator/run"
import { type Fault, MessageKind } from "#simulator/world"
import { type Clue, cluesOf } from "./clues.ts"
import { longTransit } from "./fault-attribution.ts"
import { causalChainOf, proofOf, type ViolatedInvariant } from "./happened-before.ts"
import { isFate, isWrite, pathOf, RunSteps, valuesOf } from "./steps.ts"

/** The distance of the steps without which a reader cannot follow the violation: the invariant's events are at 0, and their causes here. */
export const essential = 1
const maxDistance = 7
const maxSize = 200

/** With at most this many operations or faults, an input counts as shrunk, so each of them matters. */
export const fewOperations = 8
const fewFaults = 3
const maxNeededFaults = 7

/** A step with this many others of its shape is a heartbeat or polling. */
export const polling = 12

/** What reruns have established: the faults that the violation needs, and the entries that cause it or do not happen with the fix. */
export interface Known {
  readonly faults?: readonly { readonly id: string }[] | undefined
  readonly entries?: readonly number[]
}

type Edge = readonly [to: Entry | undefined, length: number]

const isCall = (kind: Kind): boolean => kind === Kind.call || kind === Kind.return

const outages = new Set<number>([Kind.crash, Kind.stopped, Kind.pause, Kind.reset, Kind.damage, Kind.refuse])

/** Small numbers and plain words, such as a status, do not identify anything. */
const isIdentifier = (value: string): boolean => /\D.*\d|\d.*\D|\d{3}/.test(value)

/** Edges to the last `count` steps of a list. The latest is at `length`, and each earlier one is further by `decay`. */
const latest = (steps: readonly Entry[], count: number, length: number, decay = 0.5): readonly Edge[] =>
  steps
    .slice(-count)
    .toReversed()
    .map((step, nth) => [step, length + nth * decay])

/** The last `max` steps of an ordered list that precede an index. The limit bounds the cost of a long run. */
const before = (steps: readonly Entry[], index: number, max = 500): readonly Entry[] => {
  const end = steps.findLastIndex((step) => step.index < index) + 1
  return steps.slice(Math.max(0, end - max), end)
}

export class Slice {
  readonly steps: RunSteps
  /** The distance of each entry in the slice, by its index. */
  readonly distances = new Map<number, number>()
  /** The rows of the events that the invariant names. */
  readonly proof: ReadonlySet<number>
  /** The event that the invariant has read, and that fits its sentence best. It is absent if the invariant names its events. */
  readonly subject: Entry | undefined
  /** The servers at which a liveness violation waits. */
  readonly stuck: readonly number[]
  /** Sentences about steps of the slice that are tied to the violation. */
  readonly clues: readonly Clue[]
  readonly #result: RunResult
  /** The time of the first call or fault, in microseconds. */
  readonly #start: number
  readonly #outages: readonly Entry[]
  readonly #keys: ReadonlySet<string>

  constructor(result: RunResult, violated: ViolatedInvariant, known: Known = {}) {
    const { trace, input, world } = result
    const { entry: last, reason, steps: named = [] } = violated.violation
    const steps = new RunSteps(result, last)
    this.#result = result
    this.steps = steps
    this.#outages = steps.all.filter(({ kind }) => outages.has(kind))
    this.#start = [...input.operations, ...input.faults].reduce(
      (a, { at }) => Math.min(a, at),
      violated.violation.at / 2,
    )
    const proof = proofOf(violated).map((index) => trace.entry(index))
    const [alike, recent] = this.#readBy(violated, proof)
    const isNamed = proof.length > 1 || named.length > 0
    const identifies = (value: string) => isIdentifier(value) && valuesOf(violated.violation.because).includes(value)
    const identified = alike.filter(({ value }) => valuesOf(value).some(identifies))
    const matching = identified.length > 0 ? identified : alike
    this.subject = isNamed ? undefined : identified[0]
    const start = [...proof, ...(this.subject ? [this.subject] : [])]
    const mentioned = this.#keysOf(violated, start)
    const keys = new Set(mentioned.find(({ length }) => length > 0))
    for (const { index, kind } of start)
      if (isCall(kind) && steps.inputOperationOf(index)) keys.add(steps.operationOf(index))
    this.#keys = keys
    this.proof = new Set(start.map(({ index }) => steps.drawnAt(index)))
    const isLiveness = violated.kind === "eventually" || reason === neverSucceeds
    const servers = world.nodes.flatMap(({ client }, node) => (client || steps.databases.has(node) ? [] : node))
    const own = servers.filter((node) => [...start, ...recent].some((entry) => entry.node === node))
    this.stuck = !isLiveness ? [] : own.length > 0 || servers.length > 3 ? own.slice(0, 3) : servers

    this.#extend([
      ...[...start, ...(known.entries ?? []).map((index) => trace.entry(index))].map((entry): Edge => [entry, 0]),
      ...matching
        .slice(0, 4)
        .map((entry, nth): Edge => [entry, isNamed ? 3 : isLiveness && !this.subject ? 2 : nth < 2 ? 0 : essential]),
      ...latest(recent, 2, isNamed ? 4 : this.subject ? 2 : matching.length > 0 ? essential : 0),
      ...[...new Set([...keys, ...mentioned.filter(({ length }) => length <= 3).flat()])].flatMap((key) =>
        this.#historyOf(key),
      ),
      ...(isLiveness ? latest(this.#unreturned(), 2, essential) : []),
      ...(isLiveness ? latest(steps.ofKind(Kind.calm), 1, 3) : []),
      ...this.#writesOf(start),
      ...this.#turningPoints(),
    ])

    const chain = causalChainOf(
      trace,
      start.map(({ index }) => index),
    )
    const isShrunk = input.faults.length <= fewFaults && input.operations.length <= fewOperations
    const isTied = (entry: Entry) =>
      keys.size > 0
        ? [...steps.keysOf(entry)].some((key) => keys.has(key))
        : isShrunk || chain.has(entry.index) || chain.has(entry.cause)
    this.clues = cluesOf(result, violated, this, chain).filter(({ about }) => about?.some(isTied) ?? true)
    this.#extend(
      this.clues.flatMap(({ entry, shows = [] }) => [entry, ...shows].map((each): Edge => [each, essential])),
    )

    // If a clue says when a node got stuck, the steps before that matter. Otherwise its last steps are the best evidence.
    const since = this.clues.find(({ about }) => about === undefined)?.entry.index ?? last + 1
    this.#extend(this.stuck.flatMap((node) => this.#lastStepsOf(node, since)))

    const needed = known.faults ?? input.faults
    const isSure = needed.length <= (known.faults === undefined ? fewFaults : maxNeededFaults)
    for (const { id } of needed.length <= maxNeededFaults ? needed : []) this.#addFault(id, isSure ? essential : 5)
    const calls = steps.all.filter(
      ({ kind, value }) => kind === Kind.call && this.steps.inputIds.has((value as Invocation).id),
    )
    for (const call of input.operations.length <= fewOperations ? calls : []) {
      const effects = steps.withKey(steps.operationOf(call.index))
      const requests = effects.filter(({ kind, detail }) => kind === Kind.deliver && detail !== MessageKind.answer)
      const changes = [...latest(effects.filter(isWrite), 3, 3), ...latest(requests, 2, 3)]
      this.#extend([
        [call, essential],
        ...changes,
        [effects.findLast((step) => steps.isLost(step)), 3.5],
        [effects.findLast(({ kind }) => kind === Kind.return), 4],
      ])
    }
  }

  /**
   * The events that the invariant has read, apart from the `proof`: those that share values with its sentence or with the proof, with the
   * best match first, and all of them in order of time. A value counts more if it is rare.
   */
  #readBy({ read = [], violation }: ViolatedInvariant, proof: readonly Entry[]) {
    const { trace, world } = this.#result
    const kinds = new Set<number>([Kind.fact, Kind.call, Kind.return, Kind.send, Kind.deliver])
    const withoutId = ({ value }: Entry) => canonicalJson({ ...Object(value), id: "" })
    const repeatsProof = (event: Entry) =>
      event.kind === Kind.return &&
      proof.some((each) => each.kind === Kind.return && withoutId(each) === withoutId(event))
    const events = read
      .filter((index) => index <= violation.entry && !proof.some((entry) => entry.index === index))
      .map((index) => trace.entry(index))
      .filter((event) => kinds.has(event.kind) && !repeatsProof(event))
    const words = valuesOf(violation.because)
    const wanted = new Set([...words, ...proof.flatMap(({ value }) => valuesOf(value))])
    const shared = events.map(({ value }) => new Set(valuesOf(value).filter((each) => wanted.has(each))))
    const counts = Map.groupBy(
      shared.flatMap((values) => [...values]),
      (value) => value,
    )
    const scored = events.flatMap((event, nth) => {
      const weights = [...(shared[nth] ?? [])].map((value) => 1 + 1 / (counts.get(value)?.length ?? 1))
      const atNamedNode = words.includes(world.nodes[event.node]?.id ?? "") ? 0.5 : 0
      return weights.length === 0 ? [] : { event, score: weights.reduce((a, b) => a + b, atNamedNode) }
    })
    const best = scored.sort((a, b) => b.score - a.score || b.event.index - a.event.index).map(({ event }) => event)
    // The latest match of each node is its current state, which matters more than a second match of another node.
    const current = [...Map.groupBy(best, ({ node }) => node).values()].map(([first]) => first as Entry)
    return [[...new Set([...current, ...best])], events] as const
  }

  /** The keys of each event of a violation: its values that the invariant's sentences mention. The last item has the operations behind them. */
  #keysOf({ violation }: ViolatedInvariant, events: readonly Entry[]): readonly (readonly string[])[] {
    const { steps } = this
    const words = new Set(valuesOf([violation.because, violation.steps?.map(({ what }) => what)]))
    // The response of a final check is a sentence, and not a value.
    const ofEvents = events
      .filter(({ kind, index }) => !isCall(kind) || steps.inputOperationOf(index))
      .map(({ value }) => valuesOf(value).filter((each) => words.has(each) && isIdentifier(each)))
    const named = [...words].filter(
      (word) => steps.inputIds.has(word) && !this.#result.world.nodes.some(({ id }) => id === word),
    )
    return [...ofEvents, [...named.slice(0, 1), ...events.flatMap(({ index }) => steps.inputOperationOf(index) || [])]]
  }

  /** The steps of all nodes for a key of the violation. The first changes of its state matter as much as the last ones. */
  #historyOf(key: string): readonly Edge[] {
    const all = this.steps.withKey(key)
    const changes = all.filter((step) => step.kind === Kind.fact || isWrite(step))
    const lost = all.filter((step) => this.steps.isLost(step))
    return [
      ...latest(changes.slice(0, 3), 3, 1.35, 0),
      ...latest(changes, 8, 2, 0.1),
      ...latest(lost, 3, 2.4),
      ...latest(all, 16, 2.6, 0.1),
    ]
  }

  /** The last durable writes and deletions, on any node, of the objects that the invariant's facts contain. */
  #writesOf(events: readonly Entry[]): readonly Edge[] {
    const objectsIn = (value: unknown): readonly unknown[] =>
      typeof value === "object" && value !== null ? [value, ...Object.values(value).flatMap(objectsIn)] : []
    const objects = events.flatMap(({ kind, value }) => (kind === Kind.fact ? objectsIn(value) : []))
    const wanted = new Set(objects.filter((each) => !Array.isArray(each)).map((each) => canonicalJson(each)))
    const stores = ({ value }: Entry) =>
      isStateFact(value) && value.things.some(([, item]) => item !== undefined && wanted.has(canonicalJson(item)))
    return latest(
      this.steps.all.filter((step) => isWrite(step) && stores(step)),
      6,
      1.5,
      0,
    )
  }

  /** What a node did last, and the last things that it did for the first time. Each is taken at its last occurrence. */
  #lastStepsOf(node: number, until: number): readonly Edge[] {
    const own = before(this.steps.at(node), until, Number.POSITIVE_INFINITY)
    const lasts = [...Map.groupBy(own, (step) => this.steps.shapeOf(step)).values()].map((all) => all.at(-1) as Entry)
    const inTime = lasts.toSorted((a, b) => a.index - b.index)
    return [...latest(lasts, 4, 2.5), ...latest(inTime, 3, 2.5)]
  }

  #unreturned(): readonly Entry[] {
    const { all } = this.steps
    const returned = new Set(all.flatMap(({ kind, value }) => (kind === Kind.return ? (value as Invocation).id : [])))
    return all.filter(({ kind, value }) => kind === Kind.call && !returned.has((value as Invocation).id))
  }

  /** The last key events, such as elections, from the one before the first fault. Every later step depends on who leads. */
  #turningPoints(): readonly Edge[] {
    const all = this.steps.all.filter(turningPointsOf(this.#result.scenario))
    const start = Math.min(...this.#result.input.faults.map(({ at }) => at))
    const first = all.findIndex(({ at }) => at >= start)
    return latest(all.slice(Math.max(0, first - 1)), 6, first < 0 ? 3 : 1.2, 0.05)
  }

  /** Adds the start of a fault, and the nearest step that it has affected. */
  #addFault(id: string, distance: number): void {
    const own = this.steps.all.filter((step) => this.steps.faultsOf(step).some((fault) => fault.id === id))
    const distanceOf = ({ index }: Entry) => this.distances.get(index) ?? maxDistance
    const [message] = own
      .filter((step) => isFate(step) || step.kind === Kind.send)
      .sort((a, b) => distanceOf(a) - distanceOf(b))
    const [begin, effect] = own.filter((step) => !isFate(step) && step.kind !== Kind.send && step.kind !== Kind.heal)
    const end = own.find(({ kind }) => kind === Kind.heal)
    this.#extend([
      [begin, distance],
      [effect, distance],
      [message, distance],
      [end, distance + 1.5],
    ])
  }

  /** Adds entries at the given distances, and then their dependencies, nearest first (Dijkstra's algorithm). */
  #extend(starts: readonly Edge[]): void {
    const { steps, distances } = this
    const { trace } = this.#result
    const open = new Set<number>()
    const reach = (entry: Entry | undefined, distance: number) => {
      if (entry === undefined) return
      const index = steps.drawnAt(entry.index)
      if (distance >= (distances.get(index) ?? maxDistance)) return
      distances.set(index, distance)
      open.add(index)
    }
    for (const [entry, distance] of starts) reach(entry, distance)
    for (let left = maxSize; open.size > 0 && left > 0; left--) {
      const distanceOf = (index: number) => distances.get(index) as number
      const index = [...open].reduce((a, b) => (distanceOf(b) < distanceOf(a) ? b : a))
      const [entry, distance] = [trace.entry(index), distanceOf(index)]
      open.delete(index)
      // An entry without a row passes its own distance on to its causes.
      const step = !steps.has(index) && distance > 0 ? 0 : distance < essential ? essential : 0.4
      for (const cause of this.#causesOf(entry))
        reach(cause, distance + step + (distance > 0 ? this.#dullness(cause) : 0))
      if (steps.has(index) || distance === 0)
        for (const [to, length] of this.#dependenciesOf(entry)) reach(to, distance + length + this.#dullness(to))
    }
  }

  /** The start-up, heartbeats and the work for other operations precede everything, so they are further away than their edges say. */
  #dullness(entry: Entry | undefined): number {
    const { steps } = this
    if (entry === undefined || !steps.has(entry.index) || outages.has(entry.kind)) return 0
    const named = valuesOf(steps.textOf(entry)).flatMap((word) => [word, ...word.split("-")])
    const isKey = (key: string) => this.#keys.has(key)
    const isForeign = named.some((word) => steps.inputIds.has(word)) && !named.some(isKey)
    if (isForeign && this.#keys.size > 0 && steps.inputIds.size > fewOperations) return 2.5
    if ([...steps.keysOf(entry)].some(isKey)) return 0
    if (entry.at < this.#start) return 1.5
    const isRoutine = entry.kind === Kind.deliver && !steps.operationOf(entry.index) && !steps.hasEffect(entry)
    return isRoutine && steps.alike(entry).length >= polling ? 1.5 : 0
  }

  /** The event that started a step, what its handler had done so far, and the message that woke the handler. */
  #causesOf(entry: Entry): readonly Entry[] {
    const { trace } = this.#result
    const { index, node, at, cause, kind } = this.steps.originOf(entry)
    if (kind === Kind.call || outages.has(kind) || node < 0) return []
    const start = cause < 0 ? undefined : trace.entry(cause)
    const isOwn = (each: Entry) => each.node === node && each.kind !== Kind.send && this.steps.has(each.index)
    // A background loop keeps the cause of its node's start, and a handler that of its request, while they wait for responses.
    const isLoop = start === undefined || start.kind === Kind.boot
    const done = before(this.steps.effectsOf(cause), index).filter((each) => isOwn(each) && (!isLoop || each.at === at))
    for (let earlier = index - 1; earlier > cause; earlier--) {
      const each = trace.entry(earlier)
      if (at - each.at > longTransit) break
      if (each.kind !== Kind.deliver || each.node !== node) continue
      const isAwaited = isLoop || each.at === at || this.steps.operationOf(earlier) === this.steps.operationOf(index)
      if (isAwaited) return [each, ...done.slice(-2), ...(isLoop ? [] : [start])]
    }
    return [...done.slice(-2), ...(isLoop ? [] : [start])]
  }

  /** The dependencies of a step through state and through absence. */
  #dependenciesOf(entry: Entry): readonly Edge[] {
    const { steps } = this
    const origin = steps.originOf(entry)
    const faults = steps.faultsOf(entry).map(({ id }) => id)
    const begins = steps.ofKind(Kind.fault).filter(({ value }) => faults.includes((value as Fault).id))
    if (outages.has(entry.kind)) return [...latest(begins, 1, 0), ...this.#interruptedBy(entry)]
    if (origin.node < 0 || entry.kind === Kind.fault || entry.kind === Kind.heal) return []
    const own = before(steps.at(origin.node), origin.index)
    const changes = own.filter((step) => step.kind === Kind.fact || isWrite(step))
    const received = own.filter(({ kind, node }) => kind === Kind.deliver && node === origin.node)
    // The processes of a node share its files, so their order matters even without a common key.
    const written = new Set(changes.map(pathOf))
    const files = own.filter((step) => fileOperationOf(step) !== undefined && written.has(pathOf(step)))
    const recentFiles = files.filter(({ at }) => entry.at - at < longTransit)
    const isLost = (step: Entry) => steps.has(step.index) && steps.isLost(step)
    // What the step has sent may be lost, and so may earlier attempts to send its own message.
    const sent = entry.kind === Kind.deliver ? steps.effectsOf(entry.index) : []
    const attempts = before(steps.effectsOf(origin.cause), origin.index + 1).filter(({ peer }) => peer === origin.peer)
    const fates = [...attempts.slice(-8), ...sent].flatMap(({ kind, index }) =>
      kind === Kind.send ? steps.effectsOf(index) : [],
    )
    const ends = steps.connections.flatMap(({ pending, ends }) => (pending?.effect?.index === entry.index ? ends : []))
    const ofNode = this.#outages.filter(({ node }) => node === origin.node)
    return [
      ...latest(begins, 1, 0.5),
      ...this.#sameKey(entry),
      ...latest(recentFiles, 12, 1.2, 0.05),
      ...latest(changes, 2, 2.5),
      ...latest(received, 2, 3),
      ...latest(fates.filter(isLost), 2, 1),
      ...latest(own.filter(isLost), 2, 2.5),
      [ends.findLast((end) => end && outages.has(end.kind)), 0],
      [ofNode.findLast(({ index }) => index < origin.index), 2],
      [ofNode.find(({ index }) => index > origin.index), 2],
    ]
  }

  /** The earlier steps of a node that have keys in common with one of its steps. More keys and rarer keys make a step nearer. */
  #sameKey(entry: Entry): readonly Edge[] {
    const { steps } = this
    const { index, node } = steps.originOf(entry)
    const edges = [...steps.keysOf(entry)].flatMap((key) => {
      const all = steps.withKey(key)
      const earlier = before(all, index, 100).filter((step) => steps.isAt(step, node))
      // A small number may be equal by chance.
      const length = 1 + Math.min(2, Math.log2(all.length) / 3) + (/^\d\d?$/.test(key) ? 1 : 0)
      return [...new Map([...latest(earlier, 2, length + 0.5), ...latest(earlier.filter(isWrite), 4, length, 0.3)])]
    })
    return [...Map.groupBy(edges, ([step]) => step)]
      .map(
        ([step, all]): Edge => [
          step,
          Math.max(1, Math.min(...all.map(([, length]) => length)) - 0.4 * (all.length - 1)),
        ],
      )
      .sort(([, a], [, b]) => a - b)
      .slice(0, 4)
  }

  /** What an outage has cut short: the node's last writes, the requests on its connections, and the files that it lost. */
  #interruptedBy(outage: Entry): readonly Edge[] {
    const { steps } = this
    const own = before(steps.at(outage.node), outage.index).filter((step) => steps.actorOf(step) === outage.node)
    const requests = steps.connections.flatMap(({ ends, pending }) =>
      ends.some((end) => end?.index === outage.index) && pending?.isAwaited ? (pending.effect ?? pending.request) : [],
    )
    const { paths = [] } = Object(outage.value) as { readonly paths?: readonly string[] }
    const files =
      paths.length === 0
        ? []
        : steps.entries.filter((each) => each.node === outage.node && paths.includes(pathOf(each)))
    const changes = files.filter(({ index, kind }) => index < outage.index && kind !== Kind.read)
    const reads = files.filter(({ index, kind }) => index > outage.index && kind === Kind.read)
    const systemCalls = changes.filter((each) => fileOperationOf(each) !== undefined)
    return [
      ...latest(requests, 2, 0.5),
      ...latest(own.filter(isWrite), 2, 1.5),
      ...latest(systemCalls, 4, 0.5, 0.2),
      [changes.findLast(({ kind }) => kind === Kind.write), 0.5],
      [reads[0], 0.5],
      [own.findLast(({ kind }) => outages.has(kind)), 2],
    ]
  }
}
