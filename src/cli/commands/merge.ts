/** `snowglobe merge FILE…` combines the shards of a search, and prints the same result as a single process would. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import { BatchAggregator } from "#search"
import { withFaultLimits, withParameters } from "#simulator/run"
import { launcher, listed, quote } from "#simulator/text"
import { deepEqual } from "#simulator/util"
import { codeHash } from "../code-hash.ts"
import * as flags from "../flags.ts"
import { knownScenarios, setUp } from "../load/catalogue.ts"
import { checkOutputFlag } from "../output/files.ts"
import { printShakeOutcome } from "../output/shake-result.ts"
import { find } from "../parsers.ts"
import { searchDefaults, shakeInPool } from "../pool/pool.ts"
import { chunkOf, readShard, runRangeOf, type Shard } from "../pool/shard.ts"
import { sourceChecker } from "../sources.ts"
import { accept, refuse } from "../usage.ts"
import { root } from "./root.ts"

/** How many missing shards an error names. */
const maxNamed = 10

const batchOf = ({ batch, runs, of }: Shard): string => JSON.stringify([batch, runs, of])

export const merge = Command.make(
  "merge",
  {
    files: Argument.String("file").pipe(
      Argument.withDescription("The files that `shake --shard` wrote, in any order"),
      Argument.atLeast(1),
    ),
    save: flags.save,
    corpus: flags.text("corpus", "DIR", "Save counterexamples in this directory"),
    verbose: flags.verbose,
    json: flags.json,
  },
  Effect.fnUntraced(function* (typed) {
    const startedAt = performance.now()
    const { ascii, load } = yield* root
    const scenarios = yield* knownScenarios(load)
    yield* checkOutputFlag(typed.save, typed.files)
    const shards = yield* Effect.forEach(typed.files, (file) => accept(readShard(file)))
    const [first] = shards as [Shard, ...Shard[]]
    const { batch, runs, of } = first
    const original = yield* accept(find("scenario", batch.scenario, scenarios))
    const scenario = withFaultLimits(yield* accept(withParameters(original, batch.parameters)), batch.faultLimits)
    yield* setUp([scenario])
    const differenceIn = sourceChecker({ code: codeHash(load), load, search: { scenario, batch } })
    for (const [nth, shard] of shards.entries()) {
      const file = quote(typed.files[nth] ?? "")
      if (batchOf(shard) !== batchOf(first)) {
        return yield* refuse(
          `${file} comes from a different shake command than ${quote(typed.files[0] ?? "")}; all shards need the same options`,
        )
      }
      const difference = yield* differenceIn(shard.sources)
      if (difference !== undefined)
        return yield* refuse(`${file} comes from ${difference}; use the same version, --load files and environment`)
      const twin = shards.findIndex((each) => each.nth === shard.nth)
      if (!deepEqual(shards[twin]?.swept, shard.swept)) {
        return yield* refuse(
          `${quote(typed.files[twin] ?? "")} and ${file} have different results for shard ${shard.nth}/${of}; run that shard again, and pass only its new file`,
        )
      }
    }
    const sum = new BatchAggregator(batch, runRangeOf({ ...first, nth: 1 }).from, runs)
    for (const shard of shards) sum.add(chunkOf(shard))
    if (!sum.isComplete) {
      const missing = Array.from({ length: of }, (_, nth) => nth + 1).filter(
        (nth) => shards.every((each) => each.nth !== nth) && runRangeOf({ ...first, nth }).from <= sum.last,
      )
      return yield* refuse(
        `missing shard ${listed(
          missing
            .slice(0, maxNamed)
            .map((nth) => `${nth}/${of}`)
            .concat(missing.length > maxNamed ? `${missing.length - maxNamed} more` : []),
        )}; pass the file of every shard`,
      )
    }
    const outcome = yield* shakeInPool(scenario, { ...searchDefaults, batch, load, sum, onProgress: () => {} })
    const isRepeatable = shards.every((each) => each.isRepeatable)
    const millis = performance.now() - startedAt
    yield* printShakeOutcome({ ...typed, scenario, batch, load, ascii, millis }, { ...outcome, isRepeatable })
  }),
).pipe(
  Command.withDescription("Combine the results of `shake --shard` into one report"),
  Command.withExamples([
    {
      description: "Combine the files of `shake --shard 1/2` and `shake --shard 2/2`",
      command: `${launcher} merge shard-1.json shard-2.json`,
    },
  ]),
)
