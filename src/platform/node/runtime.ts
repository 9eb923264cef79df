/**
 * One process of a plain program, from its start to its exit. It has its own `process`, `globalThis` and built-in modules.
 *
 * The sandbox already simulates time, timers and randomness. A function that is not replaced is still wrapped by the sandbox,
 * which refuses it if it would reach the host.
 */

import { AsyncResource } from "node:async_hooks"
import { constants } from "node:os"
import { type Gap, makeStacksPortable, type NodeRuntime, refuse } from "#simulator/world"
import { BuiltIns } from "./built-ins.ts"
import { DiskModules } from "./disk-modules.ts"
import type { Exports } from "./es-modules.ts"
import { ProcessGlobals, undiciGlobals } from "./globals.ts"
import { type MainModule, Modules } from "./modules.ts"
import { hasSocketMocks, openSockets } from "./net-socket.ts"
import { Gaps } from "./not-simulated.ts"
import { type OperatingSystem, systemError } from "./os.ts"
import { isWindowsHost } from "./posix.ts"
import { type Launch, ProcessObject } from "./process-object.ts"
import { replacements, sharedClasses } from "./replacements.ts"

/** The signals that do not end a Node process which has no listener for them. */
const ignoredSignals = ["SIGCHLD", "SIGCONT", "SIGPIPE", "SIGURG", "SIGUSR1", "SIGWINCH"]

/** The running processes of a node, by pid. */
const processTable = () => new Map<number, Runtime>()

export class Runtime implements NodeRuntime {
  readonly os: OperatingSystem
  readonly startedAt: number
  readonly activeHandles: NodeRuntime["activeHandles"] = new Set()
  readonly gaps: Gaps
  /** A client's event loop is empty between its calls, so only a server exits because of that. */
  isServer = false
  occasion: string | undefined
  #hasExited = false
  /** The last uncaught error that a listener has received. An exit after it is a crash, which the listener has only logged or delayed. */
  #uncaught: { readonly error: unknown; isFatal?: true } | undefined
  /** Whether another process has sent SIGTERM. */
  #isStopping = false
  /** After SIGTERM or an uncaught error, the process exits once its event loop is empty. `ending` means that it has emitted `beforeExit`. */
  #shutdown: "none" | "draining" | "ending" = "none"
  #isCheckQueued = false
  readonly #onExit: (code: number) => void
  readonly #process: ProcessObject
  readonly #globals: ProcessGlobals
  readonly #replaced = new Map<string, Exports>()
  readonly #loaded = new Map<string, unknown>()
  readonly #builtIns: BuiltIns
  #modules: Modules | undefined

  /** `onExit` is called when the program calls `process.exit`. */
  constructor(os: OperatingSystem, launch: Launch, onExit: (code: number) => void) {
    const { pid } = launch
    this.os = os
    os.runtime = this
    const { startedAt, clock, simulation } = os.incarnation
    // The first process starts with its node, also on a client, which loads its program only for its first call.
    this.startedAt = pid === 1 ? startedAt : clock.elapsed(simulation.now)
    const processes = os.state(processTable, "node").set(pid, this)
    os.closers.add(() => processes.delete(pid))
    this.#onExit = onExit
    this.gaps = new Gaps(os.incarnation)
    this.#process = new ProcessObject(os, launch, {
      require: this.require,
      mainModule: () => this.#modules?.Module.main,
      exit: (code, how) => this.#exit(code, how),
      kill: (target, signal) => this.#kill(processes.get(target), signal),
    })
    this.#globals = new ProcessGlobals(this.#process.visible, this.require, () => this.#builtIns)
    this.#loaded.set("process", this.#process.visible).set("console", this.#globals.own.console)
    makeStacksPortable()
    this.#builtIns = BuiltIns.add(this, os.incarnation, undiciGlobals)
  }

  get env(): Record<string, string | undefined> {
    return this.#process.env
  }

  simulated(module: string, name: string): unknown {
    if (module === "process") return this.#process.own[name]
    return module === "globalThis" ? this.#globals.simulated(name) : this.#replacedIn(module)?.[name]
  }

  onGap(gap: Gap, message: string): void {
    this.gaps.add(gap, message)
  }

  setGlobal(name: string, value: unknown): void {
    this.#globals.own[name] = value
  }

  #replacedIn(module: string): Exports | undefined {
    const replaced = this.#replaced.get(module) ?? (replacements[module]?.(this) as Exports | undefined)
    if (replaced !== undefined) this.#replaced.set(module, replaced)
    return replaced
  }

  /** Loads one of Node's own modules. */
  readonly require = (specifier: string): unknown => {
    const name = specifier.replace(/^node:/, "")
    if (!this.#loaded.has(name)) this.#loaded.set(name, this.#load(name))
    return this.#loaded.get(name)
  }

  #load(name: string): unknown {
    if (name === "module")
      return this.#modules?.Module ?? refuse("node:module in a function", "make the program a module")
    if (name === "path" && isWindowsHost) return this.require("path/posix")
    const replaced = this.#replacedIn(name)
    const real = this.#builtIns.load(name, sharedClasses.includes(name) ? replaced : undefined)
    return replaced === undefined ? real : { ...real, ...replaced }
  }

  /** Evaluates the program's main module, and returns its default export. */
  run({ project, path }: MainModule): Promise<unknown> {
    ;(this.#process.own.argv as string[])[1] = path
    const modules = new Modules(new DiskModules(project, this.os), {
      scope: this.#globals.scope,
      require: this.require,
      evaluate: (code, body) => {
        this.#builtIns.onEvaluate(code)
        this.os.mocksSockets ||= hasSocketMocks(code)
        return this.gaps.evaluate(code, body)
      },
    })
    this.#modules = modules
    this.#loaded.delete("module")
    this.setGlobal("__load", (specifier: string) => modules.import(specifier, { path, suffix: "" }))
    return modules.run(path)
  }

  /** Calls a program that is a function. */
  call<Context>(program: (context: Context) => unknown, context: Context): unknown {
    this.#builtIns.onEvaluate({ function: program })
    return program(context)
  }

  bind(task: () => void): () => void {
    const context = new AsyncResource("SimulatedTask")
    return () => {
      if (this.#hasExited) return
      this.os.activate()
      if (this.#shutdown !== "none") this.#checkLoopSoon()
      context.runInAsyncScope(task)
    }
  }

  /** The check is a task of its own, so that it follows the ticks and promises of the current task. */
  #checkLoopSoon(): void {
    if (!this.#isCheckQueued) this.os.incarnation.after(0, { run: () => this.#exitIfIdle() }, undefined)
    this.#isCheckQueued = true
  }

  #exitIfIdle(): void {
    this.#isCheckQueued = false
    const sockets = [...this.os.state(openSockets)]
    if ([...this.activeHandles].some((each) => each.hasRef()) || sockets.some((each) => each.keepsLoopAlive)) {
      this.#shutdown = "draining"
      return
    }
    this.os.dispatch(() => {
      if (this.#shutdown === "ending") this.#exit(this.#process.exitCode)
      this.#shutdown = "ending"
      this.#process.emit("beforeExit", this.#process.exitCode)
    })
  }

  handles(error: unknown, promise?: Promise<unknown>): boolean {
    if (this.#hasExited) return this.#uncaught?.isFatal !== true
    this.#uncaught = { error }
    // Node's errors of an open socket do not name its peer, and drivers replace them by their own. Code takes no simulated time.
    const { lastDisconnect, incarnation } = this.os
    const hasAddress = typeof Object(error).port === "number"
    this.occasion = lastDisconnect?.at === incarnation.simulation.now && !hasAddress ? lastDisconnect.what : undefined
    if (this.isServer) this.#drain()
    this.gaps.onUncaught(error)
    if (promise !== undefined && this.#process.events.listenerCount("unhandledRejection") > 0) {
      // In a tick, an error that the listener throws is an uncaught exception, as in Node.
      process.nextTick(() => this.#process.events.emit("unhandledRejection", error, promise))
      return true
    }
    try {
      if (this.#process.events.emit("uncaughtException", error, promise ? "unhandledRejection" : "uncaughtException"))
        return true
    } catch {
      // The listener has called `process.exit`, or has failed too.
      if (this.#hasExited) return true
    }
    this.gaps.onDeath()
    this.close()
    return false
  }

  #drain(): void {
    this.#shutdown = "draining"
    this.#checkLoopSoon()
  }

  /** Delivers a signal from another process. The exit that it causes has nothing to do with an earlier error. */
  signal(name: NodeJS.Signals): void {
    this.#isStopping ||= name === "SIGTERM"
    if (name === "SIGTERM" || this.#isFatal(name)) this.#uncaught = undefined
    this.#raise(name)
  }

  /** Without a listener, most signals end the process. */
  #raise(name: NodeJS.Signals): void {
    if (this.#isFatal(name)) this.#exit(128 + constants.signals[name], "by-signal")
    if (name === "SIGTERM") this.#drain()
    this.#process.emit(name, name)
  }

  #isFatal(name: NodeJS.Signals): boolean {
    return name === "SIGKILL" || (this.#process.events.listenerCount(name) === 0 && !ignoredSignals.includes(name))
  }

  /** `process.kill`. Signal 0 only tests whether the process exists. */
  #kill(target: Runtime | undefined, signal: string | number = "SIGTERM"): true {
    const name = Object.entries(constants.signals).find((each) => each.includes(signal))?.[0] as
      | NodeJS.Signals
      | undefined
    if (name === undefined && signal !== 0) throw new TypeError(`Unknown signal: ${signal}`)
    if (name === "SIGSTOP") refuse("the signal SIGSTOP", "inject a pause fault")
    if (target === undefined) throw systemError("kill", "ESRCH")
    if (name === undefined) return true
    if (target === this && this.#isFatal(name)) this.#raise(name)
    else target.os.dispatch(() => (target === this ? this.#raise(name) : target.signal(name)))
    return true
  }

  #exit(code: number, how?: "by-signal"): never {
    if (!this.#hasExited) {
      this.#hasExited = true
      const crash = this.#isStopping && code === 0 ? undefined : this.#uncaught
      // Only the uncaught error explains a crash. A gap that its listener has met since does not.
      if (crash !== undefined) this.gaps.onDeath()
      else if (how === undefined && this.#shutdown === "none") this.gaps.onDeath(code)
      if (how === undefined) this.#process.emit("exit", code)
      this.close()
      if (crash === undefined) this.#onExit(code)
      else this.#crash(crash.error)
    }
    // `process.exit` does not return. `handles` ignores this error.
    throw new Error("The process has exited.")
  }

  /** Ends the process with an error that the program can neither catch nor listen to. */
  abort(error: unknown): never {
    this.occasion = undefined
    this.close()
    this.#crash(error)
    throw new Error("The process has exited.")
  }

  /** Reports an error as if the program had no listener for it. */
  #crash(error: unknown): void {
    this.#uncaught = { error, isFatal: true }
    this.os.incarnation.simulation.uncaught(error)
    this.#uncaught = undefined
  }

  /** Closes the connections of a process that has ended, as the operating system would. */
  close(): void {
    this.#hasExited = true
    for (const close of this.os.closers) close()
  }
}
