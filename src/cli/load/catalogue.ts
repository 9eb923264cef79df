/**
 * The scenarios that the commands know: the project's own, and those of modules that a user names with `--load`. A module
 * brings what it exports, one by one or in lists: scenarios, and systems, each as its storm.
 */
import { existsSync, statSync } from "node:fs"
import { resolve } from "node:path"
import * as Effect from "effect/Effect"
import { type Lesson, lessons, lessonsIn } from "#lessons"
import { named, type Scenario, scenariosIn } from "#run"
import { monitored, scenarios } from "#scenarios"
import { wrapPlatform } from "#sim"
import { inCallback } from "../process/events.ts"
import { UsageError } from "../usage.ts"
import { describeImportError, importFile } from "./imports.ts"

/** What a file brings along. */
interface Brought {
  readonly scenarios: readonly Scenario[]
  readonly lessons: readonly Lesson[]
}

const firstLine = (error: unknown): string =>
  String(error instanceof Error ? error.message : error).split("\n")[0] ?? ""

const load = async (file: string): Promise<Brought> => {
  wrapPlatform()
  const path = resolve(file)
  const refused = (why: string) => new UsageError({ line: `cannot load ${file}: ${why}` })
  if (!existsSync(path)) throw refused("there is no such file")
  if (statSync(path).isDirectory()) throw refused("it is a directory")
  const limit = Error.stackTraceLimit
  // What a file gets wrong may be noticed deep in a library.
  Error.stackTraceLimit = 50
  const module = await importFile(path)
    .catch((error: unknown) => {
      throw refused(describeImportError(error))
    })
    .finally(() => {
      Error.stackTraceLimit = limit
    })
  const found = scenariosIn(module)
  const taught = lessonsIn(module)
  if (found.length + taught.length === 0) {
    throw new UsageError({
      line: `--load ${file} exports no system, scenario or lesson; export the result of defineSystem or defineScenario`,
    })
  }
  return { scenarios: found, lessons: taught }
}

/** Every scenario there is, those of the loaded files last, and each of them monitored; two of one name are refused. */
export const catalogue = async (files: readonly string[]): Promise<readonly Scenario[]> => {
  const all = [...scenarios]
  for (const file of files) {
    for (const scenario of (await load(file)).scenarios) {
      if (named(all, scenario.name) !== undefined) {
        throw new UsageError({
          line: `--load ${file} defines the scenario ${scenario.name}, which already exists; give it another name`,
        })
      }
      all.push(scenario)
    }
  }
  return [...all, ...all.map(monitored)]
}

const asked = <A>(loading: () => Promise<A>): Effect.Effect<A, UsageError> =>
  Effect.tap(
    Effect.tryPromise({
      try: loading,
      catch: (error) => (error instanceof UsageError ? error : new UsageError({ line: firstLine(error) })),
    }),
    inCallback,
  )

/** The same, as a command asks for it. */
export const knownScenarios = (files: readonly string[]): Effect.Effect<readonly Scenario[], UsageError> =>
  asked(() => catalogue(files))

/** The project's lessons, and after them those of the loaded files. */
export const knownLessons = (files: readonly string[]): Effect.Effect<readonly Lesson[], UsageError> =>
  asked(async () => {
    const all = [...lessons]
    for (const file of files) all.push(...(await load(file)).lessons)
    return all
  })
