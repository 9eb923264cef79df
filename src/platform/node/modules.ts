/**
 * The module loader of one process, and its `node:module`. Each file is evaluated at most once, however the process reaches it.
 *
 * `require` takes the same steps as in Node, so packages that replace one of them, such as `Module.prototype.require`, work too.
 */
import RealModule, { isBuiltin, type RegisterHooksOptions } from "node:module"
import { posix } from "node:path"
import { callSiteHere, refuse } from "#simulator/world"
import type { processScope } from "./compiler.ts"
import { EsModules, type Exports, ModuleGraph, type Target } from "./es-modules.ts"
import { builtInTarget, LoaderHooks, targetOf, urlOf } from "./loader-hooks.ts"
import { loadAddon } from "./not-simulated.ts"
import { packageFoldersOf } from "./posix.ts"
import { type FileCode, type ModuleFiles, type ModuleScope, Project } from "./project.ts"
import { programPath } from "./source-files.ts"

export interface MainModule {
  readonly project: Project
  readonly path: string
}

/** Compiles a program and its static imports, from its path on the host. Returns the first error as one line if that fails. */
export const mainModule = (folder: string, file: string): MainModule | string => {
  const project = Project.around(folder)
  const path = project.resolve(programPath(project.root, file), "/app/", "require")
  if (path === undefined) return `there is no module ${file}`
  try {
    const graph = new ModuleGraph(new LoaderHooks(project))
    graph.link(graph.instanceOf({ path, suffix: "" }))
    return { project, path }
  } catch (error) {
    const { message, site } = error as Error & { readonly site?: string }
    if (site === undefined) throw error
    return message.slice(0, -site.length) + project.onHost(site)
  }
}

/** What modules get from their process. */
export interface ModuleHost {
  readonly scope: Readonly<Record<(typeof processScope)[number], unknown>>
  /** Loads one of Node's own modules. */
  readonly require: (specifier: string) => unknown
  /** Runs the body of a file. */
  readonly evaluate: <A>(code: FileCode, body: () => A) => A
}

const ignored = () => {}

/** The other exports of `node:module`. Those that are not listed would change the host's loader, so they are refused. */
const otherExports = {
  ...Object.fromEntries(
    Object.entries(RealModule).map(([name, value]) => [
      name,
      typeof value !== "function" ||
      ["isBuiltin", "SourceMap", "findSourceMap", "getSourceMapsSupport", "stripTypeScriptTypes"].includes(name)
        ? value
        : () => refuse(`${name} of node:module`),
    ]),
  ),
  _nodeModulePaths: packageFoldersOf,
  wrap: RealModule.wrap,
  enableCompileCache: () => ({ status: RealModule.constants.compileCacheStatus.DISABLED }),
  flushCompileCache: ignored,
  getCompileCacheDir: ignored,
  setSourceMapsSupport: ignored,
}

interface ResolveOptions {
  readonly paths?: readonly string[]
}

/** Creates the class of `node:module` for one process. */
const moduleClass = (files: ModuleFiles, host: ModuleHost, hooks: LoaderHooks, loader: Modules) => {
  class Module {
    static Module = Module
    static globalPaths = []
    static _pathCache = Object.create(null)
    /** The modules by path, which is also `require.cache`. */
    static _cache: Record<string, Module | undefined> = Object.create(null)
    static _extensions: Record<string, (module: Module, filename: string) => void> = {
      ".js": (module, path) => module._compile(hooks.load({ path, suffix: "" }).source, path),
      ".json": (module, path) => {
        module.exports = JSON.parse(hooks.load({ path, suffix: "" }).source)
      },
      ".node": (_, path) => loadAddon(path),
    }
    static main: Module | undefined

    id: string
    path: string
    exports: unknown = {}
    filename: string | null = null
    loaded = false
    children: Module[] = []
    paths: string[] = []
    parent: Module | null

    constructor(id = "", parent: Module | null = null) {
      this.id = id
      this.path = posix.dirname(id)
      this.parent = parent
      parent?.children?.push(this)
    }

    /** A module that has a `require`, but is not evaluated as CommonJS. */
    static at(filename: string): Module {
      return Object.assign(new Module(filename), { filename, paths: packageFoldersOf(posix.dirname(`${filename}.`)) })
    }

    static _resolveFilename(request: string, parent?: Module | null, _isMain?: boolean, options?: ResolveOptions) {
      if (isBuiltin(request)) return request
      const from = options?.paths?.map((folder) => `${posix.resolve(folder)}/`) ?? [parent?.filename ?? "/app/"]
      const find = (specifier: string) => from.map((each) => files.resolve(specifier, each, "require")).find(Boolean)
      // A program may have added folders and extensions.
      const others = () => [
        ...(/^[./]/.test(request) ? [] : (parent?.paths ?? [])).map((folder) => posix.join(folder, request)),
        ...Object.keys(Module._extensions).map((extension) => request + extension),
      ]
      const path = find(request) ?? others().map(find).find(Boolean)
      if (path !== undefined) return path
      throw Object.assign(new Error(`Cannot find module '${request}'`), {
        code: "MODULE_NOT_FOUND",
        requireStack: from,
      })
    }

    static _load(request: string, parent?: Module | null, isMain = false): unknown {
      const from = { path: parent?.filename ?? "/app/", suffix: "" }
      const { path } = hooks.resolveWith(request, from, "require", (specifier) => {
        const filename = Module._resolveFilename(
          specifier.startsWith("file:") ? targetOf(specifier).path : specifier,
          parent,
          isMain,
        )
        return isBuiltin(filename) ? builtInTarget(filename) : { path: filename, suffix: "" }
      })
      return isBuiltin(path) ? host.require(path) : Module.evaluate(path, parent, isMain)
    }

    /** Loads a file whose path is resolved. */
    static evaluate(path: string, parent?: Module | null, isMain = false): unknown {
      const cached = Module._cache[path]
      if (cached !== undefined) return cached.exports
      const module = new Module(path, parent)
      if (isMain) Module.main = Object.assign(module, { id: "." })
      Module._cache[path] = module
      try {
        module.load(path)
      } catch (error) {
        delete Module._cache[path]
        throw error
      }
      return module.exports
    }

    static createRequire = (url: string | URL) => requireOf(Module.at(targetOf(url).path))
    static registerHooks = (given: RegisterHooksOptions) => hooks.register(given)
    static syncBuiltinESMExports = () => loader.syncBuiltIns()

    /** Its hooks would run on another thread. They affect only later imports, so a program without any can continue. */
    static register = (): void => {
      const site = callSiteHere()
      hooks.onImport = () =>
        refuse(
          "register of node:module",
          "its hooks are not simulated, so use registerHooks, or turn that feature off in the test",
          { site },
        )
    }

    require(specifier: string): unknown {
      return Module._load(specifier, this, false)
    }

    load(filename: string): void {
      this.filename = filename
      this.paths = packageFoldersOf(posix.dirname(filename))
      const { _extensions: extensions } = Module
      ;(extensions[posix.extname(filename)] ?? extensions[".js"])?.(this, filename)
      this.loaded = true
    }

    _compile(source: string, filename: string): void {
      const compiled = files.compiled(filename, source)
      if (compiled.outline === undefined) {
        const scope = loader.scopeOf({ path: filename, suffix: "" }, requireOf(this))
        host.evaluate(compiled, () => compiled.script({ ...scope, module: this, exports: this.exports }))
        return
      }
      const namespace = loader.esModules.require(compiled, (exports) => {
        this.exports = exports
      })
      if ("module.exports" in namespace) this.exports = namespace["module.exports"]
    }
  }

  const requireOf = (module: Module) => {
    const resolve = (specifier: string, options?: ResolveOptions) =>
      Module._resolveFilename(specifier, module, false, options)
    return Object.assign((specifier: string) => module.require(specifier), {
      resolve: Object.assign(resolve, { paths: (specifier: string) => (isBuiltin(specifier) ? null : module.paths) }),
      cache: Module._cache,
      extensions: Module._extensions,
      main: Module.main,
    })
  }

  // Named imports see only enumerable properties.
  for (const name of ["_load", "_resolveFilename"]) Object.defineProperty(Module, name, { enumerable: true })
  return Object.assign(Module, { ...otherExports, ...Module })
}

/** Copies the exports of CommonJS to a namespace. They are `live` for code that is meant to be compiled to CommonJS itself. */
const fillNamespace = (namespace: Exports, exports: Exports, isLive: boolean): Exports => {
  const hasDefault = isLive && Boolean(exports?.__esModule)
  for (const name of Object(exports) === exports ? Object.getOwnPropertyNames(exports) : []) {
    const { enumerable = false, ...own } = Object.getOwnPropertyDescriptor(exports, name) ?? {}
    // Some getters load a module or print a warning.
    const copy = isLive || !("value" in own) ? { get: () => exports[name] } : { value: own.value }
    Object.defineProperty(namespace, name, { ...copy, enumerable, configurable: true })
  }
  return hasDefault
    ? namespace
    : Object.defineProperty(namespace, "default", { value: exports, enumerable: true, configurable: true })
}

export class Modules {
  readonly esModules: EsModules
  /** The exports of `node:module`. */
  readonly Module: ReturnType<typeof moduleClass>
  readonly #host: ModuleHost
  readonly #hooks: LoaderHooks
  /** The namespaces of CommonJS and of Node's own modules. */
  readonly #namespaces = new Map<string, Exports>()

  constructor(files: ModuleFiles, host: ModuleHost) {
    this.#host = host
    this.#hooks = new LoaderHooks(files)
    this.Module = moduleClass(files, host, this.#hooks, this)
    this.esModules = new EsModules(this.#hooks, {
      scopeOf: (target) => ({ ...this.scopeOf(target), __meta: this.#metaOf(target) }),
      foreign: (target, isTranspiled) => this.#namespaceOf(target, isTranspiled),
      evaluate: host.evaluate,
    })
  }

  /** Evaluates the main module, and returns its default export. */
  async run(path: string): Promise<unknown> {
    const target = { path, suffix: "" }
    const isEsModule = this.#hooks.esModule(target) !== undefined
    if (isEsModule) this.Module.main = this.Module.at(path)
    const exports = isEsModule ? await this.esModules.import(target) : this.Module.evaluate(path, null, true)
    return Object(exports).default ?? exports
  }

  /** Implements `import(specifier)` in the module `parent`. */
  async import(specifier: string | URL, parent: Target): Promise<unknown> {
    // The caller continues before the module is evaluated.
    await undefined
    return this.esModules.import(this.#hooks.resolve(String(specifier), parent))
  }

  scopeOf(target: Target, require: unknown = this.Module.createRequire(target.path)): ModuleScope {
    return {
      ...this.#host.scope,
      require,
      __filename: target.path,
      __dirname: posix.dirname(target.path),
      __load: (specifier: string | URL) => this.import(specifier, target),
    }
  }

  /** Updates the named imports of Node's own modules, after a program has replaced some of their functions. */
  syncBuiltIns(): void {
    for (const [path, namespace] of this.#namespaces)
      if (isBuiltin(path)) fillNamespace(namespace, this.#host.require(path) as Exports, false)
  }

  #metaOf(target: Target): object {
    return {
      url: urlOf(target),
      filename: target.path,
      dirname: posix.dirname(target.path),
      main: target.path === this.Module.main?.filename,
      // A path resolves even if there is no such file.
      resolve: (specifier: string) =>
        /^\.{0,2}\//.test(specifier)
          ? new URL(specifier, urlOf(target)).href
          : urlOf(this.#hooks.resolve(specifier, target)),
    }
  }

  #namespaceOf({ path }: Target, isTranspiled: boolean): Exports {
    const isOwn = isBuiltin(path)
    const key = isTranspiled && !isOwn ? `transpiled ${path}` : path
    const known = this.#namespaces.get(key)
    if (known !== undefined) return known
    const exports = (isOwn ? this.#host.require(path) : this.Module.evaluate(path, this.Module.main)) as Exports
    const namespace = fillNamespace(Object.create(Object.getPrototypeOf(exports ?? {})), exports, key !== path)
    // A cycle sees exports that are not complete yet.
    if (this.Module._cache[path]?.loaded !== false) this.#namespaces.set(key, namespace)
    return namespace
  }
}
