
/**
 * Invariants over typed events: a sentence, and a function that watches a run. How often an invariant was put to the test is
 * counted by `check`, never by hand.
 */
import * as Duration from "effect/Duration"
import type * as Effect from "effect/Effect"
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import type { Invariant, InvariantKind, Judge, JudgeContext, Margin, Proof, Returned, Violation } from "#consistency"
import { type Entry, type Fault, faultShape, Kind } from "#world"
import type { Client } from "../rpc/client.ts"
import { type At, type Ended, type Events, everything, type TraceCursor, sharedCursor } from "./events.ts"
import type { Machine } from "../define/system.ts"

/** An invariant that has yet to be named by its system. */
export interface Unnamed extends Omit<Invariant, "name"> {
  /** What a client does to put it to the test, once all is over. */
  readonly atEnd?: FinalCheck
  /** The sum that it keeps, which pictures show. */
  readonly sum?: Events<number>
}

/** Something that led to a broken invariant. Without an instant it is left out. */
export type Step = readonly [at: At | undefined, what: string]

/** Why an invariant is broken: a sentence, and the steps that led there. */
export interface Explanation {
  readonly because: string
  readonly steps?: readonly Step[]
  readonly required?: string
  readonly seen?: string
  /** When it became false, where that shows only later. */
  readonly since?: At | undefined
  /**
   * What tells it from other ways to break the same invariant; names and numbers in it do not count. Without it, `because`. Give one
   * where that has something else in it that changes from run to run.
   */
  readonly reason?: string
}

/** What an invariant is given to watch a run with. */
export interface Watch {
  /** Does something at each of these events, in the order of the trace. */
  readonly on: <A>(events: Events<A>, handle: (value: A, at: At) => void) => void
  /**
   * Puts the invariant to the test. `always`: it is broken unless this is true. `sometimes`: it is met if this is true. The
   * explanation is asked for only where it is broken.
   */
  readonly check: (holds: boolean, explain?: () => string | Explanation, ...evidence: readonly At[]) => void
  /** How near it came to being broken: the smaller, the nearer. `of` says what is counted. Reports tell the nearest. */
  readonly near: (value: number, of: string, what: () => string) => void
  /** The nodes that are healed when the faults are over. */
  readonly core: readonly string[]
  readonly parameters: Readonly<Record<string, number>>
  /** The chosen value of each design, for an invariant whose bound depends on what the design promises. */
  readonly design: Readonly<Record<string, string>>
  /** Milliseconds since the start. */
  readonly now: () => number
}

/** What is still missing, or undefined where nothing is. */
export type Missing = () => string | Explanation | undefined

export interface InvariantOptions {
  /** Classes of faults that must stay within what the design tolerates. Without it, lost disks and wrong clocks. */
  readonly assumes?: Invariant["assumes"]
}

export interface EventuallyOptions extends InvariantOptions {
  /** How long after the faults it may take. Without it, as long as the run lasts. */
  readonly within?: Duration.Input
}

const violationOf = (explained: string | Explanation, evidence: readonly At[]): Violation => {
  const { because, steps = [], since, ...more } = typeof explained === "string" ? { because: explained } : explained
  const told = steps.flatMap(([at, what]) => (at === undefined ? [] : [{ entry: at.entry, what }]))
  const entries = [...told.map(({ entry }) => entry), ...evidence.map(({ entry }) => entry)]
  return {
    because,
    reason: because,
    evidence: [...new Set(entries)].sort((a, b) => a - b),
    ...(told.length > 0 && { steps: told.sort((a, b) => a.entry - b.entry) }),
    ...(since !== undefined && { since: since.entry }),
    ...more,
  }
}

/** Follows a run for one invariant. */
class Watcher {
  readonly kinds: Kind[] = []
  /** The facts that it watches by their tags; undefined for all. */
  facts: readonly string[] | undefined = []
  readonly #kind: InvariantKind
  readonly #reading: TraceCursor
  readonly #handlers: ((entry: Entry, reading: TraceCursor) => void)[][] = []
  #broken: Violation | undefined = undefined
  tests = 0
  nearest: Margin | undefined = undefined

  constructor(kind: InvariantKind, context: JudgeContext) {
    this.#kind = kind
    this.#reading = sharedCursor(context)
  }

  get watch(): Watch {
    const { core, parameters: size, design = {}, now } = this.#reading.context
    return {
      on: (events, handle) => this.#on(events, handle),
      check: (holds, explain, ...evidence) => this.#check(holds, explain, evidence),
      near: (value, of, what) => {
        if (this.nearest !== undefined && value >= this.nearest.value) return
        this.nearest = { value, of, what: what(), at: now() }
      },
      core,
      parameters: size,
      design,
      now: () => now() / 1000,
    }
  }

  #on<A>({ facts, kinds, to }: Events<A>, handle: (value: A, at: At) => void): void {
    if (kinds.includes(Kind.fact)) this.facts = facts && this.facts?.concat(facts)
    const see = to((value, reading) => handle(value, reading.at))
    for (const kind of kinds) {
      this.#handlers[kind] ??= []
      this.#handlers[kind].push(see)
      if (!this.kinds.includes(kind)) this.kinds.push(kind)
    }
  }

  #check(
    holds: boolean,
    explain: () => string | Explanation = () => "it does not hold",
    evidence: readonly At[],
  ): void {
    if (this.#kind === "sometimes" && !holds) return
    this.tests++
    if (!holds) this.#broken ??= violationOf(explain(), [...evidence, this.#reading.at])
  }

  see(entry: Entry): Violation | undefined {
    this.#reading.turnTo(entry)
    for (const see of this.#handlers[entry.kind] ?? []) see(entry, this.#reading)
    const found = this.#broken
    this.#broken = undefined
    return found
  }
}

/** The judge of a run, from what watches it. For `eventually`, `watch` returns what says what is still missing. */
const makeChecker =
  (kind: InvariantKind, watch: (watch: Watch) => unknown, about?: Events<unknown>) =>
  (context: JudgeContext): Judge => {
    const watcher = new Watcher(kind, context)
    const { watch: given } = watcher
    // Where nothing is checked, the events that it is about count as tests.
    if (about !== undefined) given.on(about, () => void watcher.tests++)
    const watching = watch(given)
    const missing = kind === "eventually" ? (watching as Missing) : undefined
    return {
      kinds: watcher.kinds,
      facts: watcher.facts,
      see: (entry) => watcher.see(entry),
      exercised: () => watcher.tests,
      closest: () => watcher.nearest,
      ...(missing && {
        waits: () => {
          const what = missing()
          return typeof what === "object" ? what.because : what
        },
        pending: (): Proof => {
          const { because: _, ...proof } = violationOf(missing() ?? "", [])
          return proof
        },
      }),
    }
  }

/** Holds at every instant. */
export const always = (
  description: string,
  watch: (watch: Watch) => void,
  { assumes = ["damage", "time"] }: InvariantOptions = {},
): Unnamed => ({ kind: "always", description, assumes, judge: makeChecker("always", watch) })

/** Happens at least once in most runs: what never happens is not put to the test. */
export const sometimes = (description: string, watch: (watch: Watch) => void): Unnamed => ({
  kind: "sometimes",
  description,
  assumes: [],
  judge: makeChecker("sometimes", watch),
})

/**
 * A liveness property: it must become true after the faults end. It is checked whenever enough nodes are healthy then, however many
 * were down before. `about` are the events that exercise it; `watch` returns a function that says what is still missing.
 */
export const eventually = (
  description: string,
  about: Events<unknown>,
  watch: (watch: Omit<Watch, "check">) => Missing,
  { assumes = ["damage", "time"], within }: EventuallyOptions = {},
): Unnamed => ({
  kind: "eventually",
  description,
  assumes,
  ...(within !== undefined && { within: Duration.toMillis(within) * 1000 }),
  judge: makeChecker("eventually", watch, about),
})

/** For how many milliseconds nothing has been wrong: no fault was in force, or none that matters. */
export const undisturbed = (
  { on, now }: Omit<Watch, "check">,
  matters: (fault: Fault) => boolean = () => true,
): (() => number) => {
  const inForce = new Set<number>()
  let since = 0
  on(everything(Kind.fault, Kind.heal, Kind.calm), ({ kind, n, value }, { time }) => {
    if (kind === Kind.heal && !inForce.delete(n)) return
    if (kind === Kind.calm) inForce.clear()
    if (kind === Kind.fault) {
      const fault = value as Fault
      if (!matters(fault)) return
      if (!faultShape(fault.kind).instant) inForce.add(n)
    }
    since = time
  })
  return () => (inForce.size > 0 ? 0 : now() - since)
}

// At the end

/** What a client does once the faults are over and everybody has been answered. */
type FinalCheck = (
  client: Readonly<Record<string, unknown>>,
  history: readonly Returned[],
) => Effect.Effect<unknown, unknown, Machine>

/** What a check at the end answers: why it failed, by the sentences of the invariants that are broken. */
export type FinalViolations = Readonly<Record<string, string>>

/**
 * Asked by a client once the faults are over and every operation has ended. It is broken if the program fails with a sentence;
 * what fails otherwise, such as a lost connection, is tried again for a minute.
 */
export const atEnd = <R extends Rpc.Any>(
  _: RpcGroup.RpcGroup<R>,
  description: string,
  check: (client: Client<R>, history: readonly Ended<R>[]) => Effect.Effect<unknown, unknown, Machine>,
): Unnamed => ({
  ...always(
    description,
    (watch) =>
      watch.on(everything(Kind.return), ({ value }) => {
        const { call, outcome } = value as Returned
        if (!isCheck(call) || outcome._tag !== "ok") return
        const because = (outcome.value as FinalViolations)[description]
        watch.check(because === undefined, () => because ?? "")
      }),
    { assumes: [] },
  ),
  atEnd: check as unknown as FinalCheck,
})

/** Whether a call is the one with which a client checks what can only be asked in the end. */
export const isCheck = (call: unknown): boolean => (call as { readonly _tag?: string } | null)?._tag === "check"

interface Point<A> {
  readonly value: A
  readonly at: At
}

export class Course<A> {
  readonly #say: (value: A, node: string) => string
  #points: readonly Point<A>[] = []

  constructor(say: (value: A, node: string) => string) {
    this.#say = say
  }

  add(value: A, at: At): void {
    const before = this.#points.filter((point) => point.at.entry !== at.entry).slice(-2)
    this.#points = [...before, { value, at }]
  }

  get steps(): readonly Step[] {
    return this.#points.map(({ value, at }) => [at, this.#say(value, at.node)])
  }
}
