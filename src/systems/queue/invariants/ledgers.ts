/** The state of each broker, reconstructed from its facts. accounting.ts has the rules. */
import { entryOf, facts, merge, starts, type Watch } from "#simulator/kit"
import { type MessageState, type QueueRestored, TopicReset } from "../algorithm/messages.ts"

export const isFinal = (state: MessageState): boolean => state === "done" || state === "dead" || state === "dropped"

export const pendingIn = ([ready = 0, leased = 0, delayed = 0]: readonly number[]): number => ready + leased + delayed

export const unfinishedIn = (messages: typeof QueueRestored.Type.messages): readonly string[] =>
  messages.filter(({ state }) => !isFinal(state)).map(({ id }) => id)

/** The messages of one group on one broker, reconstructed from their state changes. */
class Ledger {
  readonly states = new Map<string, MessageState>()
  /** How often each message has entered the state `delayed`. Every failed attempt except the last one delays the message. */
  readonly delays = new Map<string, number>()
  readonly #counts = new Map<MessageState, number>()

  /** Moves a message, and returns its previous state. */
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

/** The messages that one broker has enqueued, and its ledger for each group. */
export class Ledgers {
  readonly enqueued = new Set<string>()
  readonly #groups = new Map<string, Ledger>()

  of(group: string): Ledger {
    return this.#groups.get(group) ?? entryOf(this.#groups, group, new Ledger())
  }

  restore({ group, messages }: typeof QueueRestored.Type): void {
    const ledger = new Ledger()
    this.#groups.set(group, ledger)
    for (const { id, state, attempt } of messages) {
      this.enqueued.add(id)
      ledger.move(id, state)
      ledger.delays.set(id, attempt - 1)
    }
  }
}

/** The unfinished messages of one broker. */
export class Backlog {
  /** The messages that the broker has dropped for its next new message. */
  readonly dropped: string[] = []
  readonly #groups = new Map<string, Set<string>>()

  /** The length of the longest queue. */
  get depth(): number {
    return Math.max(0, ...Array.from(this.#groups.values(), ({ size }) => size))
  }

  get all(): readonly string[] {
    return [...this.#groups.values()].flatMap((ids) => [...ids])
  }

  /** The messages of a group, oldest first. */
  of(group: string): Set<string> {
    return this.#groups.get(group) ?? entryOf(this.#groups, group, new Set())
  }

  move(id: string, group: string, to: MessageState): void {
    if (isFinal(to)) this.of(group).delete(id)
    else this.of(group).add(id)
  }

  restore({ group, messages }: typeof QueueRestored.Type): void {
    this.#groups.set(group, new Set(unfinishedIn(messages)))
  }
}

/** Returns a function that gives a state for each broker. A broker gets a new one when it starts or resets its topic. */
export const perBroker = <State>(on: Watch["on"], initial: () => State): ((node: string) => State) => {
  const states = new Map<string, State>()
  on(merge(starts, facts(TopicReset)), (_, { node }) => void states.delete(node))
  return (node) => states.get(node) ?? entryOf(states, node, initial())
}
