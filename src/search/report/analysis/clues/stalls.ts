/** Explains a stall by requests: the last one of a node that has gone quiet, or what a node sent first after a fault and then kept sending. */

import { type Entry, Kind } from "#simulator/kernel"
import { assert, isTcpUpkeep } from "#simulator/kit"
import { formatInstant } from "#simulator/run"
import { MessageKind } from "#simulator/world"
import { segmentOf } from "../connections.ts"
import { isUnsent } from "../interrupted-sends.ts"
import { nodeIdOf } from "../nodes.ts"
import { isOutage, type RunSteps, sideOf } from "../steps.ts"
import { type Clue, type ClueContext, isOngoing, minSeries, seenByInvariant } from "./clue.ts"

const maxSentences = 2

const isConnect = (entry: Entry): boolean => entry.kind === Kind.send && segmentOf(entry)._tag === "~connect"

const isRequest = (entry: Entry): boolean => {
  if (entry.kind !== Kind.send || entry.detail === MessageKind.answer || isTcpUpkeep(entry.value)) return false
  return sideOf(entry) !== "server" && !/^~(end|reset)$/.test(`${segmentOf(entry)._tag}`)
}

interface Sentence extends Clue {
  /** Set if the node has stopped sending requests. */
  readonly isQuiet?: true
}

/** Sentences about the stuck nodes, and then about the servers that send them requests. Only nodes that a fault has hit count. */
export const stalls = (context: ClueContext): readonly Clue[] => {
  const requests = new Requests(context)
  const ofStuck = context.stuck.flatMap((node) => requests.afterFault(node))
  const ofSenders = requests.serversThatCall(context.stuck).flatMap((node) => requests.afterFault(node))
  // Most senders work as usual, so one that still sends matters only if nothing else is known.
  const sentences = ofStuck.length === 0 ? ofSenders : [...ofStuck, ...ofSenders.filter(({ isQuiet }) => isQuiet)]
  return sentences.slice(0, maxSentences)
}

/** The requests of a run, each as the entry that sends it. */
class Requests {
  readonly #context: ClueContext
  readonly #steps: RunSteps
  readonly #now: number
  readonly #all: readonly Entry[]

  constructor(context: ClueContext) {
    this.#context = context
    this.#steps = context.steps
    this.#now = context.violated.violation.at
    this.#all = context.steps.entries.filter(isRequest)
  }

  /** The other servers that send requests to any of the nodes. */
  serversThatCall(nodes: readonly number[]): readonly number[] {
    const senders = new Set(this.#all.filter(({ peer }) => nodes.includes(peer)).map(({ node }) => node))
    return [...senders].filter((node) => !nodes.includes(node) && !this.#context.result.world.nodes[node]?.client)
  }

  /** Describes what a node has sent since a fault hit it. */
  afterFault(node: number): readonly Sentence[] {
    const fault = this.#faultAt(node)
    if (fault === undefined) return []
    const sent = this.#sentSince(fault, node)
    const lastRequest = this.#all.findLast((each) => each.node === node)
    const isQuiet = lastRequest !== undefined && !sent.includes(lastRequest)
    const silence = isQuiet ? [this.#describeLast(lastRequest)] : []
    const last = sent.at(-1)
    if (last === undefined || this.#worksAsUsual(sent)) return silence

    const { opening, series } = this.#splitOffSeries(sent, last)
    // A node whose last request has visibly taken effect has finished its work.
    const isSeen = seenByInvariant(this.#context)
    if (isSeen(this.#fateOf(last)) && !isOngoing(series, this.#now)) return []

    const [start] = series
    assert(start !== undefined, "the last message belongs to its own series")
    const afterFault = `After the fault, ${this.#id(node)}`
    const sentence = (subject: string, entry: Entry, repeats = ""): Sentence => {
      const unused = isQuiet && !this.#hasFailed(entry) ? ", but sends nothing" : ""
      return {
        entry: this.#fateOf(entry),
        what: `${subject} ${this.#actionOf(entry)} to ${this.#id(entry.peer)}${repeats}${unused}`,
      }
    }
    if (series.length >= minSeries) {
      const repeats = this.#describeRepeats(series, last)
      if (opening === undefined) return [...silence, sentence(afterFault, start, repeats)]
      return [sentence(afterFault, opening), sentence(`${this.#id(node)} then`, start, repeats)]
    }
    if (last === lastRequest && this.#steps.isLost(this.#fateOf(last))) return [this.#describeLast(last)]
    return [...silence, sentence(afterFault, opening ?? start)]
  }

  /** The last outage that a fault has caused at a node, or else its first step that a fault has affected. */
  #faultAt(node: number): Entry | undefined {
    const hits = this.#steps.at(node).filter((step) => step.kind !== Kind.heal && this.#steps.faultsOf(step).length > 0)
    return hits.findLast(isOutage) ?? hits[0]
  }

  /** A node's requests and attempts to connect. A connection that carries requests says less than they do, so it is left out. */
  #sentSince(fault: Entry, node: number): readonly Entry[] {
    const inUse = new Set(this.#all.map((each) => segmentOf(each).id))
    return this.#steps.entries
      .filter((each) => each.node === node && each.index > fault.index)
      .filter((each) => isRequest(each) || (isConnect(each) && !inUse.has(segmentOf(each).id)))
  }

  /** Whether a node keeps sending different requests to different nodes. None of them then stands for the rest. */
  #worksAsUsual(sent: readonly Entry[]): boolean {
    const kinds = Map.groupBy(sent.filter(isRequest), (each) => this.#steps.textOf(each).replace(/\d+/g, ""))
    const loops = [...kinds.values()].filter((series) => isOngoing(series, this.#now))
    return loops.length > 1 && new Set(loops.flat().map(({ peer }) => peer)).size > 1
  }

  /** The `opening` is the first message that is unlike the last one. The `series` has the messages after it that are like the last one. */
  #splitOffSeries(sent: readonly Entry[], last: Entry) {
    const shapeOf = (each: Entry) => `${this.#steps.shapeOf(each)} ${isConnect(each) && this.#hasFailed(each)}`
    const isLikeLast = (each: Entry) => shapeOf(each) === shapeOf(last)
    const opening = sent.find((each) => !isLikeLast(each))
    const series = opening === undefined ? sent : sent.filter((each) => each.index > opening.index && isLikeLast(each))
    return { opening, series }
  }

  #describeLast(sent: Entry): Sentence {
    const entry = this.#fateOf(sent)
    const request = `${this.#steps.quote(sent)} to ${this.#id(sent.peer)}`
    const loss = isUnsent(entry) ? "is never sent" : "never arrives"
    const start = this.#steps.isLost(entry)
      ? `${request} ${loss}, and`
      : `After ${request} at ${formatInstant(sent.at)} ms,`
    return { entry, what: `${start} ${this.#id(sent.node)} sends no further request`, isQuiet: true }
  }

  /** The end of a sentence about the first message of a series. */
  #describeRepeats(series: readonly Entry[], last: Entry): string {
    const areEqual = new Set(series.map((each) => this.#steps.textOf(each))).size === 1
    const count = areEqual ? ` ${series.length} times` : `, followed by ${series.length - 1} similar messages`
    const end = isOngoing(series, this.#now) ? "" : ", and then stops"
    return `${count}, until ${formatInstant(last.at)} ms${end}`
  }

  #actionOf(sent: Entry): string {
    if (!isConnect(sent)) return `sends ${this.#steps.quote(sent)}`
    return this.#hasFailed(sent) ? "fails to connect" : "connects"
  }

  /** An attempt to connect, or the response to it, is a step only if the attempt has failed. */
  #hasFailed(connect: Entry): boolean {
    const fate = this.#fateOf(connect)
    const responses = this.#steps.effectsOf(fate.index).map((each) => this.#fateOf(each))
    return [fate, ...responses].some(({ index }) => this.#steps.has(index))
  }

  /** The delivery or the loss of a message. */
  #fateOf({ index }: Entry): Entry {
    return this.#context.result.trace.entry(this.#steps.drawnAt(index))
  }

  #id(node: number): string {
    return nodeIdOf(this.#context.result, node)
  }
}
