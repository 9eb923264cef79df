/** `snowglobe work` runs tasks from the Postgres queue on every core until it is stopped. */

import { availableParallelism } from "node:os"
import * as Command from "effect/cli/Command"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import { launcher } from "#simulator/text"
import { codeHash } from "../code-hash.ts"
import * as flags from "../flags.ts"
import { knownScenarios, setUp } from "../load/catalogue.ts"
import { parseInteger, parseRealTime } from "../parsers.ts"
import { acceptOr, refuse } from "../usage.ts"
import { root } from "./root.ts"

const defaultLease = 30_000_000

export const work = Command.make(
  "work",
  {
    queue: flags.queue,
    jobs: flags.jobs,
    lease: flags.text("lease", "TIME", "Take over the tasks of an unresponsive worker after this time (default 30s)"),
  },
  Effect.fnUntraced(function* (typed) {
    const { load } = yield* root
    // Fail before taking any task if the scenarios do not load.
    yield* setUp(yield* knownScenarios(load))
    const url = flags.queueUrl(typed)
    if (url === undefined)
      return yield* refuse(`work needs --queue URL, or the URL in the environment variable ${flags.queueVariable}`)
    const jobs = yield* acceptOr(typed.jobs, availableParallelism(), (text) => parseInteger("jobs", text, 1, 64))
    const lease = yield* acceptOr(typed.lease, defaultLease, (text) => parseRealTime("lease", text, 2_000_000))
    // Loaded on demand, because other commands do not need the SQL modules.
    const { work: begin } = yield* Effect.promise(() => import("../work-queue/remote-worker.ts"))
    yield* begin({ url, code: codeHash(load), load, jobs, lease: Duration.micros(BigInt(lease)) })
  }),
).pipe(
  Command.withDescription("Start a worker that runs the tasks queued by `shake --queue` and `matrix --queue`"),
  Command.withExamples([
    {
      description: "Run tasks in 4 processes",
      command: `${launcher} work --queue postgres://user:password@host/database --jobs 4`,
    },
  ]),
)
