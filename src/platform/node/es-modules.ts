/**
 * The ES modules of one process. As in Node, a graph of modules is first linked, and then evaluated in depth-first order. Each module
 * has one instance, whether a static `import`, `import()` or `require` reaches it first.
 *
 * One shortcut keeps a start fast, and bundlers take it too. If a package declares `sideEffects: false`, a module that its index
 * re-exports is not evaluated until some module imports one of its names.
 */
import type { Import } from "./compiler-thread.ts"
import { type EsModule, sourceError } from "./project.ts"

export type Exports = Record<string | symbol, unknown>

/** A resolved specifier: the path of a file, or a URL such as `node:fs`. Another query or fragment makes another instance. */
export interface Target {
  readonly path: string
  readonly suffix: string
}

/** Finds the code of modules. */
export interface ModuleSources {
  /** Throws if there is no such module. */
  resolve(specifier: string, parent: Target): Target
  /** Undefined for CommonJS, JSON and Node's own modules. */
  esModule(target: Target): EsModule | undefined
}

/** What the evaluation of a module needs from its process. */
export interface Evaluator {
  /** The variables of a module. */
  scopeOf(target: Target): Omit<Parameters<EsModule["script"]>[0], "__link">
  /** Evaluates a module that is not an ES module, and returns its exports as an ES module sees them. */
  foreign(target: Target, isTranspiled: boolean): Exports
  /** Runs the body of a module. */
  evaluate<A>(module: EsModule, body: () => A): A
}

type Body = Generator<unknown> | AsyncGenerator<unknown>

/** A module in the graph. */
class Instance {
  readonly target: Target
  readonly module: EsModule | undefined
  /** The imported modules, by the number of their statement. They are resolved on first use. */
  readonly resolved: (Instance | undefined)[] = []
  /** The numbers of the imports that must be evaluated. */
  readonly needed = new Set<number>()
  /** The exports that other modules use, whose origins have been linked. */
  readonly requested = new Set<string>()
  /** The import that provides each name of `export *`. It has the name `*` if one of them is CommonJS, whose names are not known yet. */
  stars: ReadonlyMap<string, number> | undefined
  isLinked = false
  namespace: Exports = {}
  bind: (nth: number, namespace: Exports) => void = () => {}
  body: Body | undefined
  hasStarted = false
  /** Set until a top-level `await` in this module or in one of its imports has finished. */
  pending: Promise<unknown> | undefined
  failure: { readonly error: unknown } | undefined

  constructor(target: Target, module: EsModule | undefined) {
    this.target = target
    this.module = module
  }

  get imports(): readonly Import[] {
    return this.module?.outline.imports ?? []
  }
}

const forward = (namespace: Exports, name: string, from: Exports): void => {
  if (name !== "default" && !(name in namespace))
    Object.defineProperty(namespace, name, { get: () => from[name], enumerable: true })
}

/** The graph of modules. Linking runs no code of the program, so it also finds errors before the first run. */
export class ModuleGraph {
  readonly #sources: ModuleSources
  readonly #instances = new Map<string, Instance>()
  /** The modules that have changed since the last call of `link` returned. */
  #changed = new Set<Instance>()

  constructor(sources: ModuleSources) {
    this.#sources = sources
  }

  instanceOf(target: Target, module?: EsModule): Instance {
    const key = `${target.path}\0${target.suffix}`
    const instance = this.#instances.get(key) ?? new Instance(target, module ?? this.#sources.esModule(target))
    this.#instances.set(key, instance)
    return instance
  }

  importOf(instance: Instance, nth: number): Instance {
    const { specifier } = instance.imports[nth] as Import
    instance.resolved[nth] ??= this.instanceOf(this.#sources.resolve(specifier, instance.target))
    return instance.resolved[nth]
  }

  /** Links a module and all its exports. Returns the modules that need more of their imports than before. */
  link(root: Instance): ReadonlySet<Instance> {
    try {
      this.#request(root, ["*"], root)
    } catch (error) {
      // The next attempt must fail too, and must not find a graph that seems complete.
      for (const instance of this.#changed) {
        instance.isLinked = false
        instance.requested.clear()
      }
      throw error
    }
    const changed = this.#changed
    this.#changed = new Set()
    return changed
  }

  #request(instance: Instance, names: readonly string[], importer: Instance): void {
    const { module, requested } = instance
    if (module === undefined) return
    const missing = names.filter((name) => !requested.has(name))
    for (const name of missing) requested.add(name)
    if (missing.length > 0 || !instance.isLinked) this.#changed.add(instance)
    if (!instance.isLinked) {
      instance.isLinked = true
      for (const [nth, { isReexport, isStar, names }] of instance.imports.entries()) {
        const imported = this.importOf(instance, nth)
        if (isStar && this.#starsOf(imported).has("*")) this.#need(instance, nth, ["*"])
        else if (!isReexport || imported.module?.isPure !== true) this.#need(instance, nth, names)
      }
    }
    const { exports } = module.outline
    const stars = this.#starsOf(instance)
    const unknown = missing.find((name) => name !== "*" && !exports.has(name) && !stars.has(name) && !stars.has("*"))
    // TypeScript cannot tell whether a name that it only passes on is a type.
    if (unknown !== undefined && importer.imports.some(({ names }) => names.includes(unknown)))
      throw sourceError(SyntaxError, `${instance.target.path} has no export "${unknown}"`, importer.target.path)
    for (const name of missing.includes("*") ? [...exports.keys(), ...stars.keys()] : missing) {
      const { from, name: original = name } = (exports.has(name) ? exports.get(name) : { from: stars.get(name) }) ?? {}
      if (from !== undefined) this.#need(instance, from, [original])
    }
  }

  #need(instance: Instance, nth: number, names: readonly string[]): void {
    instance.needed.add(nth)
    this.#request(this.importOf(instance, nth), names, instance)
  }

  #starsOf(instance: Instance): ReadonlyMap<string, number> {
    if (instance.stars !== undefined) return instance.stars
    const stars = new Map<string, number>()
    const seen = new Set([instance])
    const collect = (from: Instance, origin?: number): void => {
      for (const [nth, { isStar }] of from.imports.entries()) {
        const next = isStar ? this.importOf(from, nth) : undefined
        if (next === undefined || seen.has(next)) continue
        seen.add(next)
        for (const name of next.module?.outline.exports.keys() ?? ["*"])
          if (name !== "default" && !stars.has(name)) stars.set(name, origin ?? nth)
        collect(next, origin ?? nth)
      }
    }
    collect(instance)
    instance.stars = stars
    return stars
  }
}

export class EsModules {
  readonly #graph: ModuleGraph
  readonly #evaluator: Evaluator
  /** The generators of asynchronous modules that have not reached their body yet. That takes a few microtasks. */
  readonly #starting = new Set<Promise<unknown>>()

  constructor(sources: ModuleSources, evaluator: Evaluator) {
    this.#graph = new ModuleGraph(sources)
    this.#evaluator = evaluator
  }

  /** Implements `import()`. Without a top-level `await`, the modules have been evaluated when it returns. */
  async import(target: Target): Promise<Exports> {
    const root = this.#graph.instanceOf(target)
    if (root.module === undefined) return this.#evaluator.foreign(target, false)
    const changed = this.#link(root)
    if (this.#starting.size > 0) await Promise.all(this.#starting)
    this.#evaluate(root, changed)
    await root.pending
    return root.namespace
  }

  /** Implements `require` for an ES module. `onLinked` receives the exports before the evaluation, which a cycle may need. */
  require(module: EsModule, onLinked: (exports: Exports) => void): Exports {
    const root = this.#graph.instanceOf({ path: module.path, suffix: "" }, module)
    const changed = this.#link(root)
    if (root.pending || [...changed].some((each) => each.pending || (each.module?.outline.isAsync && !each.hasStarted)))
      throw Object.assign(new Error(`require() cannot load ${module.path}, because of a top-level await`), {
        code: "ERR_REQUIRE_ASYNC_MODULE",
      })
    onLinked(root.namespace)
    this.#evaluate(root, changed)
    return root.namespace
  }

  /** Links a graph, creates the variables of its new modules, and connects their imports. */
  #link(root: Instance): Set<Instance> {
    const changed = new Set(this.#graph.link(root))
    // An earlier load may have linked modules that it has not evaluated, because it is still running or has failed.
    for (const instance of changed.add(root)) {
      if (instance.body === undefined) this.#instantiate(instance)
      for (const nth of instance.needed) {
        const imported = this.#graph.importOf(instance, nth)
        if (imported.module !== undefined && !imported.hasStarted) changed.add(imported)
      }
    }
    for (const instance of changed) {
      for (const nth of instance.needed) {
        const imported = this.#graph.importOf(instance, nth)
        if (imported.module !== undefined) instance.bind(nth, imported.namespace)
        else if (imported.target.path.startsWith("node:"))
          instance.bind(nth, this.#evaluator.foreign(imported.target, false))
      }
      for (const [name, nth] of instance.stars ?? [])
        if (name !== "*" && instance.needed.has(nth))
          forward(instance.namespace, name, this.#graph.importOf(instance, nth).namespace)
    }
    return changed
  }

  #instantiate(instance: Instance): void {
    const __link = (namespace: Exports, bind: Instance["bind"]) => {
      // Compiled CommonJS checks this flag before it uses `default` as the default export.
      if (!("__esModule" in namespace)) Object.defineProperty(namespace, "__esModule", { value: true })
      instance.namespace = Object.defineProperty(namespace, Symbol.toStringTag, { value: "Module" })
      instance.bind = bind
    }
    instance.body = instance.module?.script({ ...this.#evaluator.scopeOf(instance.target), __link }) as Body
    const paused = instance.body.next()
    if (!("then" in paused)) return
    this.#starting.add(paused)
    void paused.then(() => this.#starting.delete(paused))
  }

  /** Evaluates the imports of a module, and then its body. It removes the modules that it visits from `unvisited`. */
  #evaluate(instance: Instance, unvisited: Set<Instance>): void {
    if (instance.failure !== undefined) throw instance.failure.error
    if (!unvisited.delete(instance)) return
    const module = instance.module as EsModule
    const isFirst = !instance.hasStarted
    instance.hasStarted = true
    const runBody = () => (isFirst ? this.#evaluator.evaluate(module, () => instance.body?.next()) : undefined)
    try {
      const waits = [instance.pending, ...this.#evaluateImports(instance, unvisited, isFirst)].filter(Boolean)
      const result = waits.length > 0 ? Promise.all(waits).then(runBody) : runBody()
      if (result === undefined || !("then" in result)) return
      instance.pending = result
      result.then(
        () => {
          if (instance.pending === result) instance.pending = undefined
        },
        (error: unknown) => {
          instance.failure = { error }
        },
      )
    } catch (error) {
      if (isFirst) instance.failure = { error }
      throw error
    }
  }

  /** Returns the evaluations that have not finished. */
  #evaluateImports(instance: Instance, unvisited: Set<Instance>, isFirst: boolean): readonly unknown[] {
    return instance.imports.map(({ isStar }, nth) => {
      if (!instance.needed.has(nth)) return undefined
      const imported = this.#graph.importOf(instance, nth)
      const isNew = isFirst || unvisited.has(imported)
      if (imported.module !== undefined) this.#evaluate(imported, unvisited)
      if (!isFirst) return isNew ? imported.pending : undefined
      const namespace = imported.module
        ? imported.namespace
        : this.#evaluator.foreign(imported.target, instance.module?.isTranspiled === true)
      instance.bind(nth, namespace)
      if (isStar && instance.stars?.has("*"))
        for (const name of Object.keys(namespace)) forward(instance.namespace, name, namespace)
      return imported.pending
    })
  }
}
