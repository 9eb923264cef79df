/**
 * `snowglobe shake SCENARIO`: many runs until one breaks, then the smallest story in which it does. Cut short by a
 * signal, it still says what it found: 1 if an invariant broke, else 2.
 */
import { availableParallelism } from "node:os"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import { type EveryKind, everyKinds, type Input, instead, readCorpus, type Scenario, Sum, sizeOfBatch } from "#run"
import { invariantsOf } from "./as-json.ts"
import { knownScenarios } from "./catalogue.ts"
import * as flags from "./flags.ts"
import { seedOf, underDesign } from "./input.ts"
import { type Progress, shakeInJobs } from "./jobs.ts"
import { tellProgress, terminalLine } from "./progress.ts"
import { root } from "./root.ts"
import { tellShaken } from "./shaken.ts"
import { parseShard, playShard } from "./shard.ts"
import { accept, find, note, parsePairs, parseParameters, parseSpan, parseWhole, refuse } from "./usage.ts"

const ordinaryRuns = 1000
const mostRuns = 1_000_000_000
const mostJobs = 64
/** An ordinary run takes some milliseconds, and the longest a few seconds. */
const ordinaryWatchdog = 60_000_000

/** A flag's number or time, or what it is without. */
const orElse = <A, E>(typed: Option.Option<string>, usual: A, read: (text: string) => Effect.Effect<A, E>) =>
  Option.match(typed, { onNone: () => Effect.succeed(usual), onSome: read })

const parseEvery = (text: string): Result.Result<EveryKind, string> => {
  const kind = everyKinds.find((each) => each === text)
  return kind === undefined ? Result.fail(`--every: ${instead(text, everyKinds, "fault")}`) : Result.succeed(kind)
}

/** The inputs of a corpus that this scenario can still play; of the others a note says why not. */
const corpusOf = Effect.fnUntraced(function* (folder: Option.Option<string>, scenario: Scenario) {
  if (Option.isNone(folder)) return []
  const inputs: Input[] = []
  for (const { path, input, wrong } of yield* accept(readCorpus(folder.value, scenario))) {
    if (wrong === undefined) inputs.push(input)
    else yield* note(`${path} is left out: ${wrong}`)
  }
  return inputs
})

/** Which part is to be played, if not all, and where it goes. */
const shardOf = Effect.fnUntraced(function* (
  typed: {
    readonly [flag in "shard" | "out" | "time" | "save" | "queue"]: Option.Option<string>
  },
) {
  const { shard, out, time, save, queue } = typed
  if (Option.isNone(shard)) return Option.isSome(out) ? yield* refuse("--out is for --shard") : undefined
  const place = yield* accept(parseShard(shard.value))
  if (Option.isNone(out)) return yield* refuse("--shard needs --out FILE, which merge reads")
  if (Option.isSome(time)) return yield* refuse("--shard plays a part of so many runs; say --runs instead of --time")
  if (Option.isSome(queue)) return yield* refuse("--shard plays here, and --queue has others play; take one of the two")
  if (Option.isSome(save)) return yield* refuse("--save is for merge, which shrinks what the shards have found")
  return { ...place, out: out.value }
})

export const shake = Command.make(
  "shake",
  {
    scenario: Argument.String("scenario").pipe(Argument.withDescription("Which scenario; `list` names them")),
    seed: flags.seed,
    runs: flags.text("runs", "N", `How many runs at most (default ${ordinaryRuns}, with --time as many as fit)`),
    time: flags.text("time", "TIME", "How long at most, like 60s"),
    jobs: flags.text("jobs", "N", "In how many processes (default: as many as there are cores)"),
    design: flags.design,
    param: flags.param,
    invariant: flags.text("invariant", "NAME", "Looks for a violation of this invariant only"),
    keepGoing: Flag.Boolean("keep-going").pipe(
      Flag.withoutNegation,
      Flag.withDefault(false),
      Flag.withDescription("Goes on to the end, and tells of each invariant that broke, and of each reason"),
    ),
    every: flags.text(
      "every",
      "FAULT",
      "Plays the story with each single crash, pause, isolate, drop, blackout or burst, and no storms",
    ),
    after: flags.text("after", "TEXT", "With --every: only right after steps that read so, like “sends Written”"),
    corpus: flags.text("corpus", "DIR", "Keeps what it finds in a folder, and tries first what is in there"),
    watchdog: flags.text("watchdog", "TIME", "How long a run may take before it is killed and reported (default 60s)"),
    shard: flags.text("shard", "N/M", "Plays one of so many parts of the runs, like 3/8, for `merge` to add up"),
    out: flags.text("out", "FILE", "Where the part goes that --shard plays"),
    queue: flags.queue,
    save: flags.save,
    json: flags.json,
  },
  Effect.fnUntraced(function* (typed) {
    const { ascii, load } = yield* root
    const original = yield* accept(find("scenario", typed.scenario, yield* knownScenarios(load)))
    const scenario = yield* accept(parseParameters(original, typed.param))
    const seed = yield* seedOf(typed.seed)
    const every = yield* orElse(typed.every, undefined, (text) => accept(parseEvery(text)))
    if (every !== undefined && Option.isSome(typed.corpus)) {
      return yield* refuse("--every plays one story, and --corpus others; take one of the two")
    }
    const after = Option.getOrUndefined(typed.after)
    if (after !== undefined && every === undefined) return yield* refuse("--after says where --every strikes")
    const usual = every !== undefined || Option.isSome(typed.time) ? mostRuns : ordinaryRuns
    const runs = yield* orElse(typed.runs, usual, (text) => accept(parseWhole("runs", text, 1, mostRuns)))
    const time = yield* orElse(typed.time, undefined, (text) => accept(parseSpan("time", text, 1000)))
    const cores = Math.min(availableParallelism(), mostJobs)
    const jobs = yield* orElse(typed.jobs, cores, (text) => accept(parseWhole("jobs", text, 1, mostJobs)))
    const watchdog = yield* orElse(typed.watchdog, ordinaryWatchdog, (text) =>
      accept(parseSpan("watchdog", text, 100_000)),
    )
    yield* underDesign(scenario, scenario.story(seed), typed.design)
    const invariant = yield* orElse(typed.invariant, undefined, (text) =>
      Effect.map(accept(find("invariant", text, invariantsOf(scenario))), ({ name }) => name),
    )
    if (typed.keepGoing && Option.isSome(typed.save)) {
      return yield* refuse("--save takes one input, and --keep-going may find several; --corpus keeps them all")
    }
    const shard = yield* shardOf(typed)
    const queue = shard === undefined ? yield* accept(flags.othersOf(typed)) : undefined
    const design = yield* accept(parsePairs(typed.design))
    const batch = {
      scenario: scenario.name,
      seed,
      design,
      ...(scenario.fixed && { parameters: scenario.fixed }),
      keepGoing: typed.keepGoing,
      corpus: yield* corpusOf(typed.corpus, scenario),
      ...(invariant !== undefined && { invariant }),
      ...(every !== undefined && { every }),
      ...(after !== undefined && { after }),
    }
    if (after !== undefined && sizeOfBatch(scenario, batch) === 1) {
      return yield* refuse(`--after: no step of this story reads “${after}”`)
    }

    const aim = {
      about: scenario.about,
      runs: runs === mostRuns ? undefined : runs,
      millis: time === undefined ? undefined : time / 1000,
    }
    const startedAt = performance.now()
    const line = typed.json ? undefined : terminalLine()
    const first = 0 - batch.corpus.length
    const shaking = {
      batch,
      load,
      jobs: Math.min(jobs, runs - first),
      watchdogMillis: watchdog / 1000,
      see: (progress: Progress) => line?.write(tellProgress(aim, progress, performance.now() - startedAt)),
      ...(aim.millis !== undefined && { timeMillis: aim.millis }),
    }
    const wipe = Effect.sync(() => line?.wipe())
    if (shard !== undefined) {
      const all = Math.min(runs, sizeOfBatch(scenario, batch) ?? runs)
      return yield* Effect.ensuring(playShard(scenario, shaking, { batch, runs: all, ...shard }, shard.out), wipe)
    }
    const sum = new Sum(batch, first, runs)
    const shaken = yield* Effect.ensuring(
      queue === undefined
        ? shakeInJobs(scenario, { ...shaking, sum })
        : Effect.flatMap(
            Effect.promise(() => import("./queue/shake.ts")),
            ({ shakeByOthers }) => shakeByOthers(scenario, { ...shaking, sum }, { url: queue, runs, aim }),
          ),
      wipe,
    )
    const millis = performance.now() - startedAt
    yield* tellShaken({ ...typed, scenario, batch, load, ascii, millis }, shaken)
  }),
).pipe(Command.withDescription("Many runs until one breaks"))
