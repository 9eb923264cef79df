/** A shard is a range of a search's runs. One machine runs it and writes the result to a file, which `merge` combines with the others. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { BatchAggregator, type BatchChunk, RangeResult } from "#search"
import { formatFileError, readJson } from "#simulator/files"
import { canonicalJson, type Scenario, sizeLimits, writeOutput } from "#simulator/run"
import { plural, quote } from "#simulator/text"
import { codeHash } from "../code-hash.ts"
import { exitCodes } from "../output/json.ts"
import { exitWith } from "../process/invocation.ts"
import { Source, sourceOfRun, unionOf } from "../sources.ts"
import { accept, note } from "../usage.ts"
import { type PoolShakeOptions, shakeInPool } from "./pool.ts"
import { BatchRequest } from "./worker-process.ts"

/** The format that this version reads and writes. */
const shardFormat = 2
const maxShards = 10_000
/** How many runs `merge` repeats in all, unless there are more shards than that. */
const maxSamples = 16

const upTo = (maximum: number) => Schema.Int.check(Schema.isBetween({ minimum: 1, maximum }))

const Shard = Schema.Struct({
  format: Schema.Literal(shardFormat),
  /** What its runs depend on, starting with the hash of the code. */
  sources: Schema.Array(Source),
  batch: BatchRequest,
  /** How many runs the whole batch has. */
  runs: upTo(sizeLimits.runs),
  /** This is shard `nth` of `of`, counted from 1. */
  nth: upTo(maxShards),
  of: upTo(maxShards),
  /** The result of its runs. */
  swept: RangeResult,
  /** Whether the scripted run gave the same trace before and after the other runs. */
  isRepeatable: Schema.Boolean,
})
export type Shard = typeof Shard.Type

/** The fields that determine a shard's range of runs. */
export type ShardPosition = Pick<Shard, "batch" | "runs" | "nth" | "of">

const ShardJson = Schema.toCodecJson(Shard)

/** Parses `--shard`: `3/8` is the third of 8 shards. */
export const parseShard = (text: string): Result.Result<Pick<Shard, "nth" | "of">, string> => {
  const [, nth, of] = (/^(\d{1,5})\/(\d{1,5})$/.exec(text) ?? []).map(Number)
  return nth !== undefined && of !== undefined && nth >= 1 && nth <= of && of <= maxShards
    ? Result.succeed({ nth, of })
    : Result.fail(`--shard ${quote(text)} must be N/M with N from 1 to M and M up to ${maxShards}, such as 3/8`)
}

/** A shard's runs are contiguous, so that the first finding ends the merged search at the same run as in a single process. */
export const runRangeOf = ({ batch, runs, nth, of }: ShardPosition) => ({
  from: nth === 1 ? 0 - (batch.corpus?.length ?? 0) : Math.floor((runs * (nth - 1)) / of),
  to: Math.floor((runs * nth) / of),
})

export const chunkOf = (shard: Shard): BatchChunk => ({ ...runRangeOf(shard), checked: shard.swept })

/** The first passing runs of a shard, apart from the script and the corpus. `merge` repeats them. */
const samplesOf = (position: ShardPosition, { tally, findings }: RangeResult): readonly number[] => {
  const { from } = runRangeOf(position)
  const end = Math.min(from + tally.runs, findings[0]?.run ?? Number.POSITIVE_INFINITY)
  const first = Math.max(from, 1)
  return Array.from({ length: Math.min(end - first, Math.ceil(maxSamples / position.of)) }, (_, nth) => first + nth)
}

const writeShard = (path: string, shard: Omit<Shard, "format">): Result.Result<void, string> => {
  const json = canonicalJson(Schema.encodeSync(ShardJson)({ format: shardFormat, ...shard }))
  return writeOutput(path, `${json}\n`)
}

/** Runs a shard and writes its result to `path`, without a verdict. After a signal it writes nothing and sets exit code 2. */
export const runShard = Effect.fnUntraced(function* (
  scenario: Scenario,
  options: Omit<PoolShakeOptions, "sum">,
  position: ShardPosition,
  path: string,
) {
  const { from, to } = runRangeOf(position)
  const sum = new BatchAggregator(options.batch, from, to)
  let sources: readonly Source[] = [{ kind: "code", name: scenario.name, value: codeHash(options.load) }]
  const onSources = (more: readonly Source[]) => {
    sources = unionOf(sources, more)
  }
  const { isInterrupted, isRepeatable } = yield* shakeInPool(scenario, { ...options, sum, isShard: true, onSources })
  if (isInterrupted)
    return yield* Effect.andThen(note(`interrupted, so ${quote(path)} was not written`), exitWith(exitCodes.unknown))
  const { checked } = sum
  // The hash of the code covers all that a built-in system depends on.
  if (options.load.length > 0)
    onSources(yield* Effect.forEach(samplesOf(position, checked), (nth) => sourceOfRun(scenario, options.batch, nth)))
  yield* accept(writeShard(path, { ...position, sources, swept: checked, isRepeatable }))
  const found = checked.findings.length === 0 ? "" : `, ${checked.findings.length} failed`
  yield* Console.log(
    `${scenario.name}: ${plural(checked.tally.runs, "run")}${found}, saved to ${path} for snowglobe merge`,
  )
})

/** Reads a shard file, or returns a one-line error. */
export const readShard = (path: string): Result.Result<Shard, string> => {
  const refuse = (what: string) => Result.fail(`cannot read ${quote(path)}: ${what}`)
  try {
    return Result.match(Schema.decodeUnknownResult(ShardJson)(readJson(path)), {
      onFailure: () => refuse("it is not a file from shake --shard of this version"),
      onSuccess: Result.succeed,
    })
  } catch (error) {
    return refuse(formatFileError(error))
  }
}
