/** Where the messages of a queue are, how many may wait, and that it ends. */
import { type At, always, calls, eventually, facts, responses, returns, starts } from "#kit"
import { leadership } from "#systems/replication"
import {
  Broker,
  Cleared,
  Failed,
  Full,
  type MessageState,
  Moved,
  messageStates,
  Producer,
  Refused,
  sayState,
  Taken,
} from "../protocol.ts"

const isFinal = (state: MessageState): boolean => state === "done" || state === "dead" || state === "dropped"

const openIn = ([ready = 0, leased = 0, delayed = 0]: readonly number[]): number => ready + leased + delayed

/** The messages of one group on one broker, counted from their moves alone. */
class Ledger {
  readonly states = new Map<string, MessageState>()
  /** How often each message was delayed, which every failed attempt but the last causes. */
  readonly delays = new Map<string, number>()
  readonly #counts = new Map<MessageState, number>()

  /** Moves a message, and says where it was. */
  move(id: string, to: MessageState): MessageState | undefined {
    const from = this.states.get(id)
    if (from !== undefined) this.#counts.set(from, this.count(from) - 1)
    this.#counts.set(to, this.count(to) + 1)
    this.states.set(id, to)
    if (to === "delayed") this.delays.set(id, (this.delays.get(id) ?? 0) + 1)
    return from
  }

  count(state: MessageState): number {
    return this.#counts.get(state) ?? 0
  }
}

const accounted = always(
  "On every broker, each message is in exactly one state (ready, leased, delayed, done, dead or dropped), and acks and nacks take effect.",
  ({ on, check }) => {
    /** By broker: what it has taken, and by group where it is. */
    const taken = new Map<string, Set<string>>()
    const ledgers = new Map<string, Map<string, Ledger>>()
    /** Where a message has ended, for good, and who said so. */
    const ends = new Map<string, { readonly state: MessageState; readonly at: At }>()
    const clear = (_: unknown, { node }: At) => {
      taken.set(node, new Set())
      ledgers.set(node, new Map())
    }
    on(starts, clear)
    on(facts(Cleared), clear)
    on(facts(Taken), ({ id }, { node }) => void taken.get(node)?.add(id))
    on(facts(Moved), ({ id, group, to, counts }, at) => {
      const { node } = at
      const ledger = ledgers.get(node)?.get(group) ?? new Ledger()
      ledgers.get(node)?.set(group, ledger)
      const from = ledger.move(id, to)
      check(taken.get(node)?.has(id) === true, () => `${node} moved ${id}, which no producer had published`)
      check(
        from === undefined || !isFinal(from),
        () => `${id} for ${group} was ${sayState(from ?? to)}, and is ${sayState(to)} on ${node}`,
      )
      const isRight = messageStates.every((state, nth) => ledger.count(state) === counts[nth])
      check(isRight, () => {
        const told = messageStates.map((state, nth) => `${counts[nth]} ${sayState(state)}`).join(", ")
        return `${node} received ${ledger.states.size} messages for ${group}, and has ${told}`
      })
      if (!isFinal(to)) return
      const end = ends.get(`${group} ${id}`) ?? { state: to, at }
      ends.set(`${group} ${id}`, end)
      const other = () =>
        `${id} for ${group} is ${sayState(end.state)} on ${end.at.node}, and ${sayState(to)} on ${node}`
      check(end.state === to, other, end.at)
    })
    on(responses(Broker, "ack", "nack"), (each, { node }) => {
      const { group, id } = each.request
      const ledger = ledgers.get(node)?.get(group)
      const state = ledger?.states.get(id)
      if (!each.isOk || state === undefined || isFinal(state)) return
      check(
        each._tag === "nack" && (ledger?.delays.get(id) ?? 0) >= each.request.attempt,
        () => `${node} confirms the ${each._tag} of ${each.from}, but ${id} for ${group} is still ${sayState(state)}`,
        each.arrived,
      )
    })
  },
)

const bounded = always(
  "The queue never exceeds its depth limit. It rejects or drops a message only when it is full, and reports that to the producer.",
  ({ on, check, near, design, parameters: { depth = 0 } }) => {
    const taken = new Set<string>()
    const refused = new Map<string, At>()
    const toldRefused = new Map<string, At>()
    /** By broker: the open messages of each group, oldest first, and the messages that it has dropped for the next one. */
    const brokers = new Map<string, { readonly open: Map<string, Set<string>>; readonly dropped: string[] }>()
    const replaced = new Map<string, string>()
    const clear = (_: unknown, { node }: At) => void brokers.set(node, { open: new Map(), dropped: [] })
    on(starts, clear)
    on(facts(Cleared), clear)
    on(facts(Taken), ({ id, op }, { node }) => {
      taken.add(op)
      replaced.set(`${node} ${id}`, brokers.get(node)?.dropped.splice(0).join(" and ") ?? "")
      const before = toldRefused.get(op)
      if (before !== undefined) check(false, () => `${op} was rejected, but accepted later`, before)
    })
    on(facts(Refused), ({ op }, at) => {
      refused.set(op, at)
      const most = Math.max(0, ...Array.from(brokers.get(at.node)?.open.values() ?? [], ({ size }) => size))
      if (design.full === "drop-oldest")
        check(false, () => `${at.node} rejects ${op}, but should drop the oldest message`)
      check(most >= depth, () => `${at.node} rejects ${op}, but it has ${most} messages and room for ${depth}`)
    })
    on(facts(Moved), ({ id, group, to, counts }, { node }) => {
      const open = openIn(counts)
      const ids = brokers.get(node)?.open.get(group) ?? new Set<string>()
      brokers.get(node)?.open.set(group, ids)
      if (to === "dropped") {
        const [oldest] = ids
        check(design.full === "drop-oldest", () => `${node} drops ${id}, but should reject the new message`)
        check(id === oldest, () => `${node} drops ${id}, but ${oldest} is older`)
        brokers.get(node)?.dropped.push(id)
        check(open + 1 >= depth, () => `${node} drops ${id}, but it has ${open + 1} messages and room for ${depth}`)
      }
      if (isFinal(to)) ids.delete(id)
      else ids.add(id)
      const what = () => `${node} has ${open} messages for ${group}, and the limit is ${depth}`
      near(depth - open, "messages", what)
      if (open >= depth) check(open === depth, what)
    })
    on(responses(Broker, "enqueue"), (each, { node }) => {
      const { id } = each.request.message
      const dropped = replaced.get(`${node} ${id}`)
      if (!each.isOk || dropped === undefined) return
      const reported = each.response.dropped.join(" and ")
      if (reported === dropped) return
      check(false, () => `${node} dropped ${dropped || "nothing"} for ${id}, but reports ${reported || "nothing"}`)
    })
    on(returns(Producer, "publish"), ({ id, outcome }, at) => {
      const before = refused.get(id)
      if (outcome._tag === "ok" && before !== undefined) {
        const lie = () => `${at.node} got an acknowledgement for ${id}, but the queue was full and dropped it`
        check(taken.has(id), lie, before)
      }
      if (outcome._tag !== "refused") return
      toldRefused.set(id, at)
      if (outcome.reason === new Full()._tag)
        check(before !== undefined, () => `message ${id} of ${at.node} was rejected, but the queue was not full`)
      check(!taken.has(id), () => `${id} was rejected, but the queue had accepted it`)
    })
  },
)

const parked = always(
  "A poison message is tried a limited number of times, and then goes to the dead-letter queue.",
  ({ on, check, parameters: { tries = 0 } }) => {
    const failures = new Map<string, readonly At[]>()
    let epochs = 0
    on(leadership, (epoch) => void (epoch !== null && epochs++))
    const poison = new Set<string>()
    on(calls(Producer), ({ id, call }) => void (call.poison && poison.add(id)))
    on(facts(Moved), ({ id, group, to }, { node }) => {
      if (!poison.has(id) || !isFinal(to)) return
      check(
        to !== "done",
        () => `${node} marks the poison message ${id} for ${group} as done, and never dead-letters it`,
      )
    })
    on(facts(Failed), ({ id, group }, at) => {
      const message = `${id} for ${group}`
      const all = [...(failures.get(message) ?? []), at]
      const count = all.length
      failures.set(message, all)
      // A try whose failure the leader had not written down when it fell is made again under the next.
      const most = tries + Math.max(0, epochs - 1)
      if (count < tries) return
      check(count <= most, () => ({
        because: `${message} has failed ${count} times, and the limit is ${tries}`,
        steps: [
          [all[0], `${id} fails for the first time`],
          [all[tries - 1], `${id} has failed ${tries} times, which is the limit`],
          [at, `${id} is retried and fails again`],
        ],
      }))
    })
  },
)

const drains = eventually("After faults stop, the queue becomes empty.", facts(Moved), ({ on, core }) => {
  const open = new Map<string, Map<string, number>>()
  const clear = (_: unknown, { node }: At) => void open.set(node, new Map())
  on(starts, clear)
  on(facts(Cleared), clear)
  on(facts(Moved), ({ group, counts }, { node }) => void open.get(node)?.set(group, openIn(counts)))
  return () => {
    for (const node of core) {
      for (const [group, count] of open.get(node) ?? []) {
        if (count > 0) return `${node} has ${count} messages for ${group}`
      }
    }
    return undefined
  }
})

export const queueing = {
  "every-message-is-accounted-for": accounted,
  "depth-is-bounded": bounded,
  "poison-is-parked": parked,
  "the-queue-drains": drains,
}
