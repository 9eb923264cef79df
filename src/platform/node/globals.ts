/** The `globalThis` of one process of a plain program. */
import { makeGlobalPerProcess } from "#simulator/world"
import type { BuiltIns } from "./built-ins.ts"
import { processScope } from "./compiler.ts"
import type { Exports } from "./es-modules.ts"
import { undiciScript } from "./internals.ts"
import { standInGlobals } from "./stand-ins.ts"

/** The globals that come from undici, Node's HTTP client. Each process loads its own copy on first use. */
export const undiciGlobals = [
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

export class ProcessGlobals {
  /** The properties that the program has set on its `globalThis`. */
  readonly own: Exports = {}
  readonly #globalThis: Exports
  readonly #require: (specifier: string) => unknown
  readonly #builtIns: () => BuiltIns
  #undici: Exports | undefined

  /** `builtIns` is a function, because they are created after the globals. */
  constructor(process: unknown, require: (specifier: string) => unknown, builtIns: () => BuiltIns) {
    this.#require = require
    this.#builtIns = builtIns
    this.#globalThis = this.#create(process)
  }

  /** A `globalThis` that keeps what the program stores in it. Libraries keep their singletons under symbols, so it hides the host's. */
  #create(process: unknown): Exports {
    const own = Object.assign(this.own, {
      process,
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
          this.#builtIns().asHost(() => makeGlobalPerProcess(name))
        if (typeof name === "string" && "value" in descriptor && !keptGlobals.includes(name))
          this.#builtIns().replaceGlobal(name, descriptor.value)
        return Reflect.defineProperty(own, name, descriptor)
      },
    })
    Object.assign(own, { globalThis: globals, global: globals })
    return globals
  }

  /** The globals that each module of the process gets as variables. */
  get scope() {
    const { process, console, WebAssembly } = this.own
    return { process, console, WebAssembly, globalThis: this.#globalThis, global: this.#globalThis }
  }

  /** The process's own version of a global, if it has one. */
  simulated(name: string): unknown {
    if (Object.hasOwn(this.own, name)) return this.own[name]
    if (!undiciGlobals.includes(name)) return standInGlobals[name]
    if (this.#undici === undefined) {
      const module = { exports: {} }
      // undici reads some of its own globals while it loads.
      this.#undici = module.exports
      undiciScript()({ ...this.scope, require: this.#require, module, exports: module.exports })
      this.#undici = module.exports
    }
    return this.#undici[name]
  }
}
