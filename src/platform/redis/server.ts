/** The real servers of this process, and the connections to them. A run borrows a server, and empties it first. */
import { spawnSync } from "node:child_process"
import fs from "node:fs"
import { basename, dirname } from "node:path"
import { DefinitionError } from "#simulator/kit"
import { outsideSandbox } from "#simulator/world"
import { SyncSocket } from "../server/socket.ts"
import { asWhom, findPrograms, poller, Shell, signal } from "../server/supervisor.ts"
import { type CommandInfo, shimFor } from "./shim.ts"
import { bulk, type Command, encode, parse, type RespValue } from "./wire.ts"

/** An error of the real server, of its installation or of its use. The command prints it as one line. */
export const redisError = (problem: string): Error => new DefinitionError(`redis: ${problem}`)

const poll = poller(redisError)
const oldestVersion = 7

/** The program of the first server that is new enough, or else an error that says how to install one. */
export const findRedis = ({ SNOWGLOBE_REDIS: chosen } = process.env): string | Error => {
  const isProgram = chosen && fs.statSync(chosen, { throwIfNoEntry: false })?.isFile()
  const programs = isProgram
    ? findPrograms([basename(chosen)], dirname(chosen))
    : findPrograms(["redis-server", "valkey-server"], chosen)
  let problem = `redis-server was not found${chosen ? ` in ${chosen}` : ""}`
  for (const program of programs) {
    const version = /v=([\d.]+)/.exec(spawnSync(program, ["--version"], { encoding: "utf8" }).stdout ?? "")?.[1]
    if (Number.parseInt(version ?? "", 10) >= oldestVersion) return program
    problem = `${program} ${version === undefined ? "does not print its version" : `has version ${version}`}`
  }
  return redisError(
    `${problem}; install Redis ${oldestVersion} or newer, or Valkey (apt install redis-server, or brew install redis), or set SNOWGLOBE_REDIS to the server's program`,
  )
}

/** The node reads the append-only file as a log of writes. A hash never becomes a hash table, whose order is random. */
const settings = `--port 0 --unixsocket socket --pidfile pid --hz 1 --dynamic-hz no --save ''
  --appendonly yes --appendfsync no --auto-aof-rewrite-percentage 0
  --hash-max-listpack-entries 1000000000 --hash-max-listpack-value 1000000000`

/** The server logs this text after a script has run for 5 s of real time. */
const slowScriptMark = "Slow script detected"

const scripts = {
  // The node cannot time out while it waits for a reply, so the script is its watchdog.
  serve: `
    (cd $name && exec "$bin" ${settings.replace(/\s+/g, " ")}) 2>&1 | while read -r line; do
      printf '%s\\n' "$line"
      case $line in
        *[Rr]"eady to accept"*) : >$name/ready ;;
        *"${slowScriptMark}"*) kill -s KILL $(cat $name/pid) ;;
      esac
    done
    mv $name.log $name.ended; rm -rf $name`,
  quit: "kill -s KILL $(cat $1/pid)",
}

/** The argument of the PING that follows each command. Its echo marks the end of the replies and pushes, however many there are. */
const marker = "~snowglobe-end~"
const [ping, echo] = [encode(["PING", marker]), bulk(marker)]
/** It precedes the echo on a RESP2 connection that has subscribed. */
const pong = `*2\r\n${bulk("pong")}`

/** A connection to a real server. */
export class ServerConnection {
  /** The id by which the server knows it. */
  readonly id: string
  readonly #socket: SyncSocket
  readonly #whyClosed: () => Error
  #received = ""

  constructor(path: string, whyClosed: () => Error) {
    this.#socket = outsideSandbox(() => new SyncSocket(path))
    this.#whyClosed = whyClosed
    this.id = String(this.query("CLIENT", "ID"))
  }

  /** Waits for all replies and pushes up to the next marker. Returns undefined as soon as `isBlocked` is true. */
  read(isBlocked?: () => boolean): string | undefined {
    return outsideSandbox(() => {
      // A read that blocks costs less than polling, but a command that blocks has no reply to wait for.
      this.#socket.setBlocking(isBlocked === undefined)
      let end = this.#received.indexOf(echo)
      while (end < 0) {
        if (!this.#socket.isOpen) throw this.#whyClosed()
        const bytes = this.#socket.transfer()
        if (bytes === undefined && isBlocked?.()) return undefined
        const searched = this.#received.length - echo.length
        this.#received += bytes?.toString("latin1") ?? ""
        end = this.#received.indexOf(echo, searched)
      }
      const replies = this.#received.slice(0, end)
      this.#received = this.#received.slice(end + echo.length)
      return replies.endsWith(pong) ? replies.slice(0, -pong.length) : replies
    })
  }

  /** Sends commands, and reads. */
  send(commands: string, isBlocked?: () => boolean): string | undefined {
    this.#socket.write(Buffer.from(commands + ping, "latin1"))
    return this.read(isBlocked)
  }

  query(...command: Command): RespValue {
    return parse(this.send(encode(command)) ?? "")?.[0] ?? null
  }

  close(): void {
    outsideSandbox(() => this.#socket.close())
  }
}

/** Reads the reply to COMMAND, in which a command has its name, its arity, its flags and, in tenth place, its subcommands. */
const infosOf = (reply: RespValue): (readonly [string, CommandInfo])[] =>
  (reply as [string, number, string[], ...RespValue[][]][]).flatMap(([name, arity, flags, ...rest]) => {
    const subcommands = infosOf(rest[6] ?? [])
    const info = { arity, isContainer: subcommands.length > 0, isNoScript: flags.includes("noscript") }
    return [[name.toLowerCase(), info] as const, ...subcommands]
  })

let supervisor: Shell | undefined
const idle: RedisServer[] = []
/** The servers of unfinished runs, with the most recently used last. A caller may abandon a run, so their number is limited. */
const lent = new Set<RedisServer>()
const maxLent = 12
const chunk = Buffer.alloc(2 ** 16)

export class RedisServer {
  /** The node's own connection. */
  readonly control: ServerConnection
  /** All commands and subcommands of this version. */
  readonly commands: ReadonlyMap<string, CommandInfo>
  readonly #shell: Shell
  readonly #name: string
  readonly #withShim: (script: string) => string
  readonly #links = new Set<ServerConnection>()
  /** The digests of the loaded scripts, by their text without the shim. They stay loaded across runs. */
  readonly #scripts = new Map<string, string | Error>()
  readonly #log: number
  #logRead = 0
  #failure: Error | undefined

  private constructor(shell: Shell) {
    const name = shell.start()
    this.#shell = shell
    this.#name = name
    poll("starting the server", () => {
      if (shell.has(`${name}.ended`))
        throw redisError(`the server does not start${asWhom}: ${this.#lastWords().at(-1)}`)
      return shell.has(`${name}/ready`) || undefined
    })
    this.#log = fs.openSync(shell.path(`${name}/appendonlydir/appendonly.aof.1.incr.aof`), "r+")
    this.control = this.connect()
    this.commands = new Map(infosOf(this.control.query("COMMAND")).sort(([a], [b]) => (a < b ? -1 : 1)))
    this.#withShim = shimFor(this.commands)
  }

  /** Throws unless a server can start. */
  static prepare(): void {
    supervisor?.expectRunning()
    if (idle.length + lent.size === 0) RedisServer.borrow().release()
  }

  static borrow(): RedisServer {
    return outsideSandbox(() => {
      if (supervisor === undefined) {
        const bin = findRedis()
        if (bin instanceof Error) throw bin
        supervisor = new Shell({ name: "redis", bin, ...scripts, error: redisError })
      }
      supervisor.expectRunning()
      const server = idle.pop() ?? new RedisServer(supervisor)
      for (const abandoned of [...lent.add(server)].slice(0, -maxLent)) {
        signal(Number(supervisor.firstLineOf(`${abandoned.#name}/pid`)), "SIGKILL")
        abandoned.#fail(redisError(`more than ${maxLent} runs are unfinished; finish or stop some`))
      }
      return server
    })
  }

  release(): void {
    if (lent.delete(this)) idle.push(this)
  }

  #lastWords(): readonly string[] {
    const file = `${this.#name}.ended`
    poll("stopping the server", () => this.#shell.has(file) || undefined)
    return fs.readFileSync(this.#shell.path(file), "utf8").trim().split("\n")
  }

  #whyClosed(): Error {
    const log = this.#lastWords()
    return log.some((line) => line.includes(slowScriptMark))
      ? redisError("a Lua script has run for more than 5 s of real time; look for an endless loop in it")
      : redisError(`the server has ended unexpectedly, after it logged "${log.at(-1)}"`)
  }

  /** Gives up a server that has ended. Each later use throws the same error. */
  #fail(failure: Error): Error {
    this.#failure = failure
    lent.delete(this)
    for (const link of this.#links) link.close()
    fs.closeSync(this.#log)
    return failure
  }

  connect(): ServerConnection {
    if (this.#failure !== undefined) throw this.#failure
    const link = new ServerConnection(
      this.#shell.path(`${this.#name}/socket`),
      () => this.#failure ?? this.#fail(this.#whyClosed()),
    )
    this.#links.add(link)
    return link
  }

  /** Ends a connection. The server would notice a closed socket only at some real time. */
  disconnect(link: ServerConnection): void {
    if (this.#failure === undefined && this.#links.delete(link)) this.control.query("CLIENT", "KILL", "ID", link.id)
    link.close()
  }

  /** Ends all sessions, and replaces the data by the result of a log of writes. */
  restore(log: string): void {
    for (const link of this.#links) if (link !== this.control) this.disconnect(link)
    const empty = encode(["CONFIG", "SET", "notify-keyspace-events", ""]) + encode(["FLUSHALL"])
    this.control.send(empty + log + encode(["SELECT", "0"]))
    outsideSandbox(() => fs.ftruncateSync(this.#log))
    this.#logRead = 0
  }

  /** The writes since the last call. The server appends them to its file before it replies, with scripts replaced by their effects. */
  takeWrites(): string {
    if (lent.delete(this)) lent.add(this)
    const size = outsideSandbox(() => fs.readSync(this.#log, chunk, 0, chunk.length, this.#logRead))
    this.#logRead += size
    return chunk.toString("latin1", 0, size) + (size === chunk.length ? this.takeWrites() : "")
  }

  /** Loads a script behind the shim. Returns the digest under which the server knows it, or the server's error. */
  load(script: string): string | Error {
    const digest = this.#scripts.get(script) ?? this.control.query("SCRIPT", "LOAD", this.#withShim(script))
    this.#scripts.set(script, digest as string | Error)
    return digest as string | Error
  }

  /** The name of a command, such as `client|id`. It is undefined if the server will reject the command as unknown or for its arity. */
  nameOf(command: Command): string | undefined {
    const first = command[0]?.toLowerCase() ?? ""
    const name =
      this.commands.get(first)?.isContainer && command.length > 1 ? `${first}|${command[1]?.toLowerCase()}` : first
    const arity = first.includes("|") ? undefined : this.commands.get(name)?.arity
    return arity !== undefined && (arity < 0 ? command.length >= -arity : command.length === arity) ? name : undefined
  }
}
