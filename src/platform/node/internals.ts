/** The undocumented parts of Node that plain Node programs need, and the check that this version of Node has them. */
import http from "node:http"
import { fetchFile } from "#simulator/world"
import { compile, type ModuleWrapper, processScope } from "./compiler.ts"
import { connectionTracker } from "./http.ts"

interface Internals {
  readonly _tickCallback?: unknown
  readonly binding?: (name: string) => Readonly<Record<string, string | undefined>>
}

const undiciSource = ({ binding }: Internals): string | undefined => {
  try {
    return binding?.("natives")["internal/deps/undici/undici"]
  } catch {
    return undefined
  }
}

/** Describes the first internal that is missing, if any. */
export const missingInternal = (host = process as Internals): string | undefined => {
  if (typeof host._tickCallback !== "function") return "process._tickCallback, which runs promise callbacks"
  if (undiciSource(host) === undefined) return 'the source of fetch in process.binding("natives")'
  const isTracked = new http.Server().listeners("listening").some(({ name }) => name === connectionTracker)
  return isTracked ? undefined : `the listener ${connectionTracker} of HTTP servers`
}

const undiciScope = [...processScope, "require", "module", "exports"] as const
let undici: ModuleWrapper<(typeof undiciScope)[number]> | undefined

/** Node's own copy of undici, which implements `fetch`. It keeps connection pools in its modules, so each process evaluates it again. */
export const undiciScript = (): NonNullable<typeof undici> => {
  // Call sites skip the files below `node_modules`.
  undici ??= compile(undiciSource(process as Internals) ?? "", fetchFile, undiciScope)
  return undici
}
