import type { CheckerContext, Topic } from "#simulator/consistency"
import { type Entry, Is, Kind } from "#simulator/world"
import { clone } from "../display/clone.ts"
import { tagOfEntry } from "./topics.ts"

/** Where and when an event occurred. */
export interface EventOrigin {
  /** The id of the node or client. It is empty for an event that belongs to no node. */
  readonly node: string
  /** Milliseconds since the start of the run. */
  readonly time: number
  /** The index of the event's entry in the trace. */
  readonly entry: number
  /** The id of the client operation that caused the event, or empty. */
  readonly operation: string
}

/**
 * The current entry of a trace, shared by the checkers of a run. Entry objects are reused, so copy any data that you
 * keep.
 */
export class TraceCursor {
  readonly context: CheckerContext
  entry: Entry | undefined = undefined
  tag: string | undefined = undefined
  #index = -1
  #at: EventOrigin | undefined = undefined

  constructor(context: CheckerContext) {
    this.context = context
  }

  moveTo(entry: Entry): void {
    if (entry.index === this.#index) return
    this.#index = entry.index
    this.entry = entry
    this.tag = tagOfEntry(entry)
    this.#at = undefined
  }

  /** The location of the current entry, computed on first use and then cached. */
  get at(): EventOrigin {
    this.#at ??= locate(this.entry as Entry, this.context)
    return this.#at
  }
}

let latest: TraceCursor | undefined

/**
 * The cursor that the checkers of a run share, so that `at` is computed once per entry. They are created
 * consecutively, so caching the last cursor is enough. (A `WeakMap` would delay the garbage collection of whole runs.)
 */
export const sharedCursor = (context: CheckerContext): TraceCursor => {
  if (latest?.context !== context) latest = new TraceCursor(context)
  return latest
}

const locate = ({ at, index, kind, node, value }: Entry, { name, operation }: CheckerContext): EventOrigin => ({
  node: node < 0 ? "" : name(node),
  time: at / 1000,
  entry: index,
  operation: kind === Kind.call || kind === Kind.return ? value.id : operation(),
})

/**
 * Subscribes to events outside an invariant. Call the returned function with every entry of the trace. `operationOf` gives the
 * operation that caused an entry, if the caller knows it.
 */
export const listen = <A>(
  { kinds, to }: Events<A>,
  name: (node: number) => string,
  emit: (value: A, at: EventOrigin) => void,
  operationOf: (entry: number) => string = () => "",
  keep?: Keep,
): ((entry: Entry) => void) => {
  const cursor = new TraceCursor({
    name,
    core: [],
    parameters: {},
    now: () => (cursor.entry as Entry).at,
    operation: () => operationOf((cursor.entry as Entry).index),
  })
  const see = to((value, { at }) => emit(value, at), keep)
  return (entry) => {
    if (!kinds.includes(entry.kind)) return
    cursor.moveTo(entry)
    see(entry, cursor)
  }
}

type Emit<A> = (value: A, cursor: TraceCursor) => void
type Keep = <State extends object>(initial: State) => State
type EntryHandler = (entry: Entry, cursor: TraceCursor) => void

/**
 * A stream of typed values that are derived from the trace of a run. Each value comes with an `EventOrigin`.
 *
 * @example
 * const tokens = facts(Written).map(({ token }) => token)
 */
export interface Events<out A> {
  /** The trace entries that the stream reads. It ignores the other entries of their kinds. @internal */
  readonly topics: readonly Topic[]
  /** The kinds of its topics. @internal */
  readonly kinds: readonly Kind[]
  /** What sentences call the fact that the stream reads, if it reads only one. @internal */
  readonly name?: string | undefined
  /**
   * Subscribes a callback. Returns the handler that must be called with each entry of its `topics`. A stream with state passes
   * that state to `keep`, so that a view can copy it. @internal
   */
  readonly to: (emit: Emit<A>, keep?: Keep) => EntryHandler
  /** Transforms each value, and drops those that map to undefined. */
  readonly map: <B>(read: (value: A, at: EventOrigin) => B | undefined) => Events<B>
  /** Keeps the values for which `keep` returns true. */
  readonly filter: (keep: (value: A, at: EventOrigin) => boolean) => Events<A>
  /** Transforms each value into zero or more values. */
  readonly flatMap: <B>(read: (value: A, at: EventOrigin) => readonly B[]) => Events<B>
  /** Folds the values, and emits the result after each one, such as a running total. `step` must not mutate its state. */
  readonly scan: <S>(initial: S, step: (state: S, value: A) => S) => Events<S>
  /** A stateful map from each value to zero or more values. Each subscriber has its own state. */
  readonly mapAccum: <S, B>(
    initial: () => S,
    read: (state: S, value: A, at: EventOrigin) => readonly [state: S, values: readonly B[]],
  ) => Events<B>
}

const guardMethods = Is.methods<Events<unknown>>({
  map: { read: Is.callback },
  filter: { keep: Is.callback },
  flatMap: { read: Is.callback },
  scan: { initial: Is.any, step: Is.callback },
  mapAccum: { initial: Is.callback, read: Is.callback },
})

/** Creates a stream from its subscribe function. A kind stands for the topic with all its entries. */
export const events = <A, K extends Kind = Kind>(
  reads: readonly (K | Topic<K>)[],
  subscribe: (emit: Emit<A>, keep?: Keep) => Emit<Entry<K>>,
  name?: string,
): Events<A> => {
  const topics = reads.map((each) => (typeof each === "object" ? each : { kind: each, tag: undefined }))
  // A handler gets only entries of its `kinds`.
  const to = subscribe as Events<A>["to"]
  /** A stream whose `handlerOf` turns the values of this one into its own. It is called once for each subscriber. */
  const derive = <B>(handlerOf: (emit: Emit<B>, keep: Keep) => Emit<A>): Events<B> =>
    events(topics, (emit, keep = (state) => state) => to(handlerOf(emit, keep), keep), name)
  const mapAccum: Events<A>["mapAccum"] = (initial, read) =>
    derive((emit, keep) => {
      const own = keep({ state: initial() })
      return (value, cursor) => {
        const [next, values] = read(own.state, value, cursor.at)
        own.state = next
        for (const each of values) emit(each, cursor)
      }
    })
  return guardMethods<Events<A>>({
    topics,
    kinds: topics.map(({ kind }) => kind).filter((kind, nth, all) => all.indexOf(kind) === nth),
    name,
    to,
    map: (read) =>
      derive((emit) => (value, cursor) => {
        const next = read(value, cursor.at)
        if (next !== undefined) emit(next, cursor)
      }),
    filter: (isWanted) =>
      derive((emit) => (value, cursor) => {
        if (Is.checked(Is.finished, isWanted(value, cursor.at), "the result of a filter")) emit(value, cursor)
      }),
    flatMap: (read) =>
      derive((emit) => (value, cursor) => {
        for (const each of read(value, cursor.at)) emit(each, cursor)
      }),
    scan: (initial, step) =>
      mapAccum(
        () => clone(initial),
        (state, value) => {
          const next = step(state, value)
          return [next, [next]]
        },
      ),
    mapAccum,
  })
}

/** The raw trace entries of the given kinds. Entry objects are reused, so copy any data that you keep. */
export const traceEntries = <K extends Kind>(...kinds: readonly K[]): Events<Entry<K>> => events(kinds, (emit) => emit)

/** Merges several streams in trace order. */
export const merge = Is.guard("merge", { "...streams": Is.stream })(
  <const E extends readonly Events<unknown>[]>(...all: E): Events<E[number] extends Events<infer A> ? A : never> =>
    events(
      all.flatMap(({ topics }) => topics),
      (emit, keep) => {
        const readers = all.map(({ kinds, to }) => ({ kinds, see: to(emit as Emit<unknown>, keep) }))
        return (entry, cursor) => {
          for (const { kinds, see } of readers) if (kinds.includes(entry.kind)) see(entry, cursor)
        }
      },
    ),
)
