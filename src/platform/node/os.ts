/** The operating system of a plain Node program: the node's network and disk, behind callbacks instead of effects. */
import { AsyncResource } from "node:async_hooks"
import { isIP } from "node:net"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import * as FileSystem from "effect/FileSystem"
import * as Scheduler from "effect/Scheduler"
import { assert, type NodeServices } from "#simulator/kit"
import {
  CurrentCause,
  Facts,
  type FileOperations,
  Network,
  type NodeRuntime,
  operationsOf,
  outsideSandbox,
  type Process,
  random,
  runningRuntime,
  soon,
} from "#simulator/world"
import { isLoopback } from "../addresses.ts"
import type { Connections } from "../tcp.ts"
import type { Deployment } from "./project-files.ts"

/** The names by which a node refers to itself. */
export const loopback: readonly string[] = ["localhost", "127.0.0.1", "::1", "0.0.0.0", "::"]

/** 4 or 6 for an IP address, and 0 for a host name. */
export const familyOf = (host: string): number => outsideSandbox(() => isIP(host))

export class OperatingSystem {
  readonly network: Network["Service"]
  readonly connections: Connections
  readonly deployment: Deployment
  readonly disk: FileOperations
  readonly incarnation: Process
  /** One function for each open socket or port. They are called when the process exits, but not when the machine crashes. */
  readonly closers = new Set<() => void>()
  /** The process that this object serves. Each process of a node has its own `OperatingSystem`. */
  runtime: NodeRuntime | undefined
  /** What precedes the file operations of this process in the trace: its pid, if the node has several processes. */
  label = ""
  /** Whether the program has loaded a package that replaces the native handles of sockets, which simulated ones do not have. */
  mocksSockets = false
  /** The last end of a connection that this process has seen, as a clause, and its time in microseconds. */
  lastDisconnect: { readonly what: string; readonly at: number } | undefined
  /** The permissions that new files do not get. */
  umask = 0o22
  readonly #services: Context.Context<NodeServices>
  readonly #state = new Map<unknown, unknown>()

  constructor(services: Context.Context<NodeServices>, connections: Connections, deployment: Deployment) {
    this.deployment = deployment
    this.#services = services
    this.incarnation = Context.get(services, Scheduler.Scheduler) as Process
    this.connections = connections
    this.network = Context.get(services, Network)
    this.disk = operationsOf(Context.get(services, FileSystem.FileSystem))
  }

  /** Makes this process the running one of its node. The ticks and promises that follow the current task belong to it too. */
  activate(): void {
    this.incarnation.runtime = this.runtime
    this.incarnation.simulation.isolation?.switchTo(this.runtime)
  }

  /** Queues a task for this process. Use it in callbacks of the network and the disk, which all processes of a node share. */
  dispatch(task: () => void): void {
    const running = this.incarnation.runtime
    this.incarnation.runtime = this.runtime
    soon(task)
    this.incarnation.runtime = running
  }

  /** Starts an effect under the cause of the running code. */
  fork<A, E>(effect: Effect.Effect<A, E, NodeServices>): Fiber.Fiber<A, E> {
    const cause = Context.get(this.#services, Facts).cause()
    return Effect.runForkWith(Context.add(this.#services, CurrentCause, cause))(effect)
  }

  /** Starts an effect, and passes its result to `callback` in a later turn of the event loop, under the cause that the effect ends with. */
  call<A, E>(
    effect: Effect.Effect<A, E, NodeServices>,
    callback: (exit: Exit.Exit<A, E>) => void,
  ): Fiber.Fiber<unknown> {
    const bound = AsyncResource.bind(callback)
    return this.fork(Effect.map(Effect.exit(effect), (exit) => this.dispatch(() => bound(exit))))
  }

  /** Keeps the event loop of this process alive while `hasRef` returns true, until the returned function is called. */
  hold(hasRef = () => true): () => void {
    const handle = { hasRef }
    this.runtime?.activeHandles.add(handle)
    return () => void this.runtime?.activeHandles.delete(handle)
  }

  /** Appends a fact to the trace. */
  record(fact: object): void {
    Context.get(this.#services, Facts).record(fact)
  }

  /** Waits for `micros` microseconds, and for as long as the disk is stalled. */
  afterDiskDelay(micros: number): Effect.Effect<void> {
    return Effect.callback((resume) =>
      this.disk.work(
        () => micros,
        () => resume(Effect.void),
      ),
    )
  }

  /** The node's own private address. */
  get address(): string {
    return this.network.addressOf(this.network.self)
  }

  /** The nodes that have a host name or an address. Of several, each lookup starts with a random one, as with round-robin DNS. */
  #nodesOf(host: string): readonly string[] {
    const ids = this.network.lookup(host)
    const first = ids.length > 1 ? Math.floor(random() * ids.length) : 0
    return [...ids.slice(first), ...ids.slice(0, first)]
  }

  /** The addresses of a host name. An address resolves to itself. */
  resolve(host: string): readonly string[] {
    if (familyOf(host) !== 0) return [host]
    return /^localhost\.?$/i.test(host) ? ["127.0.0.1"] : this.#nodesOf(host).map(this.network.addressOf)
  }

  /** The node that receives what is sent to an address, if any, and the address at which it does. */
  route(given: string): { readonly node: string | undefined; readonly address: string } {
    const address = { "0.0.0.0": "127.0.0.1", "::": "::1" }[given] ?? given.replace(/^::ffff:(?=\d+\.)/i, "")
    return { address, node: isLoopback(address) ? this.network.self : this.#nodesOf(address)[0] }
  }

  /** The addresses of this node and of a peer, if one of them has sent to `destination`. */
  endsOf(peer: string, destination: string, isSender: boolean): readonly [local: string, remote: string] {
    const source = destination.startsWith("127.") ? "127.0.0.1" : destination
    const addressOfSender = () => (isSender ? this.address : this.network.addressOf(peer))
    const from = peer === this.network.self ? source : addressOfSender()
    return isSender ? [from, destination] : [destination, from]
  }

  /** Whether a socket of this node can be bound to an address. */
  owns(address: string): boolean {
    return loopback.includes(address) || isLoopback(address) || address === this.address
  }

  /** Returns the state that a module keeps for this process or for its whole node, and creates it on first use. */
  state<A>(create: (os: OperatingSystem) => A, scope: "process" | "node" = "process"): A {
    const memory = scope === "node" ? this.network.memory : this.#state
    if (!memory.has(create)) memory.set(create, create(this))
    return memory.get(create) as A
  }
}

/** The operating system of the running program. */
export const currentOs = (): OperatingSystem => {
  const { os } = (runningRuntime() ?? {}) as { readonly os?: OperatingSystem }
  if (os === undefined) throw new Error("a simulated Node module was used outside a plain Node program")
  return os
}

/** An error as Node reports it for a failed system call. */
export const systemError = (syscall: string, code: string, detail = ""): Error =>
  Object.assign(new Error(`${syscall} ${code} ${detail}`.trim()), { code, syscall })

/** The callback of a Node function, which is its last argument if it has one. */
export const callbackIn = (args: readonly unknown[]): ((...results: unknown[]) => void) | undefined => {
  const last = args.at(-1)
  return typeof last === "function" ? (last as (...results: unknown[]) => void) : undefined
}

/** The object that a call such as `Server.call(this)` is initializing. */
let inheritor: object | undefined

/**
 * Lets a class be called without `new`, as Node's own classes can. Its base class must be `inheritable`. The result becomes the
 * `constructor` of the instances, so all processes must share it.
 */
export const callable = <C extends new (...args: never[]) => object>(made: C): C => {
  assert(made.prototype.constructor === made, "a class is made callable only once")
  made.prototype.constructor = new Proxy(made, {
    apply: (_class, self, args) => {
      inheritor = self instanceof made ? self : undefined
      return Reflect.construct(made, args)
    },
  })
  return made.prototype.constructor
}

/** Wraps one of Node's constructors, so that a `callable` subclass can initialize an existing object, which `util.inherits` needs. */
export const inheritable = <C extends abstract new (...args: never[]) => object>(Real: C): C =>
  new Proxy(Real, {
    construct: (_class, args, made) => {
      const self = inheritor
      inheritor = undefined
      if (self === undefined) return Reflect.construct(Real, args, made)
      Reflect.apply(Real, self, args)
      return self
    },
  })

/** Allows functions of a forbidden module that only compute a result. */
export const allowed = <M>(module: M, ...names: readonly (keyof M & string)[]): Record<string, unknown> =>
  Object.fromEntries(
    names.map((name) => [
      name,
      (...args: unknown[]) => outsideSandbox(() => Reflect.apply(module[name] as () => unknown, module, args)),
    ]),
  )
