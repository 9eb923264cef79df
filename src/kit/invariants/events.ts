/**
 * What happens in a run, as typed events: what clients asked and were answered, what nodes recorded and stored, when they started
 * and crashed. Invariants, figures and pictures are made of them.
 */
import * as Effect from "effect/Effect"
import * as Predicate from "effect/Predicate"
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import type * as Schema from "effect/Schema"
import type { Called, JudgeContext, Outcome, Returned } from "#consistency"
import { type Entry, Facts, type Fault, Kind } from "#world"
import { type RequestMessage, type WireCodec, wireCodecOf, rpcCodecsOf } from "../rpc/wire.ts"
import { MessageKind } from "#world"
import { isFailed } from "../rpc/wire.ts"

/** Where and when something happened. */
export interface At {
  /** The node or client; empty for the world. */
  readonly node: string
  /** Milliseconds since the start. */
  readonly time: number
  /** Its entry in the trace. */
  readonly entry: number
  /** The id of the client's operation that it was done for; empty for none. */
  readonly operation: string
}

/**
 * The trace as the judges of a part follow it together, or one reader alone, entry by entry. Entries are reused, so that what is kept of
 * one is copied.
 */
export class TraceCursor {
  readonly context: JudgeContext
  entry: Entry | undefined = undefined
  #index = -1
  #at: At | undefined = undefined

  constructor(context: JudgeContext) {
    this.context = context
  }

  turnTo(entry: Entry): void {
    if (entry.index === this.#index) return
    this.#index = entry.index
    this.entry = entry
    this.#at = undefined
  }

  /** The entry's place; made when somebody asks, and then the same for all. */
  get at(): At {
    this.#at ??= locate(this.entry as Entry, this.context)
    return this.#at
  }
}

let latest: TraceCursor | undefined

/**
 * How the judges of a part read, who are made one after the other: what one has asked of an entry, the others need not. (A `WeakMap`
 * would keep whole runs from quick collection.)
 */
export const sharedCursor = (context: JudgeContext): TraceCursor => {
  if (latest?.context !== context) latest = new TraceCursor(context)
  return latest
}

const locate = ({ at, index, kind, node, value }: Entry, { name, operation }: JudgeContext): At => ({
  node: node < 0 ? "" : name(node),
  time: at / 1000,
  entry: index,
  operation: kind === Kind.call || kind === Kind.return ? (value as Called).id : operation(),
})

/** Follows events in a trace, for whoever is no invariant: what it returns is shown every entry. */
export const listen = <A>(
  { kinds, to }: Events<A>,
  name: (node: number) => string,
  tell: (value: A, at: At) => void,
): ((entry: Entry) => void) => {
  const reading = new TraceCursor({
    name,
    core: [],
    parameters: {},
    now: () => (reading.entry as Entry).at,
    operation: () => "",
  })
  const see = to((value, { at }) => tell(value, at))
  return (entry) => {
    if (!kinds.includes(entry.kind)) return
    reading.turnTo(entry)
    see(entry, reading)
  }
}

type Emit<A> = (value: A, reading: TraceCursor) => void
type EntryHandler = (entry: Entry, reading: TraceCursor) => void

/** Events of one sort, each read as a value. */
export interface Events<out A> {
  readonly kinds: readonly Kind[]
  /** The facts that they are read off, by their tags; without it, any may be. */
  readonly facts?: readonly string[] | undefined
  /** What reads entries of these kinds and tells their values, one after the other. */
  readonly to: (tell: Emit<A>) => EntryHandler
  /** Each as another value; undefined leaves it out. */
  readonly map: <B>(read: (value: A, at: At) => B | undefined) => Events<B>
  readonly filter: (keep: (value: A, at: At) => boolean) => Events<A>
  /**
   * Each as none, one or several values, by what is remembered of those before. Whoever follows them begins with a state of its
   * own; a picture that is copied would begin anew, so there it is of no use.
   */
  readonly mapAccum: <S, B>(
    initial: () => S,
    read: (state: S, value: A, at: At) => readonly [state: S, values: readonly B[]],
  ) => Events<B>
}

/** Events from what reads them: a function that is given where to tell values, and returns what sees entries. */
export const events = <A>(kinds: readonly Kind[], to: Events<A>["to"], facts?: readonly string[]): Events<A> => ({
  kinds,
  facts,
  to,
  map: (read) =>
    events(
      kinds,
      (tell) =>
        to((value, reading) => {
          const next = read(value, reading.at)
          if (next !== undefined) tell(next, reading)
        }),
      facts,
    ),
  filter: (keep) =>
    events(
      kinds,
      (tell) =>
        to((value, reading) => {
          if (keep(value, reading.at)) tell(value, reading)
        }),
      facts,
    ),
  mapAccum: (initial, read) =>
    events(
      kinds,
      (tell) => {
        let state = initial()
        return to((value, reading) => {
          const [next, values] = read(state, value, reading.at)
          state = next
          for (const each of values) tell(each, reading)
        })
      },
      facts,
    ),
})

/** Entries of the trace themselves, for what has no events of its own. They are reused: copy what is kept. */
export const everything = (...kinds: readonly Kind[]): Events<Entry> => events(kinds, (tell) => tell)

/** Events of several sorts as one, in the order of the trace. */
export const merge = <const E extends readonly Events<unknown>[]>(
  ...all: E
): Events<E[number] extends Events<infer A> ? A : never> => {
  const ofFacts = all.filter(({ kinds }) => kinds.includes(Kind.fact))
  const areNamed = ofFacts.length > 0 && ofFacts.every(({ facts }) => facts !== undefined)
  return events(
    [...new Set(all.flatMap(({ kinds }) => kinds))],
    (tell) => {
      const readers = all.map(({ kinds, to }) => ({ kinds, see: to(tell as Emit<unknown>) }))
      return (entry, reading) => {
        for (const { kinds, see } of readers) if (kinds.includes(entry.kind)) see(entry, reading)
      }
    },
    areNamed ? ofFacts.flatMap(({ facts = [] }) => facts) : undefined,
  )
}

// Facts

/** What a node may record: `Schema.TaggedStruct("Written", { token: Schema.Int })`. */
export type Fact = Schema.Schema<{ readonly _tag: string }> & { readonly fields: { readonly _tag: Schema.Top } }

export const tagOf = ({ fields }: Fact): string => (fields._tag.ast as unknown as { readonly literal: string }).literal

/** Tells facts or messages of these sorts from all others by their tags alone, which is quick. */
export const isOneOf = <const F extends readonly Fact[]>(...sorts: F) => {
  const tags = new Set<unknown>(sorts.map(tagOf))
  return (thing: unknown): thing is F[number]["Type"] => Predicate.hasProperty(thing, "_tag") && tags.has(thing._tag)
}

const recorded = new WeakMap<Fact, WireCodec>()

/** How facts of a sort stand in the trace: as messages do. */
const wireOfFact = (fact: Fact): WireCodec => {
  const wire = recorded.get(fact) ?? wireCodecOf(fact, `the fact "${tagOf(fact)}"`)
  recorded.set(fact, wire)
  return wire
}

type Record = <F extends Fact>(fact: F, fields: Omit<F["Type"], "_tag">) => void

const recording =
  (facts: Facts["Service"]): Record =>
  (fact, fields) =>
    facts.record(wireOfFact(fact).out({ _tag: tagOf(fact), ...fields }) as object)

/** Records what this node has done, as a structured log would. */
export const record = <F extends Fact>(fact: F, fields: Omit<F["Type"], "_tag">): Effect.Effect<void, never, Facts> =>
  Effect.map(Facts, (facts) => recording(facts)(fact, fields))

/**
 * Records at once instead of in an effect. Other fibers may run between two effects: use it where what is recorded must not come
 * apart from the change that it tells of.
 */
export const recorder: Effect.Effect<Record, never, Facts> = Effect.map(Facts, recording)

/** What nodes recorded of one sort, or of several. */
export const facts = <const F extends readonly Fact[]>(...sorts: F): Events<F[number]["Type"]> => {
  const wires = new Map(sorts.map((sort) => [tagOf(sort), wireOfFact(sort)]))
  return events(
    [Kind.fact],
    (tell) => (entry, reading) => {
      const fact = entry.value as F[number]["Type"]
      const wire = wires.get(fact._tag)
      if (wire !== undefined) tell(wire.read(fact) as F[number]["Type"], reading)
    },
    [...wires.keys()],
  )
}

// Operations

type Tagged<R extends Rpc.Any, Tag extends R["_tag"]> = Extract<R, { readonly _tag: Tag }>

/** An operation as its client sees it. `call` has the request's name as its `_tag`. */
export type Operation<R extends Rpc.Any, More = unknown> = R extends Rpc.Any
  ? { readonly id: string; readonly call: { readonly _tag: R["_tag"] } & Rpc.Payload<R> } & More
  : never

/** An operation that has ended. */
export type Ended<R extends Rpc.Any> = R extends Rpc.Any
  ? Operation<R, { readonly outcome: Outcome<Rpc.Success<R>> }>
  : never

type Requested<R extends Rpc.Any> = R extends Rpc.Any
  ? { readonly from: string; readonly request: { readonly _tag: R["_tag"] } & Rpc.Payload<R> }
  : never

type Answered<R extends Rpc.Any> = R extends Rpc.Any ? Operation<R, { readonly answer: Rpc.Success<R> }> : never

/** Reads what a client asked: payload and answer as the group's Schemas have them. */
const callDecoder = (group: RpcGroup.RpcGroup<never>, tags: readonly string[]) => {
  const wires = rpcCodecsOf(group as unknown as RpcGroup.RpcGroup<Rpc.Any>)
  const wanted = new Map([...wires].filter(([tag]) => tags.length === 0 || tags.includes(tag)))
  return (call: unknown) => {
    const { _tag: tag, ...payload } = call as { readonly _tag: string }
    const wire = wanted.get(tag)
    return wire && { wire, call: { _tag: tag, ...(wire.payload.read(payload) as object | undefined) } }
  }
}

/** How an operation ended, its answer as its Schema has it. */
export const decodeOutcome = (outcome: Outcome, success: WireCodec): Outcome =>
  outcome._tag === "ok" ? { _tag: "ok", value: success.read(outcome.value) } : outcome

/** What clients began to ask: everything, or the requests that are named. */
export const calls = <R extends Rpc.Any, Tag extends R["_tag"] = R["_tag"]>(
  group: RpcGroup.RpcGroup<R>,
  ...tags: readonly Tag[]
): Events<Operation<Tagged<R, Tag>>> => {
  const read = callDecoder(group as never, tags)
  return events([Kind.call], (tell) => ({ value }, reading) => {
    const { id, call } = value as Called
    const known = read(call)
    if (known) tell({ id, call: known.call } as never, reading)
  })
}

/** How operations ended: `ok`, `refused` (it did not happen) or `unknown` (nobody can say). */
export const returns = <R extends Rpc.Any, Tag extends R["_tag"] = R["_tag"]>(
  group: RpcGroup.RpcGroup<R>,
  ...tags: readonly Tag[]
): Events<Ended<Tagged<R, Tag>>> => {
  const read = callDecoder(group as never, tags)
  return events([Kind.return], (tell) => ({ value }, reading) => {
    const { id, call, outcome } = value as Returned
    const known = read(call)
    if (known) tell({ id, call: known.call, outcome: decodeOutcome(outcome, known.wire.success) } as never, reading)
  })
}

/** What clients were answered. */
export const answers = <R extends Rpc.Any, Tag extends R["_tag"] = R["_tag"]>(
  group: RpcGroup.RpcGroup<R>,
  ...tags: readonly Tag[]
): Events<Answered<Tagged<R, Tag>>> =>
  (returns(group, ...tags) as unknown as Events<Returned>).map(({ id, call, outcome }) =>
    outcome._tag === "ok" ? { id, call, answer: outcome.value } : undefined,
  ) as unknown as Events<Answered<Tagged<R, Tag>>>

// Nodes

/** A node starts, for the first time or again. */
export const starts: Events<{ readonly again: boolean }> = everything(Kind.boot).map(({ detail }) => ({
  again: detail > 0,
}))

/** A node loses its power, or its program has stopped. */
export const ends: Events<{ readonly crashed: boolean }> = everything(Kind.crash, Kind.stopped).map(({ kind }) => ({
  crashed: kind === Kind.crash,
}))

/** A fault begins. */
export const faults: Events<Fault> = everything(Kind.fault).map(({ value }) => value as Fault)

/** Messages as they are sent to nodes that there are, whatever they say. */
export const sends: Events<{ readonly to: string; readonly message: unknown }> = events(
  [Kind.send],
  (tell) =>
    ({ peer, value }, reading) => {
      if (peer >= 0) tell({ to: reading.context.name(peer), message: value }, reading)
    },
)

/** Requests of a group as they arrive at whoever answers them: all, or those that are named. `request` has its name as its `_tag`. */
export const requests = <R extends Rpc.Any, Tag extends R["_tag"] = R["_tag"]>(
  group: RpcGroup.RpcGroup<R>,
  ...tags: readonly Tag[]
): Events<Requested<Tagged<R, Tag>>> => {
  const wires = rpcCodecsOf(group)
  const wanted = new Set<string>(tags.length === 0 ? wires.keys() : tags)
  return events([Kind.deliver], (tell) => ({ peer, value }, reading) => {
    const { _tag: tag, payload } = (value ?? {}) as Partial<RequestMessage>
    if (tag === undefined || !wanted.has(tag)) return
    const read = wires.get(tag)?.payload.read(payload) as object | undefined
    tell({ from: reading.context.name(peer), request: { _tag: tag, ...read } } as never, reading)
  })
}

/** Messages as they arrive, whatever they say. */
export const deliveries: Events<{ readonly from: string; readonly message: unknown }> = events(
  [Kind.deliver],
  (tell) =>
    ({ peer, value }, reading) =>
      tell({ from: reading.context.name(peer), message: value }, reading),
)

type Responded<R extends Rpc.Any> = R extends Rpc.Any
  ? {
      readonly _tag: R["_tag"]
      readonly from: string
      readonly request: Rpc.Payload<R>
      /** When the request arrived. */
      readonly arrived: At
    } & ({ readonly isOk: true; readonly response: Rpc.Success<R> } | { readonly isOk: false })
  : never

/** Responses to the named requests, at the time when the server sends them. The network may still lose them. */
export const responses = <R extends Rpc.Any, Tag extends R["_tag"]>(
  group: RpcGroup.RpcGroup<R>,
  ...tags: readonly Tag[]
): Events<Responded<Extract<R, { readonly _tag: Tag }>>> => {
  const wanted = new Map([...rpcCodecsOf(group)].filter(([tag]) => tags.includes(tag as Tag)))
  return events([Kind.deliver, Kind.send], (tell) => {
    /** By the entry of its delivery, which is the cause of every message that its handler sends. */
    const open = new Map<number, { readonly message: RequestMessage; readonly peer: number; readonly arrived: At }>()
    return ({ kind, index, cause, detail, peer, value }, reading) => {
      if (kind === Kind.deliver) {
        const message = value as RequestMessage
        if (detail === MessageKind.request && wanted.has(message?._tag))
          open.set(index, { message, peer, arrived: reading.at })
        return
      }
      const known = detail === MessageKind.answer ? open.get(cause) : undefined
      const wires = known && wanted.get(known.message._tag)
      if (known === undefined || wires === undefined) return
      open.delete(cause)
      const isOk = !isFailed(value)
      const responded = {
        _tag: known.message._tag,
        from: reading.context.name(known.peer),
        request: wires.payload.read(known.message.payload),
        arrived: known.arrived,
        isOk,
        response: isOk ? wires.success.read(value) : undefined,
      }
      tell(responded as never, reading)
    }
  })
}

