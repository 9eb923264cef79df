/**
 * The modules on a node's disk. The disk starts as a copy of the project, whose files are resolved and compiled once for all runs.
 * Only where a program has written, moved or removed a file does this loader follow Node's rules on the disk itself.
 */
import { posix } from "node:path"
import { Directory, Inode } from "#simulator/world"
import type { OperatingSystem } from "./os.ts"
import { packageFoldersOf } from "./posix.ts"
import { type CompiledModule, type ModuleFiles, type Project, sourceOf } from "./project.ts"
import { changeAt, reach } from "./project-files.ts"
import type { Manifest } from "./source-files.ts"

type How = "require" | "import"

const extensions = [".js", ".json", ".node"]
const asFile = (path: string) => ["", ...extensions].map((extension) => path + extension)
const asIndex = (path: string) => extensions.map((extension) => `${path}/index${extension}`)

const isPath = (specifier: string): boolean => /^(?:\/|\.\.?(?:\/|$))/.test(specifier)
/** Whether a specifier, such as `.` or `./lib/`, can only name a folder. */
const isFolder = (specifier: string): boolean => /(?:^|\/)\.{0,2}$/.test(specifier)

/** Splits `@scope/name/file` into the package and the key for its `exports`. */
const partsOf = (specifier: string): readonly [name: string, key: string] => {
  const [, name = "", rest] = /^((?:@[^/]+\/)?[^/]*)(.*)$/s.exec(specifier) ?? []
  return [name, `.${rest}`]
}

/** The first target of `exports` or `imports` whose conditions are met. */
const targetIn = (value: unknown, how: How): string | null | undefined => {
  if (typeof value !== "object" || value === null) return value as string | null | undefined
  return Object.entries(value)
    .filter(([key]) => Array.isArray(value) || [how, "node", "module-sync", "default"].includes(key))
    .map(([, each]) => targetIn(each, how))
    .find((target) => target !== undefined)
}

/** Looks a key up in `exports` or `imports`. Of several patterns, the one with the longest start applies, and then the longest one. */
const mapped = (map: unknown, key: string, how: How): string | null | undefined => {
  const table = (Object.keys(Object(map)).some((each) => /^[.#]/.test(each)) ? map : { ".": map }) as object
  if (Object.hasOwn(table, key)) return targetIn(Reflect.get(table, key), how)
  const patterns = Object.entries(table).sort(([a], [b]) => b.indexOf("*") - a.indexOf("*") || b.length - a.length)
  for (const [pattern, value] of patterns) {
    const [start = "", end] = pattern.split("*")
    if (end !== undefined && key.startsWith(start) && key.endsWith(end))
      return targetIn(value, how)?.replaceAll("*", key.slice(start.length, key.length - end.length))
  }
  return undefined
}

/** The files of one process. Loading a module takes no time, and has no entry in the trace. */
export class DiskModules implements ModuleFiles {
  readonly #project: Project
  readonly #os: OperatingSystem
  /** As in Node, a process remembers what it has found. */
  readonly #found = new Map<string, string>()

  constructor(project: Project, os: OperatingSystem) {
    this.#project = project
    this.#os = os
  }

  get #root(): Directory {
    return this.#os.disk.device.image.root
  }

  resolve(specifier: string, parent: string, how: How): string | undefined {
    const key = `${how} ${parent}\0${specifier}`
    const path = this.#found.get(key) ?? this.#resolve(specifier, parent, how)
    if (path !== undefined) this.#found.set(key, path)
    return path
  }

  #resolve(specifier: string, parent: string, how: How): string | undefined {
    const inProject = this.#project.resolve(specifier, parent, how)
    // No program has used the disk yet.
    if (this.#root.cached.size === 0) return inProject
    const folder = posix.dirname(`${parent}.`)
    const kept = inProject !== undefined && changeAt(this.#root, inProject) !== undefined ? inProject : undefined
    if (kept !== undefined && !this.#mayBeShadowed(specifier, folder)) return kept
    return this.#search(specifier, folder, how) ?? kept
  }

  /** Whether a program has written a file that Node would look at for this specifier. */
  #mayBeShadowed(specifier: string, folder: string): boolean {
    const [name] = partsOf(specifier)
    const places = isPath(specifier)
      ? [posix.resolve(folder, specifier)]
      : packageFoldersOf(folder).flatMap((each) => [`${each}/${name}`, `${each}/${specifier}`])
    return places
      .filter((path) => changeAt(this.#root, posix.dirname(path)) instanceof Directory)
      .flatMap((path) => [...asFile(path), `${path}/package.json`, ...asIndex(path)])
      .some((path) => changeAt(this.#root, path) instanceof Inode)
  }

  /** Node's algorithm, on the disk. */
  #search(specifier: string, folder: string, how: How): string | undefined {
    const firstFile = (...paths: readonly string[]) => paths.find((path) => this.#fileAt(path) !== undefined)
    const mainOf = (path: string) => {
      const { main } = this.#manifestIn(path) ?? {}
      const given = typeof main === "string" ? [posix.resolve(path, main)] : []
      return firstFile(...given.flatMap((each) => [...asFile(each), ...asIndex(each)]), ...asIndex(path))
    }
    const fileAt = (path: string) =>
      isFolder(specifier) ? undefined : firstFile(...(how === "import" ? [path] : asFile(path)))
    const at = (path: string) => fileAt(path) ?? (how === "import" ? undefined : mainOf(path))
    const inMap = (root: string, map: unknown, key: string) => {
      const target = mapped(map, key, how)
      if (typeof target !== "string") return undefined
      return isPath(target) ? firstFile(posix.resolve(root, target)) : this.#search(target, root, how)
    }

    if (isPath(specifier)) return at(posix.resolve(folder, specifier))
    const [name, key] = partsOf(specifier)
    const [scope, own] = this.#scopeOf(folder)
    if (specifier.startsWith("#")) return inMap(scope, own.imports, specifier)
    if (own.name === name && own.exports) return inMap(scope, own.exports, key)
    for (const packages of packageFoldersOf(folder)) {
      const root = `${packages}/${name}`
      const { exports } = this.#manifestIn(root) ?? {}
      if (exports) return inMap(root, exports, key)
      const found = key === "." && how === "import" ? mainOf(root) : at(posix.resolve(packages, specifier))
      if (found !== undefined) return found
    }
    return undefined
  }

  #fileAt(path: string): Inode | undefined {
    const node = reach(this.#root, path, this.#os.deployment)
    return node instanceof Inode ? node : undefined
  }

  #manifestIn(folder: string): Manifest | undefined {
    const file = this.#fileAt(`${folder}/package.json`)
    return file && JSON.parse(sourceOf(file.cached(), `${folder}/package.json`))
  }

  /** The nearest folder with a package.json, and that file's contents. */
  #scopeOf(folder: string): readonly [string, Manifest] {
    const manifest = this.#manifestIn(folder)
    const isLast = folder === "/" || posix.basename(folder) === "node_modules"
    return manifest !== undefined || isLast ? [folder, manifest ?? {}] : this.#scopeOf(posix.dirname(folder))
  }

  source(path: string): string {
    const file = changeAt(this.#root, path)
    if (file === "none") return this.#project.source(path)
    if (file instanceof Inode) return sourceOf(file.cached(), path)
    throw Object.assign(new Error(`ENOENT: no such file or directory, open '${path}'`), { code: "ENOENT", path })
  }

  compiled(path: string, source = this.source(path), isModule = false): CompiledModule {
    const isWritten = path.startsWith("/") && changeAt(this.#root, path) !== "none"
    return this.#project.compiled(path, source, isModule, isWritten ? this.#scopeOf(posix.dirname(path))[1] : undefined)
  }
}
