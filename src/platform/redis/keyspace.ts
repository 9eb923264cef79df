/** One incarnation of a Redis node: its data in the real server, the expiry and eviction of keys, and what a crash keeps. */
import type * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Scheduler from "effect/Scheduler"
import { type NodeServices, plural, RedisLoss, recorder } from "#simulator/kit"
import type { Process } from "#simulator/world"
import { listWrites, Stepper } from "../server/stepper.ts"
import { RedisServer } from "./server.ts"
import { contextOf, deadlineShift } from "./shim.ts"
import { type Command, encode, format, framesOf, type RespValue } from "./wire.ts"

/**
 * The kinds of persistence. `lag` is the time until a write is safe from a crash, in milliseconds. It gets the time since the node
 * started, and a number between 0 and 1 that each start draws. `why` explains a loss.
 */
export const persistences = {
  always: { lag: () => 0, why: "" },
  everysec: { lag: (uptime, draw) => 1000 - (uptime % 1000) + 1000 * draw ** 2, why: "that it had not synced" },
  snapshot: { lag: (uptime) => 60_000 - (uptime % 60_000), why: "since its last snapshot" },
  replica: { lag: (_, draw) => 1000 ** draw, why: "that had not reached the replica which takes over" },
  none: { lag: () => Number.POSITIVE_INFINITY, why: "that it had only in memory" },
} satisfies Record<string, { readonly lag: (uptime: number, draw: number) => number; readonly why: string }>

export interface Settings {
  readonly persistence: keyof typeof persistences
  readonly evicts: "volatile" | "allkeys" | undefined
}

/** The state of a node that survives its crashes. */
interface Store {
  readonly server: RedisServer
  /** The effects of each command that has written, and how many of these commands a crash would keep. */
  readonly log: string[]
  durable: number
  /** The reply to each watched command that was recorded last. */
  readonly watched: Map<string, string>
  /** The number of connections so far. It is not reset, so that each connection has its own name in a report. */
  connections: number
}

type Key = readonly [database: number, name: string]

/** The stores of each unfinished simulation, by node. */
const stores = new WeakMap<object, Map<string, Store>>()

/** Lists the keys of all databases that expire before the time ARGV[1]. With a second argument, it adds those that have none. */
const listKeys = `local found = {}
for db = 0, 15 do
  redis.call('select', db)
  for _, key in ipairs(redis.call('keys', '*')) do
    local t = redis.call('pexpiretime', key)
    if t >= 0 and t < tonumber(ARGV[1]) or ARGV[2] then found[#found + 1] = {db, key} end
  end
end
return found`

const stampDeliveries = `for db = 0, 15 do
  redis.call('select', db)
  for _, key in ipairs(ARGV) do redis.stamp_deliveries(key) end
end`

const commandsIn = (log: string): readonly Command[] =>
  framesOf(log).flatMap(({ value }) => (/^select$/i.test((value as Command)[0] ?? "") ? [] : [value as Command]))

const isBracket = ([name = ""]: Command): boolean => /^(multi|exec)$/i.test(name)

/** The position of the real deadline in a write, or 0. */
const deadlineIn = (write: Command): number => {
  const name = write[0]?.toLowerCase()
  if (name === "pexpireat") return 2
  return name === "set" ? write.findLastIndex((word, nth) => nth > 2 && /^pxat$/i.test(word)) + 1 : 0
}

export class Keyspace extends Stepper {
  readonly server: RedisServer
  readonly settings: Settings
  readonly store: Store
  /** The scripts that clients have loaded since the start, by their digests. */
  readonly scripts = new Map<string, string>()
  /** When each consumer of a stream last tried to read, and last succeeded, in milliseconds since 1970. */
  readonly consumers = new Map<string, { readonly seen: number; readonly active: number | undefined }>()
  /** They are called after each step, which may have unblocked a session or sent it a push. */
  readonly listeners = new Set<(hasWritten: boolean) => void>()
  /** The times at which keys may expire, in milliseconds since 1970. */
  readonly #deadlines = new Set<number>()
  readonly #startedAt = this.now
  #salt = ""
  #draw = 0

  private constructor(
    store: Store,
    settings: Settings,
    services: Context.Context<NodeServices>,
    record: Stepper["record"],
  ) {
    super(services, record)
    this.server = store.server
    this.settings = settings
    this.store = store
  }

  static readonly of = Effect.fnUntraced(function* (id: string, settings: Settings) {
    const { simulation } = (yield* Scheduler.Scheduler) as Process
    const all = stores.get(simulation) ?? new Map<string, Store>()
    const store = all.get(id) ?? {
      server: RedisServer.borrow(),
      log: [],
      durable: 0,
      watched: new Map(),
      connections: 0,
    }
    if (!all.has(id)) simulation.disposers.push(() => store.server.release())
    stores.set(simulation, all.set(id, store))
    return new Keyspace(store, settings, yield* Effect.context<NodeServices>(), yield* recorder)
  })

  get millis(): number {
    return Math.floor(this.now / 1000)
  }

  /** The time until a write that happens now is safe from a crash, in milliseconds. */
  get lag(): number {
    return persistences[this.settings.persistence].lag(Math.max(0, this.now - this.#startedAt) / 1000, this.#draw)
  }

  /** Loads the writes that have survived. */
  restore(): void {
    const { log, durable } = this.store
    const lost = commandsIn(log.splice(durable).join("")).filter((write) => !isBracket(write))
    this.#salt = String(Math.random())
    this.#draw = Math.random()
    const { why } = persistences[this.settings.persistence]
    const writes = plural(lost.length, "write")
    if (lost.length > 0)
      this.record(RedisLoss, { how: "crashed", text: `has lost ${writes} ${why}: ${this.formatWrites(lost)}` })
    this.server.restore(log.join(""))
    this.#follow(commandsIn(log.join("")), true)
  }

  /** The last argument of a script. */
  context(protocol = 2): string {
    return contextOf(this.now, this.#salt, protocol)
  }

  #evaluate(script: string, ...words: Command): RespValue {
    const reply = this.server.control.query("EVALSHA", String(this.server.load(script)), "0", ...words, this.context())
    if (reply instanceof Error) throw reply
    return reply
  }

  /** Formats the first few writes for a report, with deadlines as the times that are left. */
  formatWrites(writes: readonly Command[]): string {
    return listWrites(writes, (write) => {
      const [[name = "", ...words], at] = [write, deadlineIn(write)]
      const left = at === 0 ? "" : ` ${Number(write[at]) - deadlineShift - this.millis}`
      if (at === 2) return `PEXPIRE ${format(words[0])}${left}`
      // The later words of XCLAIM have a real time.
      const count = at === 0 ? 3 : 2
      const ellipsis = words.length > count ? " …" : ""
      const rest = at > 0 ? ` PX${left}` : ellipsis
      return `${format([name.toUpperCase(), ...words.slice(0, count)])}${rest}`
    })
  }

  /** Notes the deadlines and the consumers in some writes. */
  #follow(writes: readonly Command[], isRestored = false): void {
    for (const write of writes) {
      const [name = "", second = "", ...rest] = write
      if (/^xclaim$/i.test(name)) this.seeConsumer([second, ...rest.slice(0, 2)], true)
      if (/^xgroup createconsumer$/i.test(`${name} ${second}`)) this.seeConsumer(rest, false)
      const deadline = Number(write[deadlineIn(write)]) - deadlineShift
      if (!(deadline > 0) || this.#deadlines.has(deadline)) continue
      this.#deadlines.add(deadline)
      this.#expireAt(deadline)
      if (!isRestored && deadline > this.millis) this.announce("TTL", deadline + 1 - this.now / 1000)
    }
  }

  /** Like a real server, the node takes up to 100 ms to notice a deadline by itself. Its clock may be set back meanwhile. */
  #expireAt(deadline: number): void {
    const left = Math.min(Math.max(0, deadline + 1 - this.millis), 2 ** 31)
    this.after(left + Math.random() * 100, this.cause, () => {
      this.expire()
      if (this.#deadlines.has(deadline)) this.#expireAt(deadline)
    })
  }

  /** Notes that a consumer, given as its key, group and name, has tried to read. */
  seeConsumer(names: Command, hasSucceeded: boolean): void {
    const active = hasSucceeded ? this.millis : this.consumers.get(encode(names))?.active
    this.consumers.set(encode(names), { seen: this.millis, active })
  }

  /** Gives the simulated time to the entries that XREADGROUP has just delivered from some streams. */
  stampDeliveries(keys: Command): void {
    this.#evaluate(stampDeliveries, ...keys)
    this.takeWrites()
  }

  /** Adds the effects of the last command to the log. Returns its own writes, without those of the clients that it has unblocked. */
  takeWrites(lag = this.lag): readonly Command[] {
    const { store } = this
    const bytes = this.server.takeWrites()
    if (bytes === "") return []
    const count = store.log.push(bytes)
    const persist = () => {
      store.durable = Math.max(store.durable, count)
    }
    if (lag === 0) persist()
    else if (Number.isFinite(lag)) this.after(lag, this.cause, persist)
    const writes = commandsIn(bytes)
    this.#follow(writes)
    const end = writes.findIndex((write, nth) => nth > 0 && isBracket(write))
    return isBracket(writes[0] ?? []) ? writes.slice(1, end) : writes.slice(0, 1)
  }

  afterStep(hasWritten: boolean): void {
    for (const listener of this.listeners) listener(hasWritten)
  }

  /** Removes the keys that are due. It precedes every command, because the clock may have jumped. */
  expire(): void {
    const { millis } = this
    const due = [...this.#deadlines].filter((deadline) => deadline < millis && this.#deadlines.delete(deadline))
    if (due.length > 0) this.#remove("expired", this.#keys(String(millis)))
  }

  /** Evicts the keys that `choose` selects of those that the policy allows. Returns whether there were any. */
  evict(choose: (keys: readonly Key[]) => readonly Key[]): boolean {
    this.expire()
    const keys = choose(this.#keys("1e30", ...(this.settings.evicts === "allkeys" ? ["all"] : [])))
    this.#remove("evicted", keys)
    return keys.length > 0
  }

  #keys(...words: Command): readonly Key[] {
    return this.#evaluate(listKeys, ...words) as Key[]
  }

  /** The server would announce a deletion as `del`, so the node mutes it and publishes the right keyspace events. */
  #remove(event: "expired" | "evicted", keys: readonly Key[]): void {
    if (keys.length === 0) return
    const { control } = this.server
    const [, flags = ""] = control.query("CONFIG", "GET", "notify-keyspace-events") as Command
    const isOn = (flag: string) => flags.includes(flag) && (event === "expired" ? /[Ax]/ : /[Ae]/).test(flags)
    const commands = keys.flatMap(([db, key]) => [
      ["SELECT", String(db)],
      ["DEL", key],
      ...(isOn("K") ? [["PUBLISH", `__keyspace@${db}__:${key}`, event]] : []),
      ...(isOn("E") ? [["PUBLISH", `__keyevent@${db}__:${event}`, key]] : []),
    ])
    const announce = (value: string) => ["CONFIG", "SET", "notify-keyspace-events", value]
    control.send([announce(""), ...commands, announce(flags), ["SELECT", "0"]].map(encode).join(""))
    const names = keys.map(([, key]) => key)
    const verb = event === "evicted" ? "evicts" : "deletes the expired"
    this.record(RedisLoss, { how: event, text: `${verb} ${names.length === 1 ? "key" : "keys"} ${format(names)}` })
    this.takeWrites()
    this.afterStep(true)
  }

  /** A clean shutdown saves the data, or waits for the replica. */
  persistAll(): void {
    if (Number.isFinite(this.lag)) this.store.durable = this.store.log.length
  }
}
