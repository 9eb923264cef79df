/** The modules of one project. A file is resolved and compiled once, for all processes and runs. */
import { realpathSync, statSync } from "node:fs"
import { createRequire, SourceMap } from "node:module"
import { dirname, posix, resolve } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { decodeSource, formatFileError } from "#simulator/files"
import { addProgramFile, addSourceMap, outsideSandbox } from "#simulator/world"
import { compile, compiler, type ModuleWrapper, processScope } from "./compiler.ts"
import type { ModuleInterface } from "./compiler-thread.ts"
import { readHostFile } from "./project-files.ts"
import {
  assignmentsIn,
  attempt,
  dynamicImport,
  hostPath,
  isCommonJs,
  isInPackage,
  type Manifest,
  manifestOf,
  programPath,
  projectRoot,
} from "./source-files.ts"

// TypeScript that compiles to CommonJS uses `require` and `__dirname` beside `import`.
const moduleScope = [...processScope, "require", "__filename", "__dirname", "__load"] as const
const commonJsScope = [...moduleScope, "module", "exports"] as const
const esScope = [...moduleScope, "__meta", "__link"] as const

export type ModuleScope = Readonly<Record<(typeof moduleScope)[number], unknown>>

/** The code of a file, as the tracker of built-in objects needs it. */
export interface FileCode {
  readonly path: string
  readonly code: string
  /** The properties that it assigns to by name, such as `Date.now`. */
  readonly assigned: readonly string[]
}

interface CommonJs extends FileCode {
  readonly outline?: undefined
  readonly script: ModuleWrapper<(typeof commonJsScope)[number]>
}

export interface EsModule extends FileCode {
  readonly outline: ModuleInterface
  readonly script: ModuleWrapper<(typeof esScope)[number]>
  /** Whether its package declares `sideEffects: false`. */
  readonly isPure: boolean
  /** Whether it is meant to run as CommonJS, where `__esModule` marks the modules that have a default export. */
  readonly isTranspiled: boolean
}

export type CompiledModule = CommonJs | EsModule

/** An error in a program's source. `site` is its path, with a line and a column if they are known. */
export const sourceError = (Type: ErrorConstructor, text: string, site: string, code?: string): Error =>
  Object.assign(new Type(`${text} at ${site}`), { site }, code && { code })

/** The text of a module. As in Node, one that cannot be decoded has a syntax error. */
export const sourceOf = (bytes: Uint8Array, path: string): string => {
  try {
    return decodeSource(bytes)
  } catch (error) {
    throw sourceError(SyntaxError, formatFileError(error), path)
  }
}

const remember = <Key, Value>(known: Map<Key, Value>, key: Key, compute: () => Value): Value => {
  if (!known.has(key)) known.set(key, outsideSandbox(compute))
  return known.get(key) as Value
}

/** Appends a source map to the code of a user's file, so that a debugger finds the file's breakpoints. By default, no line has moved. */
const forDebugger = (code: string, file: string, map?: string): string => {
  if (isInPackage(file)) return code
  const given = map === undefined ? undefined : (JSON.parse(map) as { sources: string[]; mappings: string })
  const url = pathToFileURL(file)
  const sources = (given?.sources ?? ["source"]).map(
    (each) => (each === "source" ? url : (URL.parse(each, url.href) ?? url)).href,
  )
  // Generated code has one more line at its start.
  const mappings = given === undefined ? `AAAA${";AACA".repeat(code.split("\n").length)}` : `;${given.mappings}`
  const json = JSON.stringify({ version: 3, names: [], ...given, sources, mappings })
  return `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(json).toString("base64")}`
}

/** The number of generated scripts for each path. Several projects, or a loader hook, can give one path several sources. */
const scripts = new Map<string, number>()

/** Where a loader finds its modules: in the project, or on a node's disk. */
export type ModuleFiles = Pick<Project, "resolve" | "source"> & {
  compiled(path: string, source?: string, isModule?: boolean): CompiledModule
}

/** Its methods take and return the paths that programs see. */
export class Project {
  static readonly #all = new Map<string, Project>()
  readonly root: string
  readonly #resolved = new Map<string, string | undefined>()
  readonly #sources = new Map<string, string>()
  /** The compiled forms of each file, by source, because a loader hook may change that. A function throws the error of a source. */
  readonly #compiled = new Map<string, Map<string, CompiledModule | (() => never)>>()

  private constructor(root: string) {
    this.root = root
    compiler()
  }

  /** The project that contains a folder of the host. */
  static around(folder: string): Project {
    const root = projectRoot(realpathSync(folder))
    return remember(Project.#all, root, () => new Project(root))
  }

  onHost(path: string): string {
    return hostPath(this.root, path) ?? path
  }

  /** Resolves a specifier as `require` or `import` does in the module `parent`. TypeScript's rules apply too, except in CommonJS. */
  resolve(specifier: string, parent: string, how: "require" | "import"): string | undefined {
    const isPlain = how === "require" && !/\.[cm]?tsx?$/.test(parent)
    return remember(this.#resolved, `${how} ${isPlain} ${posix.dirname(`${parent}.`)}\0${specifier}`, () => {
      const request = specifier.startsWith("/") ? hostPath(this.root, specifier) : specifier
      const from = hostPath(this.root, parent)
      // Other paths exist only on the simulated disk.
      if (request === undefined || from === undefined) return undefined
      const folder = dirname(`${from}.`)
      const asNode = () => {
        if (how === "require") return createRequire(from).resolve(request)
        const file = resolve(folder, request)
        return /^[./]/.test(specifier) && statSync(file).isFile() ? realpathSync(file) : undefined
      }
      const asTypeScript = () => {
        const response = compiler()("resolve", request, folder, how === "import" ? "import-statement" : "require-call")
        return "value" in response ? response.value : undefined
      }
      const file = attempt(asNode) ?? (isPlain ? undefined : asTypeScript())
      return file && programPath(this.root, file)
    })
  }

  source(path: string): string {
    return remember(this.#sources, path, () => sourceOf(readHostFile(this.onHost(path), path), path))
  }

  /**
   * Compiles a module, or throws its syntax error. `isModule` says that it is an ES module, whatever its name.
   * A file that a program has written has the `manifest` from its disk.
   */
  compiled(path: string, source = this.source(path), isModule = false, manifest?: Manifest): CompiledModule {
    const key = manifest === undefined ? path : `${path}\0${manifest.type} ${manifest.sideEffects}`
    const bySource = remember(this.#compiled, key, () => new Map<string, CompiledModule | (() => never)>())
    const compiled = remember(bySource, source, () => this.#compile(path, source, isModule, manifest))
    return typeof compiled === "function" ? compiled() : compiled
  }

  #compile(path: string, source: string, isModule: boolean, given?: Manifest): CompiledModule | (() => never) {
    const file = this.onHost(path)
    const manifest = given ?? manifestOf(file)
    const failing = (text: string, position: string) => () => {
      throw sourceError(SyntaxError, text, `${path}${position}`)
    }
    addProgramFile(path, file)
    if (!isModule && isCommonJs(file, source, manifest)) {
      const code = source.replace(dynamicImport, "__load")
      try {
        return {
          path,
          code,
          assigned: assignmentsIn(code),
          script: compile(forDebugger(code, file), path, commonJsScope),
        }
      } catch (error) {
        // The stack of a syntax error starts with its path and line.
        const { message, stack = "" } = error as Error
        return failing(message, /^:\d+/.exec(stack.slice(path.length))?.[0] ?? "")
      }
    }
    const response = compiler()("compile", file, source, given === undefined)
    if ("failure" in response) return failing(response.failure.text, response.failure.position)
    const { code, map, outline, assigned } = response.value
    const filename = this.#addScript(path, map)
    const mapped = forDebugger(code, file, map)
    if (outline === undefined) return { path, code, assigned, script: compile(mapped, filename, commonJsScope) }
    const { type, sideEffects } = manifest
    const isPure = isInPackage(file) && (sideEffects === false || String(sideEffects) === "")
    const isTranspiled = type !== "module" && !/\.m[jt]s$/.test(file)
    return { path, code, assigned, outline, isPure, isTranspiled, script: compile(mapped, filename, esScope) }
  }

  /** Returns a name for the script that was generated from a file, under which stack traces find its source map. */
  #addScript(original: string, text: string): string {
    const [file, nth] = [this.onHost(original), (scripts.get(original) ?? 0) + 1]
    scripts.set(original, nth)
    // The name keeps the folder, because packages such as pino resolve modules from the file of their caller.
    const filename = `${original}?${nth}`
    let map: SourceMap | undefined
    addSourceMap(filename, (line, column) => {
      map ??= new SourceMap(JSON.parse(text))
      // The generated code has one more line at its start.
      const entry = map.findEntry(line - 2, column - 1)
      if (!("originalSource" in entry) || entry.generatedLine !== line - 2) return undefined
      const { originalSource: url, originalLine, originalColumn } = entry
      const source = (url !== "source" && attempt(() => fileURLToPath(new URL(url, pathToFileURL(file))))) || file
      const path = source === file ? original : programPath(this.root, source)
      addProgramFile(path, source)
      return `${path}:${originalLine + 1}:${originalColumn + 1}`
    })
    return filename
  }
}
