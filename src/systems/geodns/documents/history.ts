/**
 * The changes of documents as clients saw them, and what a read may return given those changes. It uses only calls and responses,
 * and shares no code with the merge functions.
 */
import { operationName } from "#consistency"
import { type At, answers, calls, type Explanation, returns, type Watch } from "#kit"
import { Site } from "../protocol.ts"
import { type Kind, type Shown, slots } from "./model.ts"

/** A change that a client sent and that was not rejected. Its `op` is also the value that it writes. */
export interface SentChange {
  readonly op: string
  readonly slot: string
  readonly undo: boolean
  readonly called: At
  ack?: { readonly at: At; readonly region: string }
  /** By region: the trace entry at which that region first acknowledged the change or returned it. */
  readonly knownAt: Map<string, number>
}

/** A successful read, with the changes of its document that were sent before it returned. */
export interface Read {
  readonly key: string
  readonly kind: Kind
  readonly region: string
  readonly shown: Shown
  readonly called: At
  readonly returned: At
  readonly changes: readonly SentChange[]
}

/** Whether a region is known to have had a change before an event. */
export const had = (region: string, change: SentChange, before: At): boolean =>
  (change.knownAt.get(region) ?? Number.POSITIVE_INFINITY) < before.entry

/** Calls `handle` for each successful read. */
export const onReads = (on: Watch["on"], handle: (read: Read) => void): void => {
  const documents = new Map<string, Map<string, SentChange>>()
  const began = new Map<string, At>()
  const learn = (change: SentChange | undefined, region: string, { entry }: At) => {
    if (change !== undefined && !change.knownAt.has(region)) change.knownAt.set(region, entry)
  }
  on(calls(Site, "change"), ({ id, call: { what, nth, slot, undo } }, called) => {
    const changes = documents.get(`${what}/${nth}`) ?? new Map<string, SentChange>()
    documents.set(`${what}/${nth}`, changes)
    changes.set(id, { op: id, slot: slots[what][slot] ?? "", undo, called, knownAt: new Map() })
  })
  on(returns(Site, "change"), ({ id, call: { what, nth }, outcome }, at) => {
    const changes = documents.get(`${what}/${nth}`)
    const change = changes?.get(id)
    if (outcome._tag === "refused") changes?.delete(id)
    if (outcome._tag !== "ok" || change === undefined) return
    change.ack = { at, region: outcome.value.region }
    learn(change, outcome.value.region, at)
  })
  on(calls(Site, "look"), ({ id }, at) => void began.set(id, at))
  on(answers(Site, "look"), ({ id, call: { what, nth }, answer: { region, shown } }, returned) => {
    const key = `${what}/${nth}`
    const changes = documents.get(key)
    const called = began.get(id) ?? returned
    handle({ key, kind: what, region, shown, called, returned, changes: [...(changes?.values() ?? [])] })
    for (const op of Object.values(shown.ops).flat()) learn(changes?.get(op), region, returned)
  })
}

/** The range of a counter that includes all `required` changes, and any of the others. */
export const rangeOfLikes = <Change extends { readonly undo: boolean }>(
  changes: readonly Change[],
  required: (change: Change) => boolean,
): readonly [least: number, most: number] => {
  let [least, most] = [0, 0]
  for (const change of changes) {
    const step = change.undo ? -1 : 1
    if (change.undo || required(change)) least += step
    if (!change.undo || required(change)) most += step
  }
  return [least, most]
}

/** Describes the part of a response that no client wrote, if there is one. */
export const unwritten = ({ kind, shown, changes }: Read): string | undefined => {
  const [least, most] = kind === "likes" ? rangeOfLikes(changes, () => false) : [0, 0]
  if (shown.count < least || shown.count > most)
    return `a count of ${shown.count}, but the changes sent so far allow only ${least} to ${most}`
  for (const [slot, ops] of Object.entries(shown.ops)) {
    const isWritten = (op: string) =>
      kind !== "likes" && changes.some((change) => change.op === op && change.slot === slot && !change.undo)
    const stray = ops.find((op, nth) => !isWritten(op) || ops.indexOf(op) < nth)
    if (stray !== undefined)
      return `"${operationName(stray)}"${slot === "" ? "" : ` as ${slot}`}, which no client wrote there`
  }
  return undefined
}

/** Explains how a read fails to reflect one of the `required` changes, which it must show or show the effect of. */
export const missed = (read: Read, required: (change: SentChange) => boolean): Explanation | undefined => {
  const { key, kind, region, shown, called, returned, changes } = read
  const reads = `${returned.node} reads ${key} from ${region}`
  if (kind === "likes") {
    const [least, most] = rangeOfLikes(changes, required)
    if (shown.count >= least && shown.count <= most) return undefined
    return { because: `${reads} and gets ${shown.count}, but earlier changes require ${least} to ${most}` }
  }
  const isShown = ({ op, slot }: SentChange) => shown.ops[slot]?.includes(op) === true
  // An article is added next to those in the cart. Every other change overwrites its slot.
  const overwrites = (later: SentChange, earlier: SentChange) =>
    later !== earlier && later.slot === earlier.slot && (later.undo || kind !== "cart")
  const mayReplace = (later: SentChange, earlier: SentChange) =>
    overwrites(later, earlier) && (later.ack === undefined || later.ack.at.entry > earlier.called.entry)
  const mustReplace = (later: SentChange, earlier: SentChange) =>
    overwrites(later, earlier) && later.ack !== undefined && had(later.ack.region, earlier, later.called)

  const visible = changes.filter(isShown)
  for (const change of changes.filter(required)) {
    const old = visible.find((each) => mustReplace(change, each))
    const isMissing =
      !change.undo &&
      !isShown(change) &&
      !changes.some((each) => (each.undo || isShown(each)) && mayReplace(each, change))
    if (old === undefined && !isMissing) continue
    const name = operationName(change.op)
    const wrong = old === undefined ? `without ${name}` : `with ${operationName(old.op)}, which ${name} replaced`
    return {
      because: `${reads} and gets it ${wrong}`,
      steps: [
        [change.ack?.at, `${change.called.node} gets an ack for ${name} from ${change.ack?.region}`],
        [called, `${called.node} reads ${key}`],
        [returned, `${region} shows ${key} ${wrong}`],
      ],
    }
  }
  return undefined
}
