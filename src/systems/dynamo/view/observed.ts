/** Observes the trace for the board: the copies on each disk, the hints, and the latest call of each client. It also writes the captions. */
import {
  assert,
  BoardObserver,
  type BoardWatch,
  calls,
  entryOf,
  exits,
  facts,
  keepByNode,
  plural,
  returns,
  sentRequests,
  wipes,
} from "#simulator/kit"
import { preferenceLists } from "../algorithm/dynamo.ts"
import { Detected, Repaired, Writing } from "../algorithm/facts.ts"
import { Calls, NodeRpcs } from "../algorithm/messages.ts"
import { copies, formatValues, formatWrite, type Write, Writes, watchDisks } from "../invariants/observations.ts"
import { observeQuorums, type Quorum } from "./quorums.ts"

/** The state of an owner's copy of a key. A copy that is `ahead` has a write that is not acknowledged. */
export type CopyState = "current" | "ahead" | "away" | "stale"

/** A write that a stand-in, the `holder`, keeps until it can hand the write over to the `owner`. */
export interface Hint {
  readonly holder: string
  readonly owner: string
  readonly key: string
}

const nameOfCall = { get: "read", put: "write", delete: "delete" } as const

/** The latest call of a client. */
export interface Call {
  readonly kind: "read" | "write" | "delete"
  readonly key: string
  readonly began: number
  /** When the call began: the acknowledged writes, the result of the key's latest read, and the owners that lacked such a write. */
  readonly acknowledged: readonly Write[]
  readonly alreadyRead: readonly Write[]
  readonly staleOwners: readonly string[]
  /** The description of its write, once the client has sent that. */
  sent?: string
  result?: ReadResult | { readonly _tag: "acknowledged" | "failed" }
}

export interface ReadResult {
  readonly _tag: "read"
  readonly values: readonly number[]
  /** Whether the values miss an acknowledged write, or include an obsolete one. */
  readonly isStale: boolean
  /** A write that an earlier read has returned, and that the values miss. */
  readonly missed: Write | undefined
}

/** Whether values include a write, or one that replaces it. A delete leaves no value to look for. */
const reflects = (values: readonly number[], write: Write): boolean => {
  const later = new Set([write])
  for (const { replacedBy } of later) for (const each of replacedBy) later.add(each)
  return [...later].some(({ value }) => value === null || values.includes(value))
}

/** The keys of all calls. The columns follow the first, which is x unless the first call gives its key a longer name. */
const observeKeys = ({ on, keep }: BoardWatch): ReadonlySet<string> => {
  const keys = keep(new Set<string>())
  on(calls(Calls), ({ call: { key } }) => {
    if (keys.size === 0 && key === "y") keys.add("x")
    keys.add(key)
  })
  return keys
}

/** By node: the members that its failure detector suspects. */
const observeSuspects = (watch: BoardWatch): ReadonlyMap<string, ReadonlySet<string>> => {
  const suspects = keepByNode<Set<string>>(watch, exits)
  watch.on(facts(Detected), ({ member, status }, { node }) => {
    if (status === "alive") suspects.get(node)?.delete(member)
    else entryOf(suspects, node, new Set()).add(member)
  })
  return suspects
}

/** Returns a function that gives the hints which wait on the disk of a node. */
const observeHints = ({ on, keep, say }: BoardWatch) => {
  const hints = keep(new Map<string, Hint>())
  on(sentRequests(NodeRpcs, "hint"), ({ request: { key, owner } }, { node }) => {
    const isFirst = ![...hints.values()].some((hint) => hint.owner === owner)
    if (isFirst) say(`${node} sends ${key} to a stand-in, as a hint for ${owner}.`, "warn")
  })
  on(copies, ({ key, owner, row }, { node: holder }) => {
    if (owner === holder) return
    const id = `${holder} ${owner} ${key}`
    // A holder deletes a hint by storing an empty row.
    if (Object.keys(row.vector).length > 0) hints.set(id, { holder, owner, key })
    else if (hints.delete(id)) say(`${holder} hands its hint for ${key} over to ${owner}.`, "ok")
  })
  on(wipes, (_, { node }) => {
    for (const [id, { holder }] of hints) if (holder === node) hints.delete(id)
  })
  return (node: string): readonly Hint[] => [...hints.values()].filter(({ holder }) => holder === node)
}

export const narrateRepairs = ({ on, say }: BoardWatch): void =>
  on(facts(Repaired), ({ key, from }, { node }) => say(`Anti-entropy repairs ${key} on ${node}, from ${from}.`, "ok"))

/** Completes the sentence "c1's write of x …" for a call that has failed. */
const failureOf = ({ r, w }: ObservedStore, { kind, sent }: Call, quorum: Quorum | undefined): string => {
  if (sent !== undefined) return "is not acknowledged, but may still take effect"
  if (quorum?.isWritingBack) return `fails, after read repair has waited for W = ${plural(w, "copy")}`
  return kind === "read" ? "fails" : `fails in its first phase, a read from R = ${plural(r, "owner")}`
}

/** Returns a function that gives the latest call of a client, which must have made one. */
const observeCalls = ({ on, keep, say }: BoardWatch, store: ObservedStore): ((client: string) => Readonly<Call>) => {
  const latest = keep(new Map<string, Call>())
  /** By key: the writes that the latest read has returned. */
  const lastRead = keep(new Map<string, readonly Write[]>())
  const callOf = (client: string): Call => {
    const call = latest.get(client)
    assert(call !== undefined, "a client acts only after a call has begun")
    return call
  }
  const endRead = (client: string, call: Call, values: readonly number[]): void => {
    const isStale = store.isStale(values, call.acknowledged, call.began)
    const missed = call.alreadyRead.find((write) => !reflects(values, write))
    call.result = { _tag: "read", values, isStale, missed }
    const returned = values.flatMap((value) => store.writes.byValue.get(value) ?? [])
    lastRead.set(call.key, returned)

    const read = `${client} reads ${formatValues(call.key, values)}`
    if (isStale) say(`${read}, which misses an acknowledged write.`, "bad")
    else if (missed) say(`${read}, although an earlier read has returned ${missed.value}.`, "bad")
  }
  const fail = (client: string, call: Call): void => {
    call.result = { _tag: "failed" }
    say(`${client}'s ${call.kind} of ${call.key} ${failureOf(store, call, store.quorums.get(client))}.`, "warn")
  }

  on(calls(Calls), ({ call: { _tag, key } }, { node, time }) => {
    latest.set(node, {
      kind: nameOfCall[_tag],
      key,
      began: time,
      acknowledged: store.writes.current(key),
      alreadyRead: lastRead.get(key) ?? [],
      staleOwners: store.ownersOf(key).filter((owner) => store.isBehind(owner, key)),
    })
  })
  on(facts(Writing), (write, { node }) => void Object.assign(callOf(node), { sent: formatWrite(write) }))
  on(returns(Calls), ({ outcome }, { node }) => {
    const call = callOf(node)
    if (outcome._tag !== "ok") fail(node, call)
    else if (Array.isArray(outcome.value)) endRead(node, call, outcome.value)
    else call.result = { _tag: "acknowledged" }
  })
  return callOf
}

/** The store at the latest entry of the trace. */
export class ObservedStore extends BoardObserver {
  /** A key has N owners. A read waits for R responses, and a write for W. */
  readonly n = this.watch.parameters.n ?? 1
  readonly r = this.watch.parameters.r ?? 1
  readonly w = this.watch.parameters.w ?? 1
  readonly #preferenceList = preferenceLists(this.cluster.nodes("replica"))

  readonly #keys = observeKeys(this.watch)
  readonly writes = new Writes(this.watch)
  readonly #disks = watchDisks(this.watch)
  readonly quorums = observeQuorums(this.watch)
  readonly suspects = observeSuspects(this.watch)
  readonly hintsOn = observeHints(this.watch)
  /** It reads the writes, the disks and the quorums, so it comes after them. */
  readonly callOf = observeCalls(this.watch, this)

  /** The keys to draw: the main one, and any other that has reached a disk. */
  get keys(): readonly [main: string, ...others: string[]] {
    const [main = "x", ...others] = this.#keys
    return [main, ...others.filter((key) => this.#disks.has(key))]
  }

  ownersOf(key: string): readonly string[] {
    return this.#preferenceList(key).slice(0, this.n)
  }

  standInsOf(key: string): readonly string[] {
    return this.#preferenceList(key).slice(this.n)
  }

  /** The values of a key on the disk of a node: its own copy, or its hint for another `owner`. */
  valuesOn(node: string, key: string, owner = node): readonly number[] {
    return this.#disks.get(key)?.get(`${node} ${owner}`)?.values ?? []
  }

  stateOf(owner: string, key: string): CopyState {
    if (this.isBehind(owner, key)) return "stale"
    if (!this.cluster.isUp(owner) || !this.#isReachable(owner)) return "away"
    const values = this.valuesOn(owner, key)
    const isAcknowledged =
      values.every((value) => this.writes.byValue.get(value)?.acknowledged !== undefined) &&
      this.writes.current(key).every(({ value }) => value !== null && values.includes(value))
    return isAcknowledged ? "current" : "ahead"
  }

  isBehind(owner: string, key: string): boolean {
    return this.isStale(this.valuesOn(owner, key), this.writes.current(key), Number.POSITIVE_INFINITY)
  }

  /** Whether some values lack an acknowledged write, or include one that was obsolete before a time. */
  isStale(values: readonly number[], acknowledged: readonly Write[], time: number): boolean {
    const wasObsolete = (value: number) => {
      const replaced = this.writes.byValue.get(value)?.obsoletedBy?.acknowledged
      return replaced !== undefined && replaced.time < time
    }
    return acknowledged.some((write) => !reflects(values, write)) || values.some(wasObsolete)
  }

  /** Whether a node is up, and no fault stops the messages between it and a client. */
  canServe(node: string, client: string): boolean {
    return this.cluster.isUp(node) && this.areConnected(client, node)
  }

  /** Whether any client can reach a node, directly or through a coordinator. */
  #isReachable(node: string): boolean {
    const hasClient = (via: string) => this.cluster.nodes("client").some((client) => this.canServe(via, client))
    return this.cluster.nodes("replica").some((via) => this.areConnected(via, node) && hasClient(via))
  }
}
