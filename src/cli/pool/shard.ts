/** A shard: a stretch of a batch, played by one machine and kept in a file until `merge` adds it to the others. */
import { readFileSync } from "node:fs"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { type Piece, Sum, Swept } from "#explore"
import { canonicalJson, plural, quote, type Scenario, trouble, writeText } from "#run"
import { codeOf } from "../code-hash.ts"
import { exitCodes } from "../output/json.ts"
import { exitWith } from "../process/exit-code.ts"
import { accept, note } from "../usage.ts"
import { type Shaking, shakeInJobs } from "./pool.ts"
import { Batch } from "./worker-process.ts"

/** The format that this version reads and writes. */
const shardFormat = 1
const mostShards = 10_000

const Shard = Schema.Struct({
  format: Schema.Literal(shardFormat),
  /** Of the code that has played it. */
  code: Schema.String,
  batch: Batch,
  /** How many runs the whole batch has. */
  runs: Schema.Int,
  /** It is the `nth` of so many, the first being 1. */
  nth: Schema.Int,
  of: Schema.Int,
  swept: Swept,
  /** Whether the story went as before once the others had been played. */
  isRepeatable: Schema.Boolean,
})
export type Shard = typeof Shard.Type

/** Which runs it has. */
export type Place = Pick<Shard, "batch" | "runs" | "nth" | "of">

const ShardJson = Schema.toCodecJson(Shard)

/** `3/8` is the third of eight. */
export const parseShard = (text: string): Result.Result<Pick<Shard, "nth" | "of">, string> => {
  const [, nth, of] = (/^(\d{1,5})\/(\d{1,5})$/.exec(text) ?? []).map(Number)
  return nth !== undefined && of !== undefined && nth >= 1 && nth <= of && of <= mostShards
    ? Result.succeed({ nth, of })
    : Result.fail(`--shard ${quote(text)} must be N/M with N from 1 to M, such as 3/8`)
}

/** The runs of a shard: neighbours, so that the first finding ends the count where it does in one process. */
export const stretchOf = ({ batch, runs, nth, of }: Place) => ({
  from: nth === 1 ? 0 - (batch.corpus?.length ?? 0) : Math.floor((runs * (nth - 1)) / of),
  to: Math.floor((runs * nth) / of),
})

export const pieceOf = (shard: Shard): Piece => ({ ...stretchOf(shard), swept: shard.swept })

const writeShard = (path: string, shard: Omit<Shard, "format">): Result.Result<void, string> => {
  const json = canonicalJson(Schema.encodeSync(ShardJson)({ format: shardFormat, ...shard }))
  return writeText(path, `${json}\n`)
}

/** Plays a shard, and keeps what is found. What it comes to is for `merge` to say. */
export const playShard = Effect.fnUntraced(function* (
  scenario: Scenario,
  shaking: Omit<Shaking, "sum">,
  place: Place,
  path: string,
) {
  const { from, to } = stretchOf(place)
  const sum = new Sum(shaking.batch, from, to)
  const { cut, isRepeatable } = yield* shakeInJobs(scenario, { ...shaking, sum, isPart: true })
  if (cut)
    return yield* Effect.andThen(note(`interrupted, so ${quote(path)} was not written`), exitWith(exitCodes.unknown))
  const { swept } = sum
  yield* accept(writeShard(path, { ...place, code: codeOf(shaking.load), swept, isRepeatable }))
  const found = swept.findings.length === 0 ? "" : `, ${swept.findings.length} failed`
  yield* Console.log(
    `${scenario.name}: ${plural(swept.tally.runs, "run")}${found}, saved to ${path} for snowglobe merge`,
  )
})

/** The shard that a file holds, or one line that says what is wrong with it. */
export const readShard = (path: string): Result.Result<Shard, string> => {
  const refuse = (what: string) => Result.fail(`cannot read ${quote(path)}: ${what}`)
  try {
    return Result.match(Schema.decodeUnknownResult(ShardJson)(JSON.parse(readFileSync(path, "utf8"))), {
      onFailure: () => refuse("it is not a file from shake --shard"),
      onSuccess: Result.succeed,
    })
  } catch (error) {
    return refuse(error instanceof SyntaxError ? "it is not valid JSON, and may be truncated" : trouble(error))
  }
}
