/**
 * A simulated connection to a Redis node, and its real connection. Commands run after a random delay, and their replies leave after
 * another. A blocking command blocks in the real server without a timeout, and the node unblocks it in simulated time.
 */
import * as Effect from "effect/Effect"
import { RedisCommand } from "#simulator/kit"
import type { Cause } from "#simulator/world"
import type { TcpEndpoint } from "../tcp.ts"
import { evaluating, refusalEnding, refusedIn, streamOptionsOf, timeoutOf } from "./commands.ts"
import type { Keyspace } from "./keyspace.ts"
import type { ServerConnection } from "./server.ts"
import { type ClientInfo, digestOf, patched, translate } from "./translate.ts"
import { type Command, encode, format, framesOf, mapElements, parseRequest, sortPushes, toText } from "./wire.ts"

/** A command that has arrived. Without one, the client has closed the connection, and `farewell` is the last reply. */
interface Request {
  readonly command?: Command
  readonly farewell?: string
  readonly cause: Cause
}

/** Drivers send these commands by themselves. They get no fact, because they would fill the diagrams. */
const handshake = /^(hello|auth|client|info|ping|select)$/i

const refusals = new RegExp(`^-ERR (.+?)${refusalEnding}`, "gm")

const isCommand = (value: unknown): value is Command =>
  Array.isArray(value) && value.every((word) => typeof word === "string")

/** The name and the channels of a command, if it changes subscriptions or publishes. */
const pubSubOf = ([first = "", ...words]: Command): readonly Command[] => {
  const name = first.toLowerCase()
  if (/^s?publish$/.test(name)) return [[name, ...words.slice(0, 1).map(toText)]]
  return /^([ps]?(un)?subscribe|reset)$/.test(name) ? [[name, ...words.map(toText)]] : []
}

export class RedisSession implements ClientInfo {
  readonly name: string
  readonly number: number
  readonly realId: string
  readonly address: string
  protocol = 2
  readonly #keyspace: Keyspace
  readonly #sessions: Set<RedisSession>
  readonly #connection: TcpEndpoint
  readonly #link: ServerConnection
  readonly #requests: Request[] = []
  #received = ""
  #replies = ""
  #state: "idle" | "busy" | "ended" = "idle"
  /** The command that waits: in the real server, or in the node if it is WAIT. */
  #blocked: { readonly command: Command; readonly isInServer: boolean } | undefined
  /** MULTI and the commands since. The server gets them at EXEC, so that they see the time of EXEC. */
  #transaction: Command[] | undefined
  #getsPushes = false

  /** The session adds itself to `sessions` for as long as it is open. */
  constructor(keyspace: Keyspace, sessions: Set<RedisSession>, connection: TcpEndpoint) {
    this.number = ++keyspace.store.connections
    this.name = `${connection.peer}#${this.number}`
    this.address = `${connection.peer}:${connection.remotePort}`
    this.#keyspace = keyspace
    this.#sessions = sessions.add(this)
    this.#connection = connection
    this.#link = keyspace.server.connect()
    this.realId = this.#link.id
    keyspace.listeners.add(this.#afterStep)
    const receive = (bytes?: Uint8Array) => {
      const { cause } = connection
      keyspace.after(0, cause, () => this.#receive(bytes, cause))
    }
    const reading = Effect.forever(Effect.map(connection.read, receive))
    keyspace.fork(
      Effect.catch(reading, () => Effect.sync(() => receive())),
      connection.cause,
    )
  }

  #receive(bytes: Uint8Array | undefined, cause: Cause): void {
    const data = this.#received + Buffer.from(bytes ?? []).toString("latin1")
    let at = 0
    for (let next = parseRequest(data, at); next !== undefined; at = next[1], next = parseRequest(data, at)) {
      const [command] = next
      if (!isCommand(command))
        this.#requests.push({ farewell: "-ERR Protocol error: expected an array of strings\r\n", cause })
      else if (/^quit$/i.test(command[0] ?? "")) this.#requests.push({ farewell: "+OK\r\n", cause })
      // The server takes these two words for an attack over HTTP.
      else if (/^(post|host:)$/i.test(command[0] ?? "")) this.#requests.push({ farewell: "", cause })
      else if (command.length > 0) this.#requests.push({ command, cause })
    }
    this.#received = data.slice(at)
    if (bytes === undefined) this.#requests.push({ cause })
    this.#startNext()
  }

  #startNext(): void {
    const [first] = this.#requests
    if (this.#state !== "idle" || first === undefined) return
    if (this.#blocked !== undefined) {
      // The server notices a closed connection even while its client is blocked.
      if (this.#requests.some(({ command, farewell }) => (command ?? farewell) === undefined)) this.end()
      return
    }
    this.#state = "busy"
    this.#keyspace.soon(first.cause, () => {
      while (this.#state === "busy" && this.#blocked === undefined && this.#requests[0]?.cause === first.cause) {
        const { command, farewell } = this.#requests.shift() as Request
        if (command === undefined) this.end(farewell)
        else this.#handle(command)
        // A pipeline is not atomic, so other sessions sometimes get a turn in the middle of one.
        if (this.#transaction === undefined && Math.random() < 1 / 8) break
      }
      this.#keyspace.soon(first.cause, () => {
        if (this.#state === "ended") return
        this.#state = "idle"
        this.#flush()
        this.#startNext()
      })
    })
  }

  #handle(command: Command): void {
    const { server } = this.#keyspace
    // Even a malformed EXEC ends the transaction.
    const name = server.nameOf(command) ?? (/^exec$/i.test(command[0] ?? "") ? "exec" : "")
    const queued = this.#transaction
    const refused = name && refusedIn(name, command)
    if (refused) {
      // The server does not know this command, so it will discard the transaction.
      queued?.push([`(${refused})`])
      this.#refuse(command, refused)
    } else if (queued === undefined ? name === "multi" : !/^(exec|discard|reset)$/.test(name)) {
      // The node's own connection finds out whether the server would queue the command.
      const trial = queued && server.control.send([["MULTI"], command, ["DISCARD"]].map(encode).join(""))
      const reply = trial === undefined ? "+OK\r\n" : (framesOf(trial)[1]?.bytes ?? "")
      this.#replies += reply
      this.#transaction = [...(queued ?? []), command]
    } else if (
      name === "wait" &&
      queued === undefined &&
      command.slice(1).every((word) => /^(0|[1-9]\d{0,15})$/.test(word))
    )
      this.#wait(command)
    else {
      this.#transaction = undefined
      if (name === "reset") this.protocol = 2
      if (name === "exec") this.#execute(name, command, queued ?? [])
      else this.#execute(name, command, name === "discard" && queued ? [["MULTI"]] : [])
    }
  }

  /** Sends a command to the server, after the commands that were queued for it. */
  #execute(name: string, command: Command, queued: readonly Command[]): void {
    const keyspace = this.#keyspace
    keyspace.expire()
    const timeout = timeoutOf(name, command)
    const all = [...queued, timeout && timeout.millis > 0 ? command.with(timeout.at, "0") : command]
    const steps = all.map((each) => translate(keyspace, this, this.#sessions, each))
    this.#getsPushes ||= all.some(([first = "", second]) => /subscribe |^client tracking$/i.test(`${first} ${second}`))
    const bytes = this.#link.send(steps.map((step) => encode(step.command)).join(""), timeout && this.#isBlocked)
    if (bytes === undefined) {
      this.#block(command, timeout?.millis ?? 0)
      return
    }
    // The client already has its replies to MULTI and the queued commands.
    const frames = framesOf(
      sortPushes(
        bytes,
        all.some((each) => each.length === 1 && /unsubscribe$/i.test(`${each}`)),
      ),
    )
    const early = frames.splice(0, queued.length)
    const executed = steps.filter((_, nth) => early[nth]?.value === "QUEUED")
    const replies = frames.map((frame) =>
      name === "exec" && /^\*\d/.test(frame.bytes)
        ? mapElements(frame.bytes, (element, nth) => patched(element.bytes, executed[nth]))
        : patched(frame.bytes, steps.at(-1)),
    )
    this.#complete([...queued, command], replies.join(""), keyspace.takeWrites())
  }

  #refuse(command: Command, what: string): void {
    this.#complete([command], `-ERR ${what}${refusalEnding}\r\n`, [])
  }

  #block(command: Command, millis: number): void {
    const keyspace = this.#keyspace
    keyspace.takeWrites()
    if (Number.isNaN(millis)) {
      keyspace.server.control.query("CLIENT", "UNBLOCK", this.realId, "TIMEOUT")
      this.#link.read()
      this.#refuse(command, "a timeout in an unusual notation")
      return
    }
    const blocked = { command, isInServer: true }
    this.#blocked = blocked
    this.#seeConsumers(command)
    this.#record([command], "waits", [])
    if (millis === 0) return
    keyspace.after(Math.min(millis, 2 ** 31) + Math.random() * 100, keyspace.cause, () => {
      if (this.#blocked !== blocked) return
      keyspace.server.control.query("CLIENT", "UNBLOCK", this.realId, "TIMEOUT")
      this.#afterStep(true)
    })
  }

  /** WAIT returns the number of replicas that have all earlier writes, once there are enough or its timeout has passed. */
  #wait(command: Command): void {
    const keyspace = this.#keyspace
    const { store, settings, cause } = keyspace
    const [wanted, timeout, written] = [Number(command[1]), Number(command[2]), store.log.length]
    const blocked = { command, isInServer: false }
    const check = (isLast: boolean) => () => {
      const replicas = Number(settings.persistence === "replica" && store.durable >= written)
      if (this.#blocked === blocked && (isLast || replicas >= wanted)) this.#unblock(`:${replicas}\r\n`)
    }
    this.#blocked = blocked
    check(false)()
    if (this.#blocked === undefined) return
    this.#record([command], "waits", [])
    if (settings.persistence === "replica") keyspace.after(keyspace.lag + 1, cause, check(false))
    if (timeout > 0) keyspace.after(Math.min(timeout, 2 ** 31), cause, check(true))
  }

  readonly #isBlocked = (): boolean =>
    / flags=\w*b/.test(String(this.#keyspace.server.control.query("CLIENT", "LIST", "ID", this.realId)))

  /** Collects what another step has caused: the reply to a blocked command, or pushes. */
  readonly #afterStep = (hasWritten: boolean): void => {
    if (this.#blocked?.isInServer) {
      if (hasWritten && !this.#isBlocked()) this.#unblock(sortPushes(this.#link.read() ?? "", false))
    } else if (this.#getsPushes) {
      this.#replies += sortPushes(this.#link.send("") ?? "", false)
      if (this.#state === "idle") this.#flush()
    }
  }

  #unblock(reply: string): void {
    const { command = [] } = this.#blocked ?? {}
    this.#blocked = undefined
    this.#complete([command], reply, undefined)
    if (this.#state === "idle") this.#flush()
    this.#startNext()
  }

  /** `writes` is undefined for a command that was unblocked, because its writes are part of another step. */
  #complete(commands: readonly Command[], reply: string, writes: readonly Command[] | undefined): void {
    for (const [error, what] of reply.matchAll(refusals))
      this.#keyspace.addGap(`${what} in Redis`, "see the guide to Redis for the commands that work", error.slice(1))
    // An error names a script by its digest, which the shim has changed.
    const script = this.#scriptOf(commands[0] ?? [])
    const isError = script !== undefined && reply.startsWith("-")
    this.#replies += isError ? reply.replace(String(this.#keyspace.server.load(script)), digestOf(script)) : reply
    const values = framesOf(this.#replies.slice(-reply.length)).map(({ value }) => value)
    const hasPopped = writes === undefined && /^b/i.test(commands[0]?.[0] ?? "") && values[0] !== null
    const hasRun = !(values[0] instanceof Error) && values[0] !== null
    const pubSub = hasRun ? commands.flatMap(pubSubOf) : []
    this.#record(commands, format(values), hasPopped ? commands : (writes ?? []), pubSub)
    const hasRead = commands.map((command) => this.#seeConsumers(command)).includes(true)
    if (writes !== undefined) this.#keyspace.afterStep(writes.length > 0 || hasRead)
  }

  /** Updates the times of the consumer in a command. Returns whether the command is XREADGROUP. */
  #seeConsumers(command: Command): boolean {
    const name = this.#keyspace.server.nameOf(command)
    if (name === "xclaim" || name === "xautoclaim") this.#keyspace.seeConsumer(command.slice(1, 4), false)
    if (name !== "xreadgroup") return false
    const { options, keys } = streamOptionsOf(command)
    const at = options.get("group") ?? 0
    for (const key of keys) this.#keyspace.seeConsumer([key, ...command.slice(at + 1, at + 3)], false)
    this.#keyspace.stampDeliveries(keys)
    return true
  }

  #scriptOf([name = "", given = ""]: Command): string | undefined {
    if (!evaluating.has(name.toLowerCase())) return undefined
    return /^evalsha/i.test(name) ? this.#keyspace.scripts.get(given.toLowerCase()) : given
  }

  /** A script is named by the first line of its opening comment, or else by its first key. */
  #label(command: Command): string {
    const [name = "", ...words] = command
    if (!evaluating.has(name.toLowerCase())) return format([name.toUpperCase(), ...words])
    const comment = /^(?:#!.*)?\s*--(?:\[\[)?\s*(.+)/.exec(this.#scriptOf(command) ?? "")?.[1]
    if (comment !== undefined) return `script “${format(comment.trim().replace(/[.:]$/, ""))}”`
    return Number(words[1]) > 0 ? `script on ${format(words[2])}` : "script"
  }

  #record(
    commands: readonly Command[],
    reply: string,
    writes: readonly Command[],
    pubSub: readonly Command[] = [],
  ): void {
    if (handshake.test(commands[0]?.[0] ?? "")) return
    const hasScript = writes.length > 0 && commands.some(([name = ""]) => evaluating.has(name.toLowerCase()))
    this.#keyspace.record(RedisCommand, {
      connection: this.name,
      command: commands.map((command) => this.#label(command)).join("; "),
      result: hasScript ? `${reply}; writes ${this.#keyspace.formatWrites(writes)}` : reply,
      hasWritten: writes.length > 0,
      ...(pubSub.length > 0 && { pubSub }),
    })
  }

  #flush(): void {
    const bytes = Buffer.from(this.#replies, "latin1")
    if (bytes.length > 0) this.#keyspace.fork(this.#connection.write(bytes), this.#keyspace.cause)
    this.#replies = ""
  }

  end(farewell = ""): void {
    if (this.#state === "ended") return
    this.#state = "ended"
    this.#blocked = undefined
    this.#keyspace.server.disconnect(this.#link)
    this.#keyspace.listeners.delete(this.#afterStep)
    this.#sessions.delete(this)
    this.#replies += farewell
    this.#flush()
    this.#connection.close("closed")
  }
}
