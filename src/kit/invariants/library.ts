/** Invariants that many systems have, ready made. Each takes the events that it is about, read in its words. */
import * as Duration from "effect/Duration"
import { Kind } from "#world"
import { Course } from "./invariant.ts"
import { type At, type Events, everything, merge } from "./events.ts"
import {
  always,
  type EventuallyOptions,
  type Explanation,
  eventually,
  type Step,
  type Unnamed,
  type Watch,
} from "./invariant.ts"

interface Seen<A> {
  readonly value: A
  readonly at: At
}

/** No two events contradict each other: `broken` says how a later one contradicts an earlier one, if it does. */
export const never = <A>(
  description: string,
  events: Events<A>,
  broken: (earlier: A, later: A) => string | false | undefined,
): Unnamed =>
  always(description, ({ on, check }) => {
    const seen: Seen<A>[] = []
    on(events, (value, at) => {
      for (const before of seen) {
        const because = broken(before.value, value)
        check(!because, () => because || "", before.at)
      }
      seen.push({ value, at })
    })
  })

/** All who speak of a key say the same: one leader of a term, one owner of a name, one outcome of a transaction. */
export const agreement = <Key extends string | number, Value extends string | number | boolean | null>(
  description: string,
  events: Events<{ readonly key: Key; readonly value: Value }>,
  say: (key: Key, value: Value, node: string) => string = (key, value, node) => `${node} has ${value} for ${key}`,
): Unnamed =>
  always(description, ({ on, check }) => {
    /** What was said first of each key, and what was said before that of another. */
    const first = new Map<Key, Seen<Value> & { readonly before: Step | undefined }>()
    let last: (Seen<Value> & { readonly key: Key }) | undefined
    on(events, ({ key, value }, at) => {
      let known = first.get(key)
      if (known === undefined) {
        known = { value, at, before: last && [last.at, say(last.key, last.value, last.at.node)] }
        first.set(key, known)
      }
      last = { key, value, at }
      check(known.value === value, () => {
        const [one, other] = [say(key, known.value, known.at.node), say(key, value, at.node)]
        const before: readonly Step[] = known.before === undefined ? [] : [known.before]
        return {
          because: `${one}, and ${other}`,
          reason: "they disagree",
          steps: [...before, [known.at, one], [at, other]],
        }
      })
    })
  })

/** A sum is the same whenever it is read. Pictures show it. */
export const conserved = (description: string, sums: Events<number>): Unnamed => ({
  ...agreement(
    description,
    sums.map((value) => ({ key: "sum", value })),
    (_, value, node) => `${node} reads ${value}`,
  ),
  sum: sums,
})

/** Nothing with one name happens twice: effects, answers, numbers. */
export const atMostOnce = (description: string, events: Events<string | number>): Unnamed =>
  always(description, ({ on, check }) => {
    const first = new Map<string | number, At>()
    on(events, (name, at) => {
      const before = first.get(name)
      const steps: Explanation["steps"] = [
        [before, `${name}, the first time`],
        [at, `${name} again`],
      ]
      check(before === undefined, () => ({ because: `${name} twice`, reason: "twice", steps }))
      first.set(name, before ?? at)
    })
  })

/** What is measured stays within a limit: a queue, a backlog, a lag. */
export const bounded = (description: string, events: Events<number>, limit: (watch: Watch) => number): Unnamed =>
  always(description, (watch) => {
    const most = limit(watch)
    const course = new Course<number>((value, node) => `${node} has ${value} of at most ${most}`)
    watch.on(events, (value, at) => {
      const { node } = at
      course.add(value, at)
      watch.near(most - value, "below the limit", () => `${node} has ${value} of at most ${most}`)
      watch.check(value <= most, () => ({
        because: `${node} has ${value}, more than ${most}`,
        steps: course.steps,
      }))
    })
  })

/**
 * Whatever begins ends once the faults are over: what was confirmed arrives, what was asked is answered. With `atMostOnce` it is
 * exactly once.
 */
export const leadsTo = <Name extends string | number>(
  description: string,
  begun: Events<Name>,
  ended: Events<Name>,
  options?: EventuallyOptions,
): Unnamed =>
  eventually(
    description,
    begun,
    ({ on }) => {
      const open = new Map<Name, At>()
      const done = new Set<Name>()
      on(ended, (name) => {
        done.add(name)
        open.delete(name)
      })
      on(begun, (name, at) => void (done.has(name) || open.set(name, at)))
      return () => {
        const [first] = open
        return (
          first && {
            because: `${first[0]} has not completed`,
            reason: "open",
            steps: [[first[1], `${first[0]} begins`]],
          }
        )
      }
    },
    options,
  )

/** Once the faults are over every node shows the same: events tell what a node shows now. */
export const converges = (description: string, states: Events<string | number>, options?: EventuallyOptions): Unnamed =>
  eventually(
    description,
    states,
    ({ on, core }) => {
      const shown = new Map<string, Seen<string | number>>()
      on(states, (value, at) => void (core.includes(at.node) && shown.set(at.node, { value, at })))
      return () => {
        const all = [...shown]
        const other = all.find(([, { value }]) => value !== all[0]?.[1].value)
        if (other === undefined) return undefined
        const steps: Explanation["steps"] = all.map(([node, { value, at }]) => [at, `${node} shows ${value}`])
        return { because: `${all[0]?.[0]} and ${other[0]} differ`, steps }
      }
    },
    options,
  )

/**
 * Once the faults are over all goes well again: at some time nothing has been wrong for as long as `steady` says. Events tell what
 * is wrong, or false where something went well; what happened during the faults does not count. Clients ask nothing by then: take
 * what nodes do by themselves.
 */
export const recovers = (
  description: string,
  events: Events<string | false>,
  { steady = "2 seconds", ...options }: EventuallyOptions & { readonly steady?: Duration.Input } = {},
): Unnamed => {
  const calm = everything(Kind.calm).map(() => "calm" as const)
  const afterwards = merge(
    calm,
    events.map((wrong) => ({ wrong })),
  ).mapAccum(
    () => false,
    (isCalm, told) => (told === "calm" ? [true, []] : [isCalm, isCalm ? [told.wrong] : []]),
  )
  return eventually(
    description,
    afterwards,
    ({ on, now }) => {
      const millis = Duration.toMillis(steady)
      let since = 0
      let over: At | undefined
      let last: At | undefined
      let wrong: Seen<string> | undefined
      const course = new Course<string>((value) => value)
      on(calm, (_, at) => {
        over = at
        since = at.time
      })
      on(afterwards, (value, at) => {
        last = at
        if (value === false) return
        wrong = { value, at }
        course.add(value, at)
        since = at.time
      })
      return () => {
        // Where nothing happens any more it was not put to the test.
        if (now() - since >= millis && (last === undefined || last.time > since)) return undefined
        return wrong === undefined
          ? "there is too little activity to show a recovery"
          : { because: wrong.value, steps: [[over, "the faults have stopped"], ...course.steps] }
      }
    },
    options,
  )
}
