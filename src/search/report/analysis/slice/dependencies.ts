/**
 * The edges of the graph that a slice searches. A step depends on the message that started it, on the last change of each field of its
 * node's state, and on what did not happen, because of a crash or a lost message. The state of a real program is not known, so its steps
 * depend on the earlier ones with the same rare words.
 */

import { type Entry, Kind, type Trace } from "#simulator/kernel"
import { fileOperationOf } from "#simulator/run"
import { longTransit } from "../fault-attribution.ts"
import { isEffect, isOutage, isWrite, minPollingRounds, pathOf, type RunSteps } from "../steps.ts"
import { boundsOf } from "../subscriptions.ts"
import { type Edge, edgesTo, edgesToLatest, few, Length } from "./edges.ts"

/** How many earlier steps are searched, how many of a handler's own steps are causes, and how many attempts to send count. */
const maxLookBack = 200
const maxHandlerSteps = 2
const maxAttempts = 8

/** The steps that precede the entry `index`. */
const before = (steps: readonly Entry[], index: number): readonly Entry[] =>
  steps.slice(0, steps.findLastIndex((step) => step.index < index) + 1)

/** A word links two steps less closely if many steps have it, or if it is a small number. */
const lengthByWord = (word: string, occurrences: number): number => {
  const length = Length.likely + Math.min(Length.plausible, Math.log10(occurrences))
  const isSmallNumber = /^\d\d?$/.test(word)
  return isSmallNumber ? length + Length.likely : length
}

/** The shortest edge to each step, shortest first. */
const shortestEdges = (edges: readonly Edge[]): readonly Edge[] => {
  const longestFirst = edges.toSorted((a, b) => b.length - a.length)
  const byStep = new Map(longestFirst.map((edge) => [edge.to, edge]))
  return [...byStep.values()].sort((a, b) => a.length - b.length)
}

export class Dependencies {
  readonly #trace: Trace
  readonly #steps: RunSteps

  constructor(trace: Trace, steps: RunSteps) {
    this.#trace = trace
    this.#steps = steps
  }

  /** The direct causes of a step: the message that woke its handler, what the handler had done so far, and the event that started it. */
  causesOf(entry: Entry): readonly Entry[] {
    const origin = this.#steps.originOf(entry)
    const comesFromOutside = origin.kind === Kind.call || isOutage(origin) || origin.node < 0
    if (comesFromOutside) return []
    const done = this.#earlierInHandler(origin)
    const wakeUp = this.#wakeUpOf(origin, done.at(-1) ?? origin)
    const start = this.#isInLoop(origin) ? undefined : this.#trace.entry(origin.cause)
    return [wakeUp, ...done.slice(-maxHandlerSteps), start].filter((cause) => cause !== undefined)
  }

  /** What else may have influenced a step: through the state of its node, or through what a fault has prevented. */
  influencesOn(entry: Entry): readonly Edge[] {
    const steps = this.#steps
    if (isOutage(entry))
      return [...edgesToLatest(this.#faultsBehind(entry), Length.none), ...this.#interruptedBy(entry)]
    const origin = steps.originOf(entry)
    if (origin.node < 0 || entry.kind === Kind.fault || entry.kind === Kind.heal) return []

    const earlier = before(steps.at(origin.node), origin.index).slice(-maxLookBack)
    const effects = earlier.filter(isEffect)
    const lost = earlier.filter((step) => steps.isLost(step))
    const received = earlier.filter(({ kind, node }) => kind === Kind.deliver && node === origin.node)
    return [
      ...edgesToLatest(this.#faultsBehind(entry), Length.certain),
      ...this.#throughFields(entry, effects),
      ...this.#throughWords(entry),
      ...this.#throughFiles(entry, earlier),
      ...edgesToLatest(this.#lostMessagesOf(entry), Length.likely),
      ...edgesTo([this.#outageBeforeResponse(entry)], Length.none),
      ...edgesTo(this.#subscriptionsMissedBy(entry), Length.none),
      ...edgesToLatest(effects, Length.possible),
      ...edgesToLatest(lost, Length.possible),
      ...edgesToLatest(received, Length.remote),
      ...edgesTo(this.#outagesAround(origin), Length.indirect),
    ]
  }

  /** The steps of a background loop have their node's start as their cause, while those of a handler have its request. */
  #isInLoop({ cause }: Entry): boolean {
    return cause < 0 || this.#trace.entry(cause).kind === Kind.boot
  }

  /** The earlier local steps of the same handler. A loop never ends, so only its steps at the same time count. */
  #earlierInHandler(origin: Entry): readonly Entry[] {
    const isLocal = ({ node, kind, index }: Entry) =>
      node === origin.node && kind !== Kind.send && this.#steps.has(index)
    const earlier = before(this.#steps.effectsOf(origin.cause), origin.index).filter(isLocal)
    return this.#isInLoop(origin) ? earlier.filter(({ at }) => at === origin.at) : earlier
  }

  /** The recent delivery that a handler has probably waited for. The trace does not say, because a handler keeps its cause while it waits. */
  #wakeUpOf(origin: Entry, lastStep: Entry): Entry | undefined {
    const steps = this.#steps
    // A change that a message has caused waits for the disk, so the messages that arrive meanwhile are unrelated.
    const waitsForDisk = steps.partnersOf(lastStep).length > 0
    const maxDelay = waitsForDisk ? 0 : longTransit
    for (let index = origin.index - 1; index > origin.cause; index--) {
      const earlier = this.#trace.entry(index)
      if (origin.at - earlier.at > maxDelay) break
      if (earlier.kind !== Kind.deliver || earlier.node !== origin.node) continue
      const isSameOperation = steps.operationOf(index) === steps.operationOf(origin.index)
      if (isSameOperation || earlier.at === origin.at || this.#isInLoop(origin)) return earlier
    }
    return undefined
  }

  /** The starts of the faults that have affected a step. */
  #faultsBehind(entry: Entry): readonly Entry[] {
    const ids = this.#steps.faultsOf(entry).map(({ id }) => id)
    return this.#steps.ofKind(Kind.fault).filter(({ value }) => ids.includes(value.id))
  }

  /** The last change of each field. The fields that a handler changes matter more than those that it may have read. */
  #throughFields(entry: Entry, effects: readonly Entry[]): readonly Edge[] {
    const steps = this.#steps
    const { cause } = steps.originOf(entry)
    const ofHandler = cause < 0 ? [] : steps.partnersOf(this.#trace.entry(cause))
    const changed = [entry, ...ofHandler].flatMap((step) => steps.fieldsOf(step)).map(({ id }) => id)
    return steps.lastChanges(effects, steps.keysOf(entry)).map(({ id, key, step }) => {
      if (changed.includes(id)) return { to: step, length: Length.certain }
      const isRow = key !== undefined
      return { to: step, length: isRow ? Length.likely : Length.indirect }
    })
  }

  /** Where the state is not known: the node's last step and last writes with each word of a step. */
  #throughWords(entry: Entry): readonly Edge[] {
    const steps = this.#steps
    const { index, node } = steps.originOf(entry)
    if (steps.changes.has(index)) return []
    const edges = [...steps.keysOf(entry)].flatMap((word) => {
      const withWord = steps.withKey(word)
      const earlier = before(withWord, index)
        .slice(-maxLookBack)
        .filter((step) => steps.isAt(step, node) && !steps.changes.has(step.index))
      const length = lengthByWord(word, withWord.length)
      return [...edgesTo([earlier.at(-1)], length + Length.certain), ...edgesToLatest(earlier.filter(isWrite), length)]
    })
    return shortestEdges(edges).slice(0, few)
  }

  /** The processes of a node share its files, so the order of their recent operations matters even without a common word. */
  #throughFiles(entry: Entry, earlier: readonly Entry[]): readonly Edge[] {
    const written = new Set(earlier.filter(isEffect).map(pathOf))
    const recent = earlier.filter((step) => entry.at - step.at < longTransit)
    const operations = recent.filter((step) => fileOperationOf(step) && written.has(pathOf(step)))
    return edgesToLatest(operations, Length.likely, minPollingRounds)
  }

  /** The losses of earlier attempts to send a step's own message, and of what its handler has sent. */
  #lostMessagesOf(entry: Entry): readonly Entry[] {
    const steps = this.#steps
    const origin = steps.originOf(entry)
    const attempts = steps
      .effectsOf(origin.cause)
      .filter(({ index, peer }) => index <= origin.index && peer === origin.peer)
    const reactions = entry.kind === Kind.deliver ? steps.effectsOf(entry.index) : []
    return [...attempts.slice(-maxAttempts), ...reactions]
      .filter(({ kind }) => kind === Kind.send)
      .flatMap(({ index }) => steps.effectsOf(index))
      .filter((fate) => steps.has(fate.index) && steps.isLost(fate))
  }

  /** For the effect of a request: the outage that ended its connection before the response. */
  #outageBeforeResponse(effect: Entry): Entry | undefined {
    return this.#steps.connections
      .filter(({ pending }) => pending?.effect?.index === effect.index)
      .flatMap(({ ends }) => ends)
      .findLast((end) => end !== undefined && isOutage(end))
  }

  /** For a publication: the beginning and the end of each subscription that it has missed. */
  #subscriptionsMissedBy({ index }: Entry): readonly Entry[] {
    const missed = this.#steps.missedMessages.filter(({ publication }) => publication.index === index)
    return missed.flatMap(({ subscription }) => boundsOf(subscription))
  }

  /** The previous and the next outage of a step's node. */
  #outagesAround({ node, index }: Entry): readonly (Entry | undefined)[] {
    const outages = this.#steps.at(node).filter(isOutage)
    return [outages.findLast((each) => each.index < index), outages.find((each) => each.index > index)]
  }

  /** What an outage has cut short: the requests on the node's connections, its last writes, and the files that it lost. */
  #interruptedBy(outage: Entry): readonly Edge[] {
    const steps = this.#steps
    const ended = steps.connections.filter(({ ends }) => ends.some((end) => end?.index === outage.index))
    const requests = ended.flatMap(({ pending }) => (pending?.isAwaited ? (pending.effect ?? pending.request) : []))
    const own = before(steps.at(outage.node), outage.index).filter((step) => steps.actorOf(step) === outage.node)
    return [
      ...edgesToLatest(requests, Length.certain),
      ...edgesToLatest(own.filter(isWrite), Length.plausible),
      ...this.#filesLostIn(outage),
    ]
  }

  /** The last changes of the files that a crash has damaged, and the first read that finds the damage. */
  #filesLostIn(outage: Entry): readonly Edge[] {
    if (outage.kind !== Kind.crash) return []
    const { paths } = outage.value
    const uses = this.#steps.entries.filter((each) => each.node === outage.node && paths.includes(pathOf(each)))
    const changes = before(uses, outage.index).filter(({ kind }) => kind !== Kind.read)
    const lastWrite = changes.findLast(({ kind }) => kind === Kind.write)
    const nextRead = uses.find(({ index, kind }) => index > outage.index && kind === Kind.read)
    return [
      ...edgesToLatest(changes.filter(fileOperationOf), Length.certain),
      ...edgesTo([lastWrite, nextRead], Length.certain),
    ]
  }
}
