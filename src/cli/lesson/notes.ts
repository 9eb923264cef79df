/** What learners have done, in a small file where they learn: a lesson goes on where it was left, and a score stays. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { type Lesson, type Notes, noNotes, steps } from "#lessons"
import { readText, refuse } from "../usage.ts"

const Entry = Schema.Struct({
  next: Schema.optionalKey(Schema.Literals(steps)),
  isOver: Schema.Boolean,
  answers: Schema.optionalKey(Schema.String),
  solution: Schema.optionalKey(Schema.String),
  repair: Schema.optionalKey(Schema.String),
  seconds: Schema.Finite,
})
/** By the titles of lessons: their numbers may change. */
const File = Schema.fromJsonString(Schema.Record(Schema.String, Entry))

/** Where learners' things are kept, in the folder where they learn. */
const folder = ".snowglobe"
const file = `${folder}/lessons.json`

export interface Notebook {
  readonly notesOf: (lesson: Lesson) => Notes
  readonly keep: (lesson: Lesson, notes: Notes) => void
}

/** Opens the file. Where nothing can be written, lessons are given all the same, and forgotten. */
export const notebook: Effect.Effect<Notebook, import("../usage.ts").UsageError> = Effect.gen(function* () {
  let all = existsSync(file) ? yield* Schema.decodeEffect(File)(yield* readText(file)) : {}
  return {
    notesOf: ({ title }) => all[title] ?? noNotes,
    keep: ({ title }, notes) => {
      all = { ...all, [title]: notes }
      try {
        mkdirSync(folder, { recursive: true })
        writeFileSync(file, `${JSON.stringify(all, undefined, 2)}\n`)
      } catch {
        // Whoever learns here may not be allowed to write here.
      }
    },
  } satisfies Notebook
}).pipe(Effect.catch(() => refuse(`cannot read the lesson progress in ${file}; delete the file to start over`)))
