/**
 * A finding played once more in a process that has played nothing else. Where it does not break there, something outlives a run,
 * and what was found is that.
 */
import * as Effect from "effect/Effect"
import type { Input, Scenario } from "#run"
import { type FromJob, Job } from "./pool/worker-process.ts"

/** Whether an input breaks an invariant in a fresh process. */
export const breaksAfresh = (
  { name: scenario }: Scenario,
  input: Input,
  invariant: string,
  load: readonly string[],
): Effect.Effect<boolean> =>
  Effect.callback((resume) => {
    const end = (job: Job, answer: Effect.Effect<boolean>) => {
      job.kill()
      resume(answer)
    }
    const listener = {
      hear: (job: Job, message: FromJob) => {
        if (message._tag === "played") end(job, Effect.succeed(message.isBroken))
      },
      lost: (job: Job, why: string) => end(job, Effect.die(new Error(`A worker process was lost: ${why}.`))),
    }
    const job = new Job({ load }, listener)
    job.ask({ _tag: "play", scenario, input, invariant })
    return Effect.sync(() => job.kill())
  })
