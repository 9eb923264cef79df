/** The commands put together. */
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import { check } from "./check.ts"
import { claims } from "./claims.ts"
import { diff } from "./diff.ts"
import { doctor } from "./doctor.ts"
import { spareMemory } from "./heap.ts"
import { invocationOf } from "./invocation.ts"
import { lesson } from "./lesson/command.ts"
import { list } from "./list.ts"
import { matrix } from "./matrix.ts"
import { merge } from "./merge.ts"
import { present } from "./present.ts"
import { replay } from "./replay.ts"
import { root } from "./root.ts"
import { run } from "./run.ts"
import { shake } from "./shake.ts"
import { watchLoops } from "./watch.ts"
import { work } from "./work.ts"

/** The commands, in the order of `--help`. */
export const commands = [
  list,
  run,
  shake,
  replay,
  diff,
  matrix,
  lesson,
  present,
  claims,
  check,
  doctor,
  merge,
  work,
] as const

/** Runs a command line and succeeds with its exit code. */
export const invoke = invocationOf(root.pipe(Command.withSubcommands(commands)))

export const main = async (args: readonly string[]): Promise<void> => {
  // Systems of our own are known to let go.
  if (args.some((each) => each.startsWith("--load"))) watchLoops()
  // A token may be anybody's.
  if (args.includes("replay")) spareMemory()
  process.exitCode = await Effect.runPromise(invoke(args))
}
