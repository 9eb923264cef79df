/** The operating system of a plain Node program: the node's network and disk, behind callbacks instead of effects. */
import { AsyncResource } from "node:async_hooks"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import * as FileSystem from "effect/FileSystem"
import * as Scheduler from "effect/Scheduler"
import type { NodeServices } from "#kit"
import {
  CurrentCause,
  Facts,
  type FileOperations,
  Network,
  type NodeRuntime,
  operationsOf,
  type Process,
  random,
  runningRuntime,
} from "#world"
import type { Connections } from "../tcp.ts"
import type { Deployment } from "./project-files.ts"

/** The names by which a node refers to itself. */
export const loopback: readonly string[] = ["localhost", "127.0.0.1", "::1", "0.0.0.0", "::"]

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
    setImmediate(task)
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

  /** The node that a host name refers to, if any. Of several nodes, each lookup gets a random one, as with round-robin DNS. */
  nodeOf(host: string | null | undefined): string | undefined {
    if (!host || loopback.includes(host)) return this.network.self
    const ids = this.network.lookup(host)
    return ids[ids.length > 1 ? Math.floor(random() * ids.length) : 0]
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

/** Lets a class be called without `new`, as Node's own classes can. Its base class must be `inheritable`. */
export const callable = <C extends new (...args: never[]) => object>(made: C): C =>
  new Proxy(made, {
    apply: (_class, self, args) => {
      inheritor = self instanceof made ? self : undefined
      return Reflect.construct(made, args)
    },
  })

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
