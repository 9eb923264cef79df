/**
 * The article says (004:1137) that adding 4 shards moves about 75 % of the data under modulo hashing, and about 25 %
 * on a consistent-hash ring. Measured here on two stores with the same load, both move 50 %. The 4 new shards must
 * hold half of the data, so no balanced placement can move less. Doubling under modulo splits each shard in two and
 * moves nothing else. The two differ in the step from 4 to 5 shards.
 */
import type { Input, Scenario } from "#run"
import { ring } from "#systems"
import { defaultTopology } from "#world"
import { every, get, put, resize, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

const store = (placement: string) => ({
  system: ring,
  design: { placement },
  parameters: { shards: 4, spare: 4, keys: 400, pace: 0, clients: 8 },
  topology: defaultTopology,
})

const writers = 7

/**
 * Makes every resize in a random run target `shards`. With other targets, modulo would move more keys than necessary.
 */
const onlyTo =
  (shards: number) =>
  (input: Input): Input => ({
    ...input,
    operations: input.operations.map((each) =>
      (each.call as { readonly _tag: string })._tag === "resize" ? { ...each, call: { _tag: "resize", shards } } : each,
    ),
  })

/** The same scenario, from 4 shards to any other number. */
export const fourTo = (shards: number): Scenario => {
  const told = tell(
    {
      name: "ring/four-to-eight",
      summary: "Modulo and consistent hashing both move 50 % of the keys when 4 shards become 8.",
      parts: { modulo: store("modulo"), ring: store("ring") },
      expects: "holds",
      about: ["modulo.acknowledged-writes-are-read", "ring.moves-only-what-must", "ring.one-holder-afterwards"],
      opening: { at: 1_400_000, question: "ring.s5 and three others join. How many keys move?", selects: "ring.s5" },
    },
    {
      lines: [
        every(3, 400, (at, nth) => put(at, 1 + (nth % writers), nth), 100),
        every(40, 50, (at, nth) => get(at, 8, nth * 9), 1000),
        resize(1500, 8, shards),
      ],
      calmAt: 3000,
      until: 20_000,
    },
    { ...stormOptions, parameters: [] },
  )
  return { ...told, inputs: told.inputs.map(onlyTo(shards)) }
}

export const fourToEight = fourTo(8)
