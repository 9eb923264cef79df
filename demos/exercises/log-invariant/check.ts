/** Grades the student's rule in exercise.ts, or the rule in the file that the command names. */
import { checkInvariant } from "../check-invariant.ts"
import { exercise } from "./system.ts"

void checkInvariant(exercise, new URL("exercise.ts", import.meta.url), process.argv.slice(2)).then((code) => {
  process.exitCode = code
})
