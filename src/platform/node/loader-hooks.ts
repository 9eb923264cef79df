/** Finds the modules of one process: among its files, through the hooks that the process has passed to `module.registerHooks`. */
import { isBuiltin, type RegisterHooksOptions } from "node:module"
import type { ModuleSources, Target } from "./es-modules.ts"
import { type EsModule, type ModuleFiles, sourceError } from "./project.ts"

export const urlOf = ({ path, suffix }: Target): string =>
  (path.startsWith("/") ? `file://${encodeURI(path).replace(/[?#]/g, encodeURIComponent)}` : path) + suffix

const splitSuffix = (url: string): Target => {
  const [, path = "", suffix = ""] = /^(.[^?#]*)(.*)$/s.exec(url) ?? []
  return { path, suffix }
}

/** The inverse of `urlOf`. It also accepts a path. */
export const targetOf = (url: string | URL): Target => {
  const text = String(url)
  if (text.startsWith("/")) return { path: text, suffix: "" }
  const { path, suffix } = splitSuffix(text)
  return { path: text.startsWith("file:") ? decodeURIComponent(new URL(text).pathname) : path, suffix }
}

export const builtInTarget = (name: string): Target => ({ path: `node:${name.replace(/^node:/, "")}`, suffix: "" })

type Step<Result> = (input: string, context: object) => Result
type Hook<Result> = (input: string, context: never, next: never) => Result

/** Calls the hook that was registered last, which may call the earlier ones. */
const chain = <Result>(hooks: readonly (Hook<Result> | undefined)[], last: Step<Result>): Step<Result> =>
  hooks.reduce<Step<Result>>(
    (next, hook) =>
      hook === undefined
        ? next
        : (input, context) =>
            hook(
              input,
              context as never,
              ((given: string, more = {}) => next(given, { ...context, ...more })) as never,
            ),
    last,
  )

interface Loaded {
  readonly format?: string | null | undefined
  readonly source?: unknown
}

export class LoaderHooks implements ModuleSources {
  readonly #files: ModuleFiles
  readonly #hooks = new Set<RegisterHooksOptions>()
  readonly #loaded = new Map<string, Loaded>()
  /** Called before an `import` is resolved. */
  onImport = (): void => {}

  constructor(files: ModuleFiles) {
    this.#files = files
  }

  register(given: RegisterHooksOptions): { readonly deregister: () => void } {
    const hooks = { ...given }
    this.#hooks.add(hooks)
    return { deregister: () => void this.#hooks.delete(hooks) }
  }

  /** Resolves a specifier with the hooks, and with `last` at the end of their chain. */
  resolveWith(
    specifier: string,
    parent: Target,
    how: "require" | "import",
    last: (specifier: string, parent: Target) => Target,
  ): Target {
    if (this.#hooks.size === 0) return last(specifier, parent)
    const resolve = chain<{ readonly url: string }>(
      Array.from(this.#hooks, (hooks) => hooks.resolve),
      (given, context) => {
        const target = last(given, targetOf(Reflect.get(context, "parentURL") ?? urlOf(parent)))
        return { url: urlOf(target), format: this.#formatOf(target) }
      },
    )
    const context = { parentURL: urlOf(parent), conditions: ["node", how, "module-sync"], importAttributes: {} }
    return targetOf(resolve(specifier, context).url)
  }

  resolve(specifier: string, parent: Target): Target {
    if (!isBuiltin(specifier)) this.onImport()
    return this.resolveWith(specifier, parent, "import", (given, from) => this.#resolveImport(given, from))
  }

  #resolveImport(specifier: string, parent: Target): Target {
    if (isBuiltin(specifier)) return builtInTarget(specifier)
    if (specifier.startsWith("data:")) return { path: specifier, suffix: "" }
    const find = ({ path, suffix }: Target) => {
      const found = this.#files.resolve(path, parent.path.startsWith("/") ? parent.path : "/app/", "import")
      return found === undefined ? undefined : { path: found, suffix }
    }
    // A relative specifier is a URL in Node, and a path in TypeScript.
    const asUrl = () => (/^(?:file:|\.{0,2}\/)/.test(specifier) ? URL.parse(specifier, urlOf(parent)) : null)
    const isPlain = !/^file:|.[?#%]/.test(specifier)
    const url = isPlain || /%(?![\da-f]{2})/i.test(specifier) ? null : asUrl()
    const target = (url && find(targetOf(url))) ?? find({ path: specifier, suffix: "" })
    if (target !== undefined) return target
    const site = `${parent.path}${this.#positionOf(specifier, parent)}`
    throw sourceError(Error, `Cannot find module '${specifier}'`, site, "ERR_MODULE_NOT_FOUND")
  }

  #positionOf(specifier: string, { path }: Target): string {
    const lines = path.startsWith("/") && !path.endsWith("/") ? this.#files.source(path).split("\n") : []
    const columns = lines.map((line) => line.replaceAll("'", '"').indexOf(`"${specifier}"`) + 1)
    const line = columns.findIndex((column) => column > 0)
    return line < 0 ? "" : `:${line + 1}:${columns[line]}`
  }

  #formatOf({ path }: Target): string | undefined {
    if (path.startsWith("node:")) return "builtin"
    if (path.endsWith(".json")) return "json"
    if (path.endsWith(".node")) return "addon"
    return path.startsWith("/") && this.#files.compiled(path).outline === undefined ? "commonjs" : "module"
  }

  #read({ path }: Target): string | undefined {
    if (path.startsWith("/")) return this.#files.source(path)
    const [, isBase64, data] = /^data:[^,]*?(;base64)?,(.*)$/s.exec(path) ?? []
    return data && (isBase64 ? `${Buffer.from(data, "base64")}` : decodeURIComponent(data))
  }

  /** The source of a module after the hooks, with its format if they ran. */
  load(target: Target): { readonly source: string; readonly format?: Loaded["format"] } {
    if (this.#hooks.size === 0 && this.#loaded.size === 0) return { source: this.#read(target) ?? "" }
    const url = urlOf(target)
    const load = chain<Loaded>(
      Array.from(this.#hooks, (hooks) => hooks.load),
      (given) => {
        const file = targetOf(given)
        // A hook may be what makes the file valid.
        const format = /\.[cm]?js$|\.json$|^\w+:/.test(file.path) ? this.#formatOf(file) : undefined
        return { format, source: this.#read(file) }
      },
    )
    const { format, source } = this.#loaded.get(url) ?? load(url, { conditions: ["node"], importAttributes: {} })
    this.#loaded.set(url, { format, source })
    return { format, source: typeof source === "string" ? source : `${Buffer.from((source ?? "") as Uint8Array)}` }
  }

  esModule(target: Target): EsModule | undefined {
    const { path, suffix } = target
    if ((path.startsWith("node:") && suffix === "") || path.endsWith(".node")) return undefined
    const { source, format = path.startsWith("data:") ? "module" : undefined } = this.load(target)
    if (format === "builtin" || (format !== "module" && path.endsWith(".json"))) return undefined
    const compiled = this.#files.compiled(path, source, format === "module")
    return compiled.outline && compiled
  }
}
