/** The handout of an exercise is its `check.ts` and the files that this imports. An answer is checked in a temporary copy of it, which has no solution. */
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, dirname, join, relative, resolve, sep } from "node:path"
import * as Effect from "effect/Effect"
import { readSource } from "#simulator/files"
import { commandLine, flag } from "#simulator/text"
import { nearestTsconfig } from "../load/imports.ts"
import { refuse, UsageError } from "../usage.ts"
import { type CheckingOptions, checkInProcess } from "./answer-process.ts"
import type { PartOutcome } from "./outcome.ts"

export interface Handout {
  /** The name of the exercise, which is that of its folder. */
  readonly name: string
  readonly folder: string
  readonly files: readonly string[]
  /** The teacher's `exercise.ts`. */
  readonly starter: string
}

/** Lists the files of an exercise without running them. */
export const handoutOf = Effect.fnUntraced(function* (path: string) {
  const lacking = ["check.ts", "exercise.ts"].find((file) => !existsSync(join(path, file)))
  if (lacking !== undefined) return yield* refuse(`${path} is not an exercise, because it has no ${lacking}`)
  const folder = realpathSync(path)
  const { build } = yield* Effect.promise(() => import("esbuild"))
  const { metafile } = yield* Effect.tryPromise({
    try: () =>
      build({
        absWorkingDir: folder,
        entryPoints: ["check.ts"],
        bundle: true,
        packages: "external",
        format: "esm",
        write: false,
        metafile: true,
        logLevel: "silent",
      }),
    catch: (error) => new UsageError({ line: `the exercise ${path} does not load: ${String(error).split("\n")[1]}` }),
  })
  const files = Object.keys(metafile.inputs).map((file) => resolve(folder, file))
  const starter = join(folder, "exercise.ts")
  // Otherwise every submission would get the grade of the teacher's own answer.
  if (!files.includes(starter))
    return yield* refuse(`${join(path, "check.ts")} must import the answer from ./exercise.ts`)
  return { name: basename(folder), folder, files, starter: readSource(starter) } satisfies Handout
})

const commonFolder = (folder: string, files: readonly string[]): string =>
  files.every((file) => relative(folder, file).split(sep)[0] !== "..") ? folder : commonFolder(dirname(folder), files)

/** Copies a handout into `root`, with `answer` as its `exercise.ts`. Returns the folder that contains the exercise's folder. */
const copyHandout = ({ folder, files }: Handout, answer: string, root: string): string => {
  const base = commonFolder(dirname(folder), files)
  const copyOf = (file: string) => join(root, relative(base, file))
  for (const file of files) {
    mkdirSync(dirname(copyOf(file)), { recursive: true })
    if (file === join(folder, "exercise.ts")) writeFileSync(copyOf(file), answer)
    else copyFileSync(file, copyOf(file))
  }
  const tsconfig = { extends: nearestTsconfig(folder) || undefined, include: ["**/*"] }
  writeFileSync(join(root, "tsconfig.json"), JSON.stringify(tsconfig))
  return dirname(copyOf(folder))
}

/** Checks the text of an `exercise.ts`. The paths and commands in the feedback are relative to the folder that contains the exercise. */
export const checkAnswer = Effect.fnUntraced(function* (
  handout: Handout,
  answer: string,
  options: CheckingOptions,
  ascii: boolean,
) {
  const root = yield* Effect.acquireRelease(
    Effect.sync(() => realpathSync(mkdtempSync(join(tmpdir(), "snowglobe-grade-")))),
    (made) => Effect.sync(() => rmSync(made, { recursive: true, force: true, maxRetries: 3 })),
  )
  const { name, folder } = handout
  const copy = { root, cwd: copyHandout(handout, answer, root), original: join(folder, "check.ts") }
  const outcome = yield* checkInProcess({ file: `${name}/check.ts`, ascii, colour: false, copy }, options)
  const again = commandLine(["check", name, ...flag("seed", options.seed), ...flag("runs", options.runs)])
  const feedback = outcome.feedback.map((line) => line.replaceAll(copy.cwd + sep, ""))
  return { ...outcome, feedback: [...feedback, "", `Repeat this check: ${again}`] } satisfies PartOutcome
}, Effect.scoped)
