/**
 * Faults that are triggered by types of events, such as "sends vote", "responds to append ok=false" or "writes /log".
 *
 * Each run draws which types of messages are often late, after which types of events the node restarts, and after which the
 * current outage ends and another begins. This is swarm testing (Groce et al., 2012) over event types. A rare type, such as a
 * granted vote, triggers about as many faults as a heartbeat does. The strategy knows nothing about leaders or roles.
 */

import { type Entry, Kind, type Prng } from "#simulator/kernel"
import { isUnevenRead } from "#simulator/kit"
import type { Run } from "#simulator/run"
import { type Fault, MessageKind } from "#simulator/world"
import { drawPowerLoss, participantsOf } from "./correlated.ts"
import { heal, type RunningStrategy } from "./running-strategy.ts"
import { typeNameOf } from "./trace-analysis.ts"

/** The boolean fields of a response, which usually say whether the request was accepted. */
const flagsOf = (response: unknown): string => {
  if (typeof response !== "object" || response === null) return typeof response === "boolean" ? ` ${response}` : ""
  let flags = ""
  if (Object.getPrototypeOf(response) !== Object.prototype) return flags
  for (const [name, value] of Object.entries(response)) if (typeof value === "boolean") flags += ` ${name}=${value}`
  return flags
}

/** Returns a function that names the type of each entry in turn, or returns undefined if the entry cannot trigger a fault. */
export const eventClassifier = (withSyncs = false): ((entry: Entry) => string | undefined) => {
  /** The type of each received request, by the index of its entry. */
  const requests = new Map<number, string>()
  return ({ kind, detail, value, index, cause }) => {
    switch (kind) {
      case Kind.deliver:
        if (detail === MessageKind.answer) return undefined
        requests.set(index, typeNameOf(value))
        return `gets ${typeNameOf(value)}`
      case Kind.send:
        return detail === MessageKind.answer
          ? `responds to ${requests.get(cause) ?? "a request"} ${typeNameOf(value)}`.trim() + flagsOf(value)
          : `sends ${typeNameOf(value)}${flagsOf((value as { readonly payload?: unknown } | undefined)?.payload)}`
      case Kind.fact:
        return isUnevenRead(value) ? undefined : `records ${typeNameOf(value)}`
      case Kind.write:
        return `writes ${typeNameOf(value)}`
      case Kind.sync:
        return withSyncs ? `syncs ${typeNameOf(value)}` : undefined
      case Kind.boot:
        return "starts"
      default:
        return undefined
    }
  }
}

/** The probability that selects about `wanted` events of a type in a whole run, if the type has occurred `count` times so far. */
export const rarityOf = ({ now, input: { calmAt } }: Run, count: number, wanted: number): number =>
  Math.min(1, (wanted * (now + calmAt / 8)) / (count * calmAt))

/** What the events of one type trigger in this run. */
interface Rule {
  /** The probability that a message of this type is late. */
  readonly lateChance: number
  readonly restarts: boolean
  readonly movesOutage: boolean
  /** The number of such events so far. */
  count: number
}

const outageShapes = ["minority", "minority", "minority", "stall", "pair", "link", "crash"] as const
type OutageShape = (typeof outageShapes)[number]

/** An outage of `node`. Partitions separate only nodes, so clients can reach both sides. */
const outageOf = (
  shape: OutageShape,
  node: string,
  nodes: readonly string[],
  prng: Prng,
): Pick<Fault, "kind" | "target"> => {
  const others = nodes.filter((each) => each !== node)
  if (shape === "crash" || others.length === 0) return { kind: "crash", target: node }
  if (shape === "stall") return { kind: "clog", target: prng.pick([`${node}->*`, `*->${node}`]) }
  const peer = prng.pick(others)
  if (shape === "link") return { kind: "partition", target: `${node}|${peer}` }
  const side = shape === "pair" && others.length > 1 ? [node, peer] : [node]
  return { kind: "partition", target: `${side.join("+")}|${others.filter((each) => !side.includes(each)).join("+")}` }
}

/**
 * Returns a function that decides whether a message of a type is late. Depending on the run, messages are late one by one, or
 * for a while all messages on a link are, or all messages of one type on a link.
 */
const messageDelayer = (run: Run, prng: Prng, lateShare: number) => {
  const { calmAt } = run.input
  // One scale for the whole run, from less than a typical timeout to several of them.
  const scale = prng.logUniform(calmAt / 80, calmAt / 4)
  const period = prng.logUniform(calmAt / 16, calmAt / 2)
  const grouping = prng.pick(["message", "link", "link and type"] as const)
  const delays = new Map<string, number>()
  return (type: string, { lateChance }: Rule, link: string, key: string): Omit<Fault, "id" | "at"> | undefined => {
    // No message is still delayed in the recovery phase.
    const late = (delay: number) =>
      delay === 0
        ? undefined
        : ({ kind: "late", target: `${link}#${key}`, value: Math.min(delay, calmAt - run.now) } as const)
    if (grouping === "message") return late(prng.chance(lateChance) ? prng.logUniform(scale / 3, scale * 2) : 0)
    const group = `${link} ${Math.floor(run.now / period)} ${grouping === "link" ? "" : type}`
    const known = delays.get(group)
    const delay = known ?? (prng.chance(lateShare / 2) ? prng.logUniform(scale / 4, scale * 3) : 0)
    delays.set(group, delay)
    if (grouping === "link and type") return late(delay)
    const lasts = Math.min(period - (run.now % period), calmAt - run.now - delay)
    return known !== undefined || delay === 0 || lasts <= 0
      ? undefined
      : { kind: "latency", target: link, value: delay, for: lasts }
  }
}

/** How many restarts and outages each type of event has triggered in a run. */
export type EventCoverage = Map<string, number>

/** The strategy. It fills in `coverage` while the run proceeds. */
export const eventTriggers = (run: Run, prng: Prng, coverage: EventCoverage): RunningStrategy => {
  const { calmAt } = run.input
  const { nodes } = participantsOf(run.nodeInfos, run.input)
  // The shares of the event types that are late, that restart their node, and that move the outage.
  const lateShare = prng.pick([0, 0.3, 0.6, 1])
  const restartShare = prng.pick([0, 0, 0.2, 0.4])
  const outageShare = prng.pick([0, 0.2, 0.3, 0.6])
  const triggersPerType = prng.pick([2, 4, 8])
  const restartWithOutage = prng.pick([0, 0.5])
  const shapes = outageShapes.filter(() => prng.chance(0.5))
  const typeOf = eventClassifier()
  const delay = messageDelayer(run, prng, lateShare)

  const rules = new Map<string, Rule>()
  const ruleOf = (type: string): Rule => {
    const rule = rules.get(type) ?? {
      lateChance: prng.chance(lateShare) ? prng.pick([0.1, 0.3, 0.5]) : 0,
      restarts: type !== "starts" && prng.chance(restartShare),
      movesOutage: prng.chance(outageShare),
      count: 0,
    }
    rules.set(type, rule)
    return rule
  }
  /** The probability that an event triggers a fault. The rate of its type so far predicts how many such events the run has. */
  const chanceOf = ({ count }: Rule): number => {
    const expected = (count * calmAt) / (run.now + calmAt / 8)
    return Math.min(0.9, triggersPerType / expected)
  }

  let lastType = ""
  /** The node to restart, and the next outage, once they have been triggered. */
  let restart: string | undefined
  let next: { readonly node: string; readonly at: number } | undefined
  let outage: string | undefined
  /** The start of the latest faults. Earlier events trigger nothing. */
  let injectedAt = -1

  return {
    isTrigger: (entry) => {
      const type = typeOf(entry)
      if (type === undefined) return false
      lastType = type
      const rule = ruleOf(type)
      rule.count++
      const node = run.nodeInfos[entry.node]
      if (entry.at <= injectedAt) return false
      if (node?.client === false) {
        const restarts = rule.restarts && prng.chance(chanceOf(rule) / 2)
        const movesOutage = !restarts && rule.movesOutage && next === undefined && prng.chance(chanceOf(rule))
        if (restarts) restart ??= node.id
        if (movesOutage)
          next = { node: node.id, at: entry.at + (prng.chance(0.6) ? 0 : prng.logUniform(1000, calmAt / 20)) }
        coverage.set(type, (coverage.get(type) ?? 0) + Number(restarts || movesOutage))
      }
      return restart !== undefined || (next !== undefined && next.at <= entry.at)
    },
    nextFaults: (id) => {
      // A healed outage ends 1 microsecond from now, so the next one does not overlap it.
      const at = run.now + 2
      injectedAt = at
      const faults: Fault[] = []
      if (next !== undefined && next.at <= run.now) {
        if (outage !== undefined && prng.chance(0.85)) heal(run, outage)
        if (prng.chance(restartWithOutage)) restart ??= next.node
        const node = prng.chance(0.7) ? next.node : prng.pick(nodes)
        const shape = shapes.length === 0 ? "minority" : prng.pick(shapes)
        faults.push({ id, ...outageOf(shape, node, nodes, prng), at, for: prng.logUniform(calmAt / 8, calmAt / 2) })
        outage = id
        next = undefined
      }
      if (restart !== undefined)
        faults.unshift({ id: `${id}r`, kind: "bounce", target: restart, at, ...drawPowerLoss(prng) })
      restart = undefined
      return faults
    },
    onSend: ({ from, to, key }) => delay(lastType, ruleOf(lastType), `${from}->${to}`, key),
  }
}
