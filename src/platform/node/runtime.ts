/**
 * The Node.js that one incarnation of a plain program sees: its own `process`, `globalThis` and built-in modules.
 *
 * The sandbox already simulates time, timers and randomness. A function that is not replaced here is still wrapped by the sandbox,
 * which refuses it if it would reach the host.
 */

import { AsyncResource, createHook, type HookCallbacks } from "node:async_hooks"
import { EventEmitter } from "node:events"
import { isBuiltin } from "node:module"
import { constants } from "node:os"
import { Readable, Writable } from "node:stream"
import { parseEnv } from "node:util"
import { noteVariables } from "#simulator/kit"
import {
  type Gap,
  makeGlobalPerProcess,
  makeStacksPortable,
  type NodeRuntime,
  refuse,
  runningRuntime,
} from "#simulator/world"
import { interfacesOf } from "../addresses.ts"
import { BuiltIns } from "./built-ins.ts"
import { processScope } from "./compiler.ts"
import { simulatedDgram, simulatedDns, simulatedDnsPromises } from "./dgram.ts"
import { DiskModules } from "./disk-modules.ts"
import type { Exports } from "./es-modules.ts"
import { modeOf } from "./file-arguments.ts"
import { simulatedFs } from "./fs.ts"
import { simulatedHttp, simulatedHttps } from "./http.ts"
import { undiciScript } from "./internals.ts"
import { type MainModule, Modules } from "./modules.ts"
import { hasSocketMocks, openSockets, simulatedNet } from "./net.ts"
import { Gaps, loadAddon } from "./not-simulated.ts"
import { callbackIn, type OperatingSystem, systemError } from "./os.ts"
import { isWindowsHost, posixUrl } from "./posix.ts"
import { simulatedSqlite } from "./sqlite/module.ts"
import { standInGlobals, standIns } from "./stand-ins.ts"
import { simulatedTls } from "./tls.ts"

/** The globals that come from undici, Node's HTTP client. Each process loads its own copy on first use. */
const undiciGlobals = [
  "fetch",
  "Headers",
  "Request",
  "Response",
  "FormData",
  "WebSocket",
  "EventSource",
  "MessageEvent",
  "CloseEvent",
]
for (const name of undiciGlobals) makeGlobalPerProcess(name)
// Code that `new Function` compiles has no module scope, and some packages use it to hide `import()` from compilers.
makeGlobalPerProcess("__load")

/** The globals that the simulator itself needs while a process runs. A program that replaces one sees that only on `globalThis`. */
const keptGlobals: readonly string[] = [...processScope, "setImmediate"]

/** The exports that each simulated module replaces. */
const replacements: Readonly<Record<string, (runtime: Runtime) => object>> = {
  net: () => simulatedNet,
  http: ({ require }) => simulatedHttp(() => require("node:http") as never),
  https: ({ require }) => simulatedHttps(() => require("node:https") as never),
  tls: () => simulatedTls,
  dgram: () => simulatedDgram,
  dns: ({ require }) => ({ ...simulatedDns, promises: require("node:dns/promises") }),
  "dns/promises": () => simulatedDnsPromises,
  fs: ({ os, require }) => ({ ...os.state(simulatedFs).module, promises: require("node:fs/promises") }),
  "fs/promises": ({ os }) => os.state(simulatedFs).promises,
  sqlite: () => simulatedSqlite,
  async_hooks: (runtime) => ({ createHook: (callbacks: HookCallbacks) => hookOf(runtime, callbacks) }),
  ...standIns,
  os: ({ os, env }) => ({
    EOL: "\n",
    devNull: "/dev/null",
    homedir: () => env.HOME || "/",
    tmpdir: () => (env.TMPDIR || env.TMP || env.TEMP || "/tmp").replace(/(?<=.)\/$/, ""),
    networkInterfaces: () => interfacesOf(os.address),
  }),
  ...(isWindowsHost && { url: () => posixUrl }),
}

/** The simulated modules whose classes all processes share. */
export const sharedClasses = [
  "net",
  "http",
  "https",
  "tls",
  "dgram",
  "sqlite",
  "dns",
  "dns/promises",
  ...Object.keys(standIns),
]

/** An async hook that sees only its own process, and ends with the run. */
const hookOf = (runtime: Runtime, callbacks: HookCallbacks) => {
  const own = (name: keyof HookCallbacks) =>
    callbacks[name] &&
    ((...args: unknown[]) => {
      if (runningRuntime() === runtime) Reflect.apply(callbacks[name] as () => void, hook, args)
    })
  // The garbage collector decides when `destroy` is called, and its timing depends on the host.
  const names = ["init", "before", "after", "promiseResolve"] as const
  const hook = createHook(Object.fromEntries(names.map((name) => [name, own(name)])))
  runtime.os.incarnation.simulation.disposers.push(() => hook.disable())
  return hook
}

/** The parts of the WebAssembly API that are replaced. TypeScript declares the API only together with the DOM. */
interface Wasm {
  readonly Module: new (bytes: Uint8Array) => object
  readonly Instance: new (module: object, imports: unknown) => object
}

const wasm = Reflect.get(globalThis, "WebAssembly") as Wasm
const compiledWasm = new Map<string, object>()

/** Compiles each WebAssembly module once for all runs, because every process that uses `fetch` needs its HTTP parser. */
const compileWasm = (bytes: Uint8Array): object => {
  const key = Buffer.from(bytes).toString("latin1")
  const module = compiledWasm.get(key) ?? new wasm.Module(bytes)
  compiledWasm.set(key, module)
  return module
}

/** The asynchronous functions of WebAssembly would finish on another thread, after the run. */
const synchronousWasm: unknown = Object.assign(Object.create(wasm), {
  Module: new Proxy(wasm.Module, {
    construct: (real, [bytes], made) =>
      made.prototype === real.prototype ? compileWasm(bytes) : Reflect.construct(real, [bytes], made),
  }),
  compile: async (bytes: Uint8Array) => compileWasm(bytes),
  instantiate: async (source: Uint8Array, imports: unknown) => {
    const module = source instanceof wasm.Module ? source : compileWasm(source)
    const instance = new wasm.Instance(module, imports)
    return module === source ? instance : { module, instance }
  },
})

const listenerMethods = [
  "on",
  "once",
  "off",
  "emit",
  "addListener",
  "removeListener",
  "removeAllListeners",
  "prependListener",
  "prependOnceListener",
  "listeners",
  "rawListeners",
  "eventNames",
  "listenerCount",
  "setMaxListeners",
  "getMaxListeners",
] as const

/** The signals that do not end a Node process which has no listener for them. */
const ignoredSignals = ["SIGCHLD", "SIGCONT", "SIGPIPE", "SIGURG", "SIGUSR1", "SIGWINCH"]

/** A process's own `stdout` or `stderr`, because a program could end the host's stream, and its listeners would outlive the run. */
const outputTo = (host: NodeJS.WritableStream, fd: number): Writable => {
  const stream = new Writable({
    write: (chunk, _, done) => {
      host.write(chunk)
      done()
    },
    highWaterMark: Number.MAX_SAFE_INTEGER,
  })
  // As in Node, the stream stays writable after its end.
  const end = (...args: unknown[]) => {
    if (args[0] && typeof args[0] !== "function") stream.write(args[0])
    process.nextTick(() => {
      stream.emit("finish")
      stream.emit("close")
      callbackIn(args)?.()
    })
    return stream
  }
  return Object.assign(stream, { fd, end })
}

/** The running processes of a node, by pid. */
const processTable = () => new Map<number, Runtime>()

/** What a process is started with. */
export interface Launch {
  readonly pid: number
  readonly env: Readonly<Record<string, string>>
  /** The command-line arguments after the program's path. */
  readonly args: readonly string[]
}

/** A program that changes a variable has usually read it from an env file, as dotenv does. */
const setVariable = (variables: Record<string, string>, name: string, value: unknown): boolean => {
  const text = String(value)
  if (typeof name === "string" && variables[name] !== text) noteVariables({ [name]: text })
  return Reflect.set(variables, name, text)
}

export class Runtime implements NodeRuntime {
  readonly os: OperatingSystem
  readonly startedAt: number
  readonly env: Record<string, string | undefined>
  readonly activeHandles: NodeRuntime["activeHandles"] = new Set()
  readonly gaps: Gaps
  /** A client's event loop is empty between its calls, so only a server exits because of that. */
  isServer = false
  #hasExited = false
  /** The last uncaught error that a listener has received. An exit after it is a crash, which the listener has only logged or delayed. */
  #uncaught: { readonly error: unknown; isFatal?: true } | undefined
  /** Whether another process has sent SIGTERM. */
  #isStopping = false
  /** After SIGTERM or an uncaught error, the process exits once its event loop is empty. `ending` means that it has emitted `beforeExit`. */
  #shutdown: "none" | "draining" | "ending" = "none"
  #isCheckQueued = false
  readonly #onExit: (code: number) => void
  /** The listeners on `process`. */
  readonly #events = new EventEmitter()
  /** The properties in which the program's `process` differs from the sandbox's. */
  readonly #ownProcess: Exports
  readonly #process: unknown
  /** The properties that the program has set on its `globalThis`. */
  readonly #ownGlobals: Exports = {}
  readonly #globals: Exports
  readonly #replaced = new Map<string, Exports>()
  readonly #loaded = new Map<string, unknown>()
  readonly #builtIns: BuiltIns
  #modules: Modules | undefined
  #undici: Exports | undefined

  /** `onExit` is called when the program calls `process.exit`. */
  constructor(os: OperatingSystem, { pid, env, args }: Launch, onExit: (code: number) => void) {
    this.os = os
    os.runtime = this
    const { startedAt, clock, simulation } = os.incarnation
    // The first process starts with its node, also on a client, which loads its program only for its first call.
    this.startedAt = pid === 1 ? startedAt : clock.elapsed(simulation.now)
    const processes = os.state(processTable, "node").set(pid, this)
    os.closers.add(() => processes.delete(pid))
    this.env = new Proxy({ ...env }, { set: setVariable })
    this.#onExit = onExit
    this.gaps = new Gaps(os.incarnation)
    const stdin = Object.assign(new Readable({ read: () => void stdin.push(null) }), { fd: 0 })
    const forward =
      (name: (typeof listenerMethods)[number]) =>
      (...given: unknown[]) => {
        const result: unknown = Reflect.apply(this.#events[name], this.#events, given)
        return result === this.#events ? this.#process : result
      }
    this.#ownProcess = {
      ...Object.fromEntries(listenerMethods.map((name) => [name, forward(name)])),
      ...(isWindowsHost && { platform: "linux" }),
      pid,
      env: this.env,
      stdin,
      openStdin: () => stdin.resume(),
      stdout: outputTo(process.stdout, 1),
      stderr: outputTo(process.stderr, 2),
      title: "node",
      argv0: "node",
      argv: ["/usr/bin/node", "/app", ...args],
      cwd: () => os.deployment.cwd,
      umask: (mask: number | string = os.umask) => {
        const before = os.umask
        os.umask = modeOf(mask)
        return before
      },
      loadEnvFile: (path = ".env") => this.#loadEnvFile(path),
      exitCode: undefined,
      exit: (code?: number) => this.#exit(Number(code ?? this.#exitCode)),
      abort: () => this.#exit(128 + constants.signals.SIGABRT, "by-signal"),
      kill: (target: number, signal?: string | number) => this.#kill(processes.get(Number(target)), signal),
      getBuiltinModule: (name: string) => (isBuiltin(name) ? this.require(name) : undefined),
      setSourceMapsEnabled: () => {},
      dlopen: (_: unknown, path: string) => loadAddon(path),
    }
    this.#process = Object.create(process, {
      ...Object.getOwnPropertyDescriptors(this.#ownProcess),
      mainModule: { get: () => this.#modules?.Module.main, set: () => {}, configurable: true },
      // Node's own warnings do not get here. It emits most of them once, so only one of many runs would have them.
      emitWarning: { value: (...given: unknown[]) => this.#warn(...given), writable: true, configurable: true },
    })
    this.#globals = this.#createGlobals()
    this.#loaded.set("process", this.#process).set("console", this.#ownGlobals.console)
    makeStacksPortable()
    this.#builtIns = BuiltIns.add(this, os.incarnation, undiciGlobals)
  }

  /** A `globalThis` that keeps what the program stores in it. Libraries keep their singletons under symbols, so it hides the host's. */
  #createGlobals(): Exports {
    const own = Object.assign(this.#ownGlobals, {
      process: this.#process,
      // Loggers replace the methods of the console.
      console: Object.assign(Object.create(console), console),
      WebAssembly: synchronousWasm,
    })
    const isOwn = (name: string | symbol): name is symbol =>
      typeof name === "symbol" || name.startsWith("~effect/") || Object.hasOwn(own, name)
    const descriptorOf = (name: string | symbol): PropertyDescriptor | undefined => {
      if (isOwn(name)) return Reflect.getOwnPropertyDescriptor(own, name)
      const value: unknown = Reflect.get(globalThis, name)
      return value === undefined ? undefined : { value, writable: true, configurable: true, enumerable: true }
    }
    const globals = new Proxy<Exports>(own, {
      get: (_, name) => (isOwn(name) ? own[name] : Reflect.get(globalThis, name)),
      has: (_, name) => (isOwn(name) ? name in own : Reflect.get(globalThis, name) !== undefined),
      // Packages such as nock replace a global only if it is configurable.
      getOwnPropertyDescriptor: (_, name) => descriptorOf(name),
      defineProperty: (_, name, given) => {
        const isAccessor = "get" in given || "set" in given
        const descriptor = isOwn(name) || isAccessor ? given : { ...descriptorOf(name), ...given }
        // Other modules may refer to the new global by its bare name.
        if (typeof name === "string" && /^[\w$]+$/.test(name) && !(name in globalThis))
          this.#builtIns.asHost(() => makeGlobalPerProcess(name))
        if (typeof name === "string" && "value" in descriptor && !keptGlobals.includes(name))
          this.#builtIns.replaceGlobal(name, descriptor.value)
        return Reflect.defineProperty(own, name, descriptor)
      },
    })
    Object.assign(own, { globalThis: globals, global: globals })
    return globals
  }

  get #scope() {
    const { process, console, WebAssembly } = this.#ownGlobals
    return { process, console, WebAssembly, globalThis: this.#globals, global: this.#globals }
  }

  simulated(module: string, name: string): unknown {
    if (module === "process") return this.#ownProcess[name]
    if (module !== "globalThis") return this.#replacedIn(module)?.[name]
    if (Object.hasOwn(this.#ownGlobals, name)) return this.#ownGlobals[name]
    if (!undiciGlobals.includes(name)) return standInGlobals[name]
    if (this.#undici === undefined) {
      const module = { exports: {} }
      // undici reads some of its own globals while it loads.
      this.#undici = module.exports
      undiciScript()({ ...this.#scope, require: this.require, module, exports: module.exports })
      this.#undici = module.exports
    }
    return this.#undici[name]
  }

  onGap(gap: Gap, message: string): void {
    this.gaps.add(gap, message)
  }

  setGlobal(name: string, value: unknown): void {
    this.#ownGlobals[name] = value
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
    ;(this.#ownProcess.argv as string[])[1] = path
    const modules = new Modules(new DiskModules(project, this.os), {
      scope: this.#scope,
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
      if (this.#shutdown === "ending") this.#exit(this.#exitCode)
      this.#shutdown = "ending"
      this.#emit("beforeExit", this.#exitCode)
    })
  }

  get #exitCode(): number {
    return Number((this.#process as NodeJS.Process).exitCode ?? 0)
  }

  handles(error: unknown, promise?: Promise<unknown>): boolean {
    if (this.#hasExited) return this.#uncaught?.isFatal !== true
    this.#uncaught = { error }
    if (this.isServer) this.#drain()
    this.gaps.onUncaught(error)
    if (promise !== undefined && this.#events.listenerCount("unhandledRejection") > 0) {
      // In a tick, an error that the listener throws is an uncaught exception, as in Node.
      process.nextTick(() => this.#events.emit("unhandledRejection", error, promise))
      return true
    }
    try {
      if (this.#events.emit("uncaughtException", error, promise ? "unhandledRejection" : "uncaughtException"))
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
    this.#emit(name, name)
  }

  #isFatal(name: NodeJS.Signals): boolean {
    return name === "SIGKILL" || (this.#events.listenerCount(name) === 0 && !ignoredSignals.includes(name))
  }

  /** `process.emitWarning`, which takes `(warning, type, code)` or `(warning, options)`. It prints nothing. */
  #warn(...[warning, second, third]: unknown[]): void {
    const options = typeof second === "object" ? second : { type: second, code: third }
    const { type, code } = Object(options) as Record<string, unknown>
    const fields = { name: typeof type === "string" ? type : "Warning", ...(typeof code === "string" && { code }) }
    const error = typeof warning === "string" ? Object.assign(new Error(warning), fields) : warning
    process.nextTick(() => this.#emit("warning", error))
  }

  /** `process.loadEnvFile`, which keeps the variables that are already set. */
  #loadEnvFile(path: unknown): void {
    const read = this.os.state(simulatedFs).module.readFileSync as (path: unknown) => Buffer
    Object.assign(this.env, { ...parseEnv(`${read(path)}`), ...this.env })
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

  /** Emits an event through `process.emit`, which packages such as signal-exit replace. */
  #emit(event: string, argument: unknown): void {
    ;(this.#process as EventEmitter).emit(event, argument)
  }

  #exit(code: number, how?: "by-signal"): never {
    if (!this.#hasExited) {
      this.#hasExited = true
      const crash = this.#isStopping && code === 0 ? undefined : this.#uncaught
      // Only the uncaught error explains a crash. A gap that its listener has met since does not.
      if (crash !== undefined) this.gaps.onDeath()
      else if (how === undefined && this.#shutdown === "none") this.gaps.onDeath(code)
      if (how === undefined) this.#emit("exit", code)
      this.close()
      if (crash === undefined) this.#onExit(code)
      else this.#crash(crash.error)
    }
    // `process.exit` does not return. `handles` ignores this error.
    throw new Error("The process has exited.")
  }

  /** Ends the process with an error that the program can neither catch nor listen to. */
  abort(error: unknown): never {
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
