/** Observes the trace for the board: the history of each message, and the state of the brokers and workers. It also writes the captions. */
import {
  BoardObserver,
  type BoardWatch,
  type Events,
  entryOf,
  exits,
  facts,
  keepByNode,
  plural,
  responses,
  sentRequests,
  wipes,
} from "#simulator/kit"
import { observeLosses, observeRoles } from "#systems/replication"
import {
  type Accepted,
  AttemptFailed,
  AttemptStarted,
  BrokerApi,
  Enqueued,
  type MessageState,
  Rejected,
  StateChanged,
} from "../algorithm/messages.ts"
import { keyedEffects } from "../invariants/delivery.ts"
import { messageUpdates, queueResets } from "./state.ts"

/** What the board reads of the application that uses the queue. An id is that of the operation behind a message. */
export interface Application {
  readonly groups: readonly string[]
  readonly accepted: Events<Accepted & { readonly id: string }>
  readonly effects: Events<{ readonly op: string; readonly group: string }>
}

/** What has happened to the message of one operation. */
interface History {
  /** The id of the operation, by which traces and violations also name the message. */
  readonly name: string
  /** The id of its log entry, once it is acknowledged. */
  request?: string
  wasEnqueued?: boolean
  wasRejected?: boolean
  /** By consumer group: how often it has taken effect, and whether it has overtaken an earlier message. */
  effects: Record<string, number>
  hasOvertaken: Record<string, boolean>
  /** By queue: whether an attempt has failed, and its final state on any broker. */
  readonly hasFailed: Record<string, boolean>
  readonly ends: Record<string, MessageState>
}

/** If all groups share one message, it has the first of these fates that applies to any group. */
const fates = ["twice", "early", "dead", "dropped", "running", "missed", "lost", "waiting", "done"] as const
export type Fate = (typeof fates)[number]

/** A message that a broker has in the queue of a group. */
export interface PendingMessage {
  readonly id: string
  readonly group: string
  readonly state: MessageState
}

interface Worker {
  /** The message that it processes. */
  job: { readonly id: string; readonly attempt: number; readonly since: number } | undefined
  /** While it waits for a response: the messages that are on their way to it, or held while it is paused. */
  incoming: string[] | undefined
  /** The numbers of its attempts. */
  started: number
  failed: number
}

const isPending = (state: MessageState): boolean => state === "ready" || state === "leased" || state === "delayed"

/** The history of each message, by its own id or by that of its operation. */
class Histories {
  readonly #byOperation: Map<string, History>
  /** The operation of each message id that differs from it. */
  readonly #operations: Map<string, string>
  /** The words that follow the name of a message, to name one of its copies. */
  readonly forGroup: (group: string) => string

  constructor(watch: BoardWatch, { accepted, effects }: Application, hasCopies: boolean) {
    const { on, keep } = watch
    this.#byOperation = keep(new Map())
    this.#operations = keep(new Map())
    this.forGroup = (group) => (hasCopies ? ` for ${group}` : "")
    observeEffects(watch, effects, this)
    on(accepted, ({ id, request }) => void Object.assign(this.of(id), { request }))
    on(facts(Enqueued, Rejected), ({ _tag, id, op }) => {
      if (id !== op) this.#operations.set(id, op)
      if (_tag === "Enqueued") this.of(id).wasEnqueued = true
      else this.of(id).wasRejected = true
    })
  }

  get all(): readonly History[] {
    return [...this.#byOperation.values()]
  }

  find(id: string): History | undefined {
    return this.#byOperation.get(this.#operations.get(id) ?? id)
  }

  /** It starts a history for a new message, so only a handler may call it. */
  of(id: string): History {
    const name = this.#operations.get(id) ?? id
    return entryOf(this.#byOperation, name, { name, effects: {}, hasOvertaken: {}, hasFailed: {}, ends: {} })
  }
}

/** Returns a function that gives the pending messages of a group on a broker, oldest first. */
const observeBrokers = (watch: BoardWatch, histories: Histories) => {
  const { on, say } = watch
  const pending = keepByNode<Map<string, PendingMessage>>(watch, queueResets)
  on(messageUpdates, (message, { node }) => {
    const messages = entryOf(pending, node, new Map())
    const key = `${message.group} ${message.id}`
    if (isPending(message.state)) messages.set(key, Object.freeze(message))
    else messages.delete(key)
  })
  on(facts(StateChanged), ({ id, group, to }) => {
    const { name, ends, request } = histories.of(id)
    if (isPending(to) || ends[group] !== undefined) return
    ends[group] = to
    if (to !== "dead") return
    const noun = request === undefined ? "Unacknowledged message" : "Message"
    say(`${noun} ${name}${histories.forGroup(group)} has used up its deliveries, and becomes a dead letter.`, "info")
  })
  return (broker: string, group: string): readonly PendingMessage[] =>
    [...(pending.get(broker)?.values() ?? [])].filter((message) => message.group === group)
}

/** By node: the state of each worker that has sent a request. */
const observeWorkers = ({ on, keep, say }: BoardWatch, queue: ObservedQueue): ReadonlyMap<string, Worker> => {
  const workers = keep(new Map<string, Worker>())
  const workerOf = (node: string) =>
    entryOf(workers, node, { job: undefined, incoming: undefined, started: 0, failed: 0 })
  const update = (node: string, fields: Partial<Worker>) => void Object.assign(workerOf(node), fields)
  const copyOf = ({ name }: History, worker: string) => `${name}${queue.histories.forGroup(queue.groupOf(worker))}`

  on(sentRequests(BrokerApi, "receive"), (_, { node }) => update(node, { job: undefined, incoming: [] }))
  on(responses(BrokerApi, "receive"), (reply) => {
    if (reply.isOk && reply.response) workers.get(reply.from)?.incoming?.push(reply.response.message.id)
  })
  on(facts(AttemptStarted), ({ id, attempt }, { node, time }) => {
    const history = queue.histories.of(id)
    update(node, { job: { id, attempt, since: time }, incoming: undefined, started: workerOf(node).started + 1 })
    // After a failure, its caption has already announced the retry.
    if (attempt > 1 && !history.hasFailed[queue.groupOf(node)])
      say(`The broker sends message ${copyOf(history, node)} again, to ${node}.`, "info")
  })
  on(facts(AttemptFailed), ({ id, group, attempt }, { node }) => {
    const history = queue.histories.of(id)
    update(node, { job: undefined, failed: workerOf(node).failed + 1 })
    history.hasFailed[group] = true
    say(`${node} fails on message ${copyOf(history, node)}, in attempt ${attempt}.`, "warn")
  })
  on(exits, (_, { node }) => {
    const worker = workers.get(node)
    if (worker === undefined) return
    const id = worker.job?.id ?? worker.incoming?.at(-1)
    update(node, { job: undefined, incoming: undefined })
    const history = id === undefined ? undefined : queue.histories.find(id)
    if (history?.request !== undefined && queue.fateOf(history, queue.groupOf(node)) === "lost")
      say(`Message ${copyOf(history, node)} is lost with ${node}, because the queue no longer has it.`, "bad")
  })
  return workers
}

const databaseWipes = wipes.filter((_, { node }) => node === "db")

/** Adds the effects in the database to the histories. */
const observeEffects = ({ on, say }: BoardWatch, applied: Application["effects"], histories: Histories): void => {
  on(applied, ({ op, group }) => {
    const { effects, name } = histories.of(op)
    effects[group] = (effects[group] ?? 0) + 1
    if (effects[group] === 2) say(`Message ${name} takes effect a second time${histories.forGroup(group)}.`, "bad")
  })
  on(databaseWipes, () => {
    for (const history of histories.all) Object.assign(history, { effects: {}, hasOvertaken: {} })
  })
  on(keyedEffects, ({ op, key, group, overtaken }) => {
    if (overtaken === undefined) return
    const [early, late] = [histories.of(op), histories.of(overtaken)]
    early.hasOvertaken[group] = true
    say(`Message ${early.name} overtakes message ${late.name}, which also has the key ${key}.`, "bad")
  })
}

/** Returns the ids of the acknowledged log entries that the brokers have lost. */
const observeFailovers = (watch: BoardWatch, queue: ObservedQueue) => {
  const onPrimary = (node: string, epoch: number) => {
    const isLost = (history: History) =>
      queue.isEntryLost(history) && queue.groups.some((group) => queue.fateOf(history, group) === "lost")
    const count = queue.histories.all.filter(isLost).length
    if (count > 0) watch.say(`${node} becomes the leader, without ${plural(count, "acknowledged message")}.`, "bad")
    else if (epoch > 1) watch.say(`${node} becomes the leader. The failover loses no waiting message.`, "ok")
  }
  const entries = queue.application.accepted.map(({ request, wrote }) => ({ request, ...wrote }))
  return observeLosses(watch, watch.cluster.nodes("broker"), entries, { onPrimary }).lost
}

/** The queue at the latest entry of the trace. */
export class ObservedQueue extends BoardObserver<Application> {
  /** Whether all groups take their messages from the first group's queue. */
  readonly #isShared = this.watch.design.fanout === "one-queue"
  /** The consumer groups, and the queues, each of which has the name of a group. */
  readonly groups = this.application.groups
  readonly queues = this.#isShared ? this.groups.slice(0, 1) : this.groups
  /** Each queue has its own copy of a message, so with several queues the board counts and names copies. */
  readonly hasCopies = this.queues.length > 1
  /** Whether a broker loses its queues when it crashes. */
  readonly isInMemory = this.watch.design.durability === "memory"

  readonly roleOf = observeRoles(this.watch, [this.cluster.nodes("broker")])
  readonly #lostEntries: ReadonlySet<string> = observeFailovers(this.watch, this)
  readonly histories = new Histories(this.watch, this.application, this.hasCopies)
  readonly pendingOn = observeBrokers(this.watch, this.histories)
  readonly workers = observeWorkers(this.watch, this)

  groupOf(worker: string): string {
    return this.groups[this.cluster.nodes("worker").indexOf(worker) % this.groups.length] as string
  }

  /** How much of its job a worker has done, from 0 to 1. */
  progressOf(worker: string): number {
    const job = this.workers.get(worker)?.job
    if (job === undefined || !this.cluster.isUp(worker)) return 0
    return Math.min(1, (this.cluster.now - job.since) / Math.max(1, this.watch.parameters.work ?? 1))
  }

  /** Whether the brokers have lost the log entry of an acknowledged message. A worker may still have that message. */
  isEntryLost({ request }: History): boolean {
    return request !== undefined && this.#lostEntries.has(request)
  }

  get acknowledged(): readonly History[] {
    return this.histories.all.filter(({ request }) => request !== undefined)
  }

  /** The fate of each acknowledged message, or of each of its copies. */
  allFates(): readonly Fate[] {
    return this.acknowledged.flatMap((history) => {
      const byGroup = this.groups.map((group) => this.fateOf(history, group))
      return this.hasCopies ? byGroup : (fates.find((fate) => byGroup.includes(fate)) ?? [])
    })
  }

  /** The invariants count a message as settled in a group by the same rule: it has an effect, is a dead letter, or was dropped. */
  fateOf(history: History, group: string): Fate {
    const { effects, ends, hasOvertaken, wasRejected, wasEnqueued } = history
    const times = effects[group] ?? 0
    const end = ends[this.#isShared ? (this.queues[0] as string) : group]
    if (times > 1) return "twice"
    if (hasOvertaken[group]) return "early"
    if (end === "dead") return "dead"
    if (times === 1) return "done"
    if (end === "dropped") return "dropped"

    const workers = [...this.workers].flatMap(([node, worker]) => (this.groupOf(node) === group ? worker : []))
    const isThisMessage = (id: string) => this.histories.find(id) === history
    if (workers.some(({ job }) => job !== undefined && isThisMessage(job.id))) return "running"
    if (workers.some(({ incoming }) => incoming?.some(isThisMessage))) return "waiting"

    if (end === "done") return this.#isShared && this.groups.some((other) => effects[other]) ? "missed" : "lost"
    return this.isEntryLost(history) || (wasRejected && !wasEnqueued) ? "lost" : "waiting"
  }
}
