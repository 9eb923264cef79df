/** What workers receive and report, compared with what producers published. Workers are the queue's consumers. */
import {
  type At,
  always,
  calls,
  ends,
  eventually,
  everything,
  facts,
  faults,
  requests,
  responses,
  returns,
  undisturbed,
  type Watch,
} from "#kit"
import { faultShape, Kind } from "#world"
import { timing } from "../broker/broker.ts"
import { Broker, bodyOf, Database, Moved, Producer, poisonBody } from "../protocol.ts"

/** Messages as brokers send them to workers. An attempt counts even if the network loses the message. */
const delivered = responses(Broker, "receive").map((each) =>
  each.isOk && each.response !== null
    ? { ...each.response, worker: each.from, groups: each.request.groups }
    : undefined,
)

const intact = always(
  "Workers receive and process only messages that were published and not rejected, with the published content.",
  ({ on, check }) => {
    const published = new Map<string, { readonly body: string; readonly at: At }>()
    const rejected = new Map<string, At>()
    const received = new Map<string, At>()
    const compare = (op: string, body: string, what: string, at: At) => {
      const sent = published.get(op)
      check(sent?.body === body, () => ({
        because: `${what} ${op} with the content "${body}", but ${sent ? `${sent.at.node} published "${sent.body}"` : "no producer published it"}`,
        reason: "wrong content",
        steps: [
          [sent?.at, `${sent?.at.node} publishes "${sent?.body}"`],
          [at, `${what} "${body}"`],
        ],
      }))
    }
    const checkNotRejected = (op: string) => {
      const [rejection, delivery] = [rejected.get(op), received.get(op)]
      if (rejection === undefined || delivery === undefined) return
      const because = `the queue rejected message ${op} of ${rejection.node}, but also delivered it`
      check(false, () => because, rejection, delivery)
    }
    on(calls(Producer), ({ id, call }, at) => void published.set(id, { body: bodyOf(id, call.poison), at }))
    on(returns(Producer), ({ id, outcome }, at) => {
      if (outcome._tag === "refused") rejected.set(id, at)
      checkNotRejected(id)
    })
    on(delivered, ({ worker, groups, group, message: { op, body } }, at) => {
      compare(op, body, `${worker} receives`, at)
      check(groups.includes(group), () => `${worker} consumes ${groups.join(", ")}, but receives ${op} for ${group}`)
      received.set(op, at)
      checkNotRejected(op)
    })
    on(requests(Database), ({ from, request: { op, body } }, at) => compare(op, body, `${from} processes`, at))
  },
)

interface Attempt {
  /** The first delivery. A new leader may deliver the same attempt again, so there can be several leases. */
  readonly at: At
  readonly leases: { readonly broker: string; readonly worker: string; until: number }[]
  readonly body: string
  /** When the first nack arrived. */
  nacked: number
}

/** Brokers read their clocks in whole milliseconds. */
const resolution = 1

/** Follows the attempts of each message through the requests of workers and the responses of brokers. */
const followAttempts = ({ on, parameters: { lease = 0 } }: Watch) => {
  const attempts = new Map<string, Attempt[]>()
  const of = (group: string, id: string): readonly (Attempt | undefined)[] => attempts.get(`${group}/${id}`) ?? []
  let areClocksRight = true
  on(faults, ({ kind }) => {
    areClocksRight &&= faultShape(kind).class !== "time"
  })
  on(delivered, ({ worker, group, attempt, message: { id, body } }, at) => {
    const all = attempts.get(`${group}/${id}`) ?? []
    attempts.set(`${group}/${id}`, all)
    all[attempt] ??= { at, leases: [], body, nacked: Number.POSITIVE_INFINITY }
    all[attempt].leases.push({ broker: at.node, worker, until: at.time + lease - resolution })
  })
  on(requests(Broker, "extend", "nack"), ({ from, request }, { node, time }) => {
    const all = of(request.group, request.id)
    if (request._tag === "nack") {
      const failed = all[request.attempt]
      if (failed !== undefined) failed.nacked = Math.min(failed.nacked, time)
      return
    }
    for (const held of all.flatMap((each) => each?.leases ?? [])) {
      if (held.broker === node && held.worker === from && time < held.until) held.until = time + lease - resolution
    }
  })
  return {
    of,
    areClocksRight: () => areClocksRight,
    /** The earliest time at which an attempt can have failed. With a wrong clock, a lease may expire at any time. */
    failedAt: ({ at, nacked, leases }: Attempt) =>
      areClocksRight ? Math.min(nacked, ...leases.map(({ until }) => until)) : at.time,
  }
}

const notEarly = always(
  "While clocks are right, a message is delivered only after its delay, and retried only after a nack or an expired lease, plus the backoff.",
  (watch) => {
    const { on, check, design } = watch
    const { backoff, longestBackoff } = timing
    const attempts = followAttempts(watch)
    const published = new Map<string, { readonly delay: number; readonly at: At }>()
    on(calls(Producer), ({ id, call: { delay } }, at) => void published.set(id, { delay, at }))
    on(delivered, ({ worker, group, attempt, message: { id, op } }, at) => {
      const sent = published.get(op)
      if (sent === undefined || !attempts.areClocksRight()) return
      const waited = at.time - sent.at.time
      const early = () =>
        `${sent.at.node} published ${op} with a delay of ${sent.delay} ms, but ${worker} receives it after ${Math.round(waited)} ms`
      check(waited >= sent.delay - resolution, early, sent.at)
      if (attempt === 1) return
      const before = attempts.of(group, id)[attempt - 1]
      const pause = before === undefined ? -1 : at.time - attempts.failedAt(before)
      // Jitter takes up to half of the delay away.
      const least = design.backoff === "fixed" ? backoff : Math.min(backoff * 2 ** (attempt - 2), longestBackoff) / 2
      const but = () =>
        pause < 0 ? "has not failed" : `failed ${Math.round(pause)} ms ago, and the backoff is at least ${least} ms`
      check(pause >= least - resolution, () => ({
        because: `${worker} receives attempt ${attempt} of ${id} for ${group}, but attempt ${attempt - 1} ${but()}`,
        steps: [
          [before?.at, `${before?.leases[0]?.worker} receives attempt ${attempt - 1}`],
          [at, `${worker} receives attempt ${attempt}`],
        ],
      }))
    })
  },
)

/** For how many milliseconds a request that was sent during a fault can still make an attempt fail. */
export const aftermath = 1000

const lastAttempt = always(
  "A message is dead-lettered only after its last attempt has failed, and without faults only if it is a poison message.",
  (watch) => {
    const { on, check, parameters } = watch
    const { tries = 0 } = parameters
    const attempts = followAttempts(watch)
    const faultless = undisturbed(watch)
    on(facts(Moved), ({ id, group, to }, at) => {
      if (to !== "dead") return
      const all = attempts.of(group, id)
      const made = all.filter((each) => each !== undefined)
      const explain = (but: string) => () => ({
        because: `${at.node} dead-letters ${id} for ${group}${but}`,
        steps: [
          ...made.map((each) => [each.at, `${each.leases[0]?.worker} receives attempt ${all.indexOf(each)}`] as const),
          [at, `${at.node} moves ${id} to the dead-letter queue`] as const,
        ],
      })
      check(made.length >= tries, explain(` after ${made.length} of ${tries} attempts`))
      const last = made.at(-1)
      if (last === undefined) return
      check(attempts.failedAt(last) <= at.time, explain(", but its last attempt has not failed"))
      if (last.body === poisonBody) return
      const wasDisturbed = faultless() < at.time - last.at.time + aftermath
      check(wasDisturbed, explain(", but it is not a poison message and no fault hit its last attempt"))
    })
  },
)

const reports = ["extend", "ack", "nack"] as const

const responsive = eventually(
  "After faults stop, every healthy broker has responded to each ack, nack and lease extension that it received before then.",
  requests(Broker, ...reports),
  ({ on, core }) => {
    const open = new Map<number, { readonly what: string; readonly at: At }>()
    // Later requests do not count: one of them may always be in progress.
    let haveFaultsStopped = false
    on(everything(Kind.calm), () => {
      haveFaultsStopped = true
    })
    on(requests(Broker, ...reports), ({ from, request: { _tag, id } }, at) => {
      if (haveFaultsStopped || !core.includes(at.node)) return
      open.set(at.entry, { what: `the ${_tag} request of ${from} for ${id}`, at })
    })
    on(responses(Broker, ...reports), ({ arrived }) => void open.delete(arrived.entry))
    on(ends, (_, { node }) => {
      for (const [entry, { at }] of open) if (at.node === node) open.delete(entry)
    })
    return () => {
      const [first] = open.values()
      if (first === undefined) return undefined
      const { what, at } = first
      return { because: `${at.node} has not responded to ${what}`, steps: [[at, `${at.node} receives ${what}`]] }
    }
  },
)

export const consuming = {
  "messages-arrive-intact": intact,
  "no-early-delivery": notEarly,
  "dead-letter-after-last-attempt": lastAttempt,
  "workers-get-responses": responsive,
}
