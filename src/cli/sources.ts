/**
 * What the runs of a process depend on. A result that goes to another process lists its sources, and the receiver compares each with its
 * own. The hash of the code is not enough, because a service can `require` or read any file during a run.
 */
import { hash } from "node:crypto"
import { readFileSync, realpathSync, statSync } from "node:fs"
import { dirname, relative, resolve, sep } from "node:path"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { type BatchOptions, determinismCheck, inputOfBatch } from "#search"
import { type HostFile, hostFiles } from "#simulator/kernel"
import type { Scenario } from "#simulator/run"
import { quote } from "#simulator/text"
import { manifestOf, versionIn } from "./code-hash.ts"
import { setupResults } from "./load/setup-results.ts"
import { nextMacrotask } from "./process/events.ts"

export const Source = Schema.Struct({
  /** `script` and `run` are the results of single runs. They show other differences between machines, such as their environment variables. */
  kind: Schema.Literals(["code", "file", "package", "setup", "script", "run"]),
  /** A path from the folder of the first `--load` file, the name of a scenario, or the number of a run. */
  name: Schema.String,
  value: Schema.String,
})
export type Source = typeof Source.Type

/** The sources in several lists, each once. */
export const unionOf = (...lists: readonly (readonly Source[])[]): readonly Source[] => [
  ...new Map(lists.flat().map((each) => [JSON.stringify([each.kind, each.name, each.value]), each])).values(),
]

const folderOf = ([first = "."]: readonly string[]): string => dirname(realpathSync(first))

const sourceOfFile = (folder: string, { file, isInProject, hash: value }: HostFile): Source => {
  const nameOf = (path: string) => (isInProject ? relative(folder, path).replaceAll(sep, "/") : path)
  const manifest = manifestOf(file)
  return manifest === undefined
    ? { kind: "file", name: nameOf(file), value }
    : { kind: "package", name: nameOf(manifest), value: versionIn(manifest) }
}

/** The hash of the SQL that fills a scenario's databases. The comments and the commands of a dump have version numbers and random keys. */
const setupOf = (scenario: string): string | undefined => {
  const dumps = setupResults.get(scenario)
  return dumps && hash("sha256", dumps.join("\n").replace(/^(?:--|\\(?:un)?restrict ).*\n/gm, ""))
}

/** The sources of this process's runs of a scenario so far. `script` is undefined if it has not recorded the scripted run. */
export const sourcesOf = (code: string, load: readonly string[], name: string, script?: string): readonly Source[] => {
  const folder = folderOf(load)
  const setup = setupOf(name)
  return unionOf(
    [{ kind: "code", name, value: code }],
    load.length === 0 ? [] : hostFiles().map((each) => sourceOfFile(folder, each)),
    setup === undefined ? [] : [{ kind: "setup", name, value: setup }],
    script === undefined ? [] : [{ kind: "script", name, value: script }],
  )
}

/** The result of one run of a search. The script has no random faults, so it does not reach the code that recovers from them. */
export const sourceOfRun = (scenario: Scenario, batch: BatchOptions, nth: number): Effect.Effect<Source> =>
  Effect.map(nextMacrotask, () => ({
    kind: "run",
    name: `${nth}`,
    value: determinismCheck(scenario, inputOfBatch(scenario, batch, nth)).expected,
  }))

export interface OwnCode {
  /** The hash of the code, from the time at which this process loaded it. */
  readonly code: string
  readonly load: readonly string[]
  /** The search whose results are checked. A matrix has none. */
  readonly search?: { readonly scenario: Scenario; readonly batch: BatchOptions }
}

/** Returns a function that names the first source that differs here, as in "it comes from …". It examines each source once. */
export const sourceChecker = ({ code, load, search }: OwnCode) => {
  const pathOf = (name: string) => resolve(folderOf(load), name)
  const isFile = (name: string) => statSync(pathOf(name), { throwIfNoEntry: false })?.isFile() === true
  const isSameRun = (nth: number, value: string): boolean => {
    if (search === undefined) return false
    const isRepeatable = determinismCheck(search.scenario, inputOfBatch(search.scenario, search.batch, nth))
    // A run that does not even repeat here has its own report.
    return isRepeatable.expected === value || !isRepeatable()
  }
  const differenceIn = ({ kind, name, value }: Source): string | false => {
    const otherVersion = () => `another version of ${quote(relative("", pathOf(name)))}`
    switch (kind) {
      case "code":
        return value !== code && `different code (${quote(value).slice(1, -1)}, not ${code})`
      case "file":
        return !(isFile(name) && hash("sha256", readFileSync(pathOf(name))) === value) && otherVersion()
      case "package":
        return (
          !(isFile(name) && manifestOf(pathOf(name)) === pathOf(name) && versionIn(pathOf(name)) === value) &&
          otherVersion()
        )
      case "setup":
        return value !== setupOf(name) && "a database that its setup has filled differently"
      case "script":
        return !isSameRun(0, value) && "a process in which the scripted run has another trace or verdict"
      case "run":
        return (
          !isSameRun(Number(name), value) && `a process in which run ${Number(name) + 1} has another trace or verdict`
        )
    }
  }
  let checked: readonly Source[] = []
  const check = (sources: readonly Source[]): string | undefined => {
    const all = unionOf(checked, sources)
    for (const source of all.slice(checked.length)) {
      const difference = differenceIn(source)
      if (difference !== false) return difference
    }
    checked = all
    return undefined
  }
  return (sources: readonly Source[]) => Effect.map(nextMacrotask, () => check(sources))
}
