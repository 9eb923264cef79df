/** `snowglobe work` runs tasks from the Postgres queue on every core until it is stopped. */
import { availableParallelism } from "node:os"
import * as Command from "effect/cli/Command"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { codeHash } from "../code-hash.ts"
import * as flags from "../flags.ts"
import { knownScenarios, setUp } from "../load/catalogue.ts"
import { accept, parseDuration, parseInteger, refuse } from "../usage.ts"
import { root } from "./root.ts"

const defaultLease = 30_000_000

export const work = Command.make(
  "work",
  {
    queue: flags.queue,
    jobs: flags.text("jobs", "N", "Use N processes (default: one per CPU core)"),
    lease: flags.text("lease", "TIME", "Reassign the tasks of an unresponsive worker after this time (default 30s)"),
  },
  Effect.fnUntraced(function* (typed) {
    const { load } = yield* root
    // Fail before taking any task if the scenarios do not load.
    yield* setUp(yield* knownScenarios(load))
    const url = flags.queueUrl(typed)
    if (url === undefined)
      return yield* refuse(`work needs --queue URL, or the URL in the environment variable ${flags.queueVariable}`)
    const jobs = Option.isNone(typed.jobs)
      ? availableParallelism()
      : yield* accept(parseInteger("jobs", typed.jobs.value, 1, 64))
    const lease = Option.isNone(typed.lease)
      ? defaultLease
      : yield* accept(parseDuration("lease", typed.lease.value, 2_000_000))
    // Loaded on demand, because other commands do not need the SQL modules.
    const { work: begin } = yield* Effect.promise(() => import("../queue/remote-worker.ts"))
    yield* begin({ url, code: codeHash(load), load, jobs, lease: Duration.micros(BigInt(lease)) })
  }),
).pipe(
  Command.withDescription("Start a worker that runs the tasks queued by `shake --queue` and `matrix --queue`"),
  Command.withExamples([
    {
      description: "Run tasks in 4 processes",
      command: "npx snowglobe work --queue postgres://user:password@host/database --jobs 4",
    },
  ]),
)
