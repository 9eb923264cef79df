/** How the files of a program on the host are named and classified. The compiler's thread imports this file, so it imports only Node and the reader of files. */
import { existsSync } from "node:fs"
import { dirname, extname, isAbsolute, join, posix, relative, sep } from "node:path"
import { compileFunction } from "node:vm"
import { ContentError, readSource } from "#simulator/files"

/** The result of a call, or undefined if it throws. */
export const attempt = <A>(call: () => A): A | undefined => {
  try {
    return call()
  } catch {
    return undefined
  }
}

/** The nearest folder, at or above `folder`, that contains one of these entries. */
const nearest = (folder: string, ...names: readonly string[]): string | undefined => {
  if (names.some((name) => existsSync(join(folder, name)))) return folder
  return dirname(folder) === folder ? undefined : nearest(dirname(folder), ...names)
}

/** The folder of the project that contains `folder`. In a monorepo, the lock file marks the root of all workspaces. */
export const projectRoot = (folder: string): string =>
  nearest(folder, "package-lock.json", "pnpm-lock.yaml", "yarn.lock", "bun.lock") ?? packageRoot(folder)

/** The folder of the package that contains `folder`, in which `npm run` starts its scripts. */
export const packageRoot = (folder: string): string => nearest(folder, "package.json") ?? folder

/** The nearest tsconfig.json above a file. */
export const tsconfigOf = (file: string): string | undefined => {
  const folder = nearest(dirname(file), "tsconfig.json")
  return folder && join(folder, "tsconfig.json")
}

/** The path under which a program sees a file. The project is at `/app`, because its real path would make traces depend on the host. */
export const programPath = (root: string, file: string): string => {
  const inRoot = relative(root, file)
  const names = inRoot.split(sep)
  // On Windows, there is no relative path to another drive.
  return names[0] === ".." || isAbsolute(inRoot)
    ? posix.join("/host", ...file.split(sep))
    : posix.join("/app", ...names)
}

/** The inverse of `programPath`. It is undefined for a path that belongs to the simulated disk alone. */
export const hostPath = (root: string, path: string): string | undefined => {
  const [, mount, rest = ""] = /^\/(app|host)(?:\/(.*))?$/s.exec(path) ?? []
  if (mount !== "host") return mount && join(root, rest)
  return sep === "/" ? join("/", rest) : join(rest.replace(/^([A-Z]:)?$/i, "$&/"))
}

export const isInPackage = (file: string): boolean => /[\\/]node_modules[\\/]/.test(file)

export interface Manifest {
  readonly name?: unknown
  readonly main?: unknown
  readonly exports?: unknown
  readonly imports?: unknown
  readonly type?: unknown
  readonly sideEffects?: unknown
}

const parseManifest = (path: string): Manifest => {
  const text = readSource(path)
  const manifest = attempt(() => JSON.parse(text))
  if (manifest === undefined) throw new ContentError(`cannot read ${path}: it is not valid JSON`)
  return manifest
}

const manifests = new Map<string, Manifest>()

/** The nearest package.json above a file. */
export const manifestOf = (file: string): Manifest => {
  const [folder, parent] = [dirname(file), dirname(dirname(file))]
  const read = (path: string): Manifest => {
    if (existsSync(path)) return parseManifest(path)
    return parent === folder ? {} : manifestOf(folder)
  }
  const manifest = manifests.get(folder) ?? read(join(folder, "package.json"))
  manifests.set(folder, manifest)
  return manifest
}

/** Whether Node loads a file as CommonJS. All other files are ES modules or TypeScript, which esbuild compiles. */
export const isCommonJs = (file: string, source: string, { type }: Manifest): boolean => {
  const extension = extname(file)
  if (extension !== ".js") return !/^\.(?:mjs|jsx|[cm]?tsx?)$/.test(extension)
  if (type === "module") return false
  try {
    compileFunction(source)
    return true
  } catch {
    // The file has `import` or `export`, or a syntax error, which esbuild reports.
    return false
  }
}

/** Matches an assignment to a property of a named object, or of its prototype. */
const assignment = /\.(?<=([\w$]+(?:\.prototype)?)\.)([\w$]+) *(?:\?\?|\|\|)?=(?![=>])/g

/** The properties that code assigns to by name, such as `Date.now` or `Socket.prototype.connect`. */
export const assignmentsIn = (code: string): readonly string[] => [
  ...new Set(Array.from(code.matchAll(assignment), ([, object, key]) => `${object}.${key}`)),
]

/** Matches a name in code, also after `...`, but not a property, a longer name or the start of a string. */
const identifier = (pattern: string): RegExp => new RegExp(`(?<![\\w$#"'\`])(?<![^.]\\.)${pattern}`, "g")

/** Matches the keyword of an `import(…)` expression, but not a method of that name. */
export const dynamicImport = identifier(String.raw`import(?=\s*\((?![^()]*\)\s*\{))`)
