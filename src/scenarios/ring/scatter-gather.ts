/**
 * A scan queries all shards and takes as long as the slowest. With 4 shards, few scans hit a slow one; with 64,
 * nearly half do (004:1201). A router that silently omits an unresponsive shard returns a wrong result.
 */
import { every, part, put, tell } from "./stories.ts"
import { stormOptions } from "./storm.ts"

const scan = (at: number, client: number) => ({ at, client, call: { _tag: "scan" } as const })

export const scatterGather = tell(
  {
    name: "ring/scatter-gather",
    aliases: ["ring/scatter"],
    summary: "Scatter-gather: one shard does not respond, and a scan returns a partial result as if complete.",
    parts: part({ design: { gather: "silent" }, parameters: { shards: 4, spare: 1, keys: 40, clients: 3 } }),
    expects: "violated",
    about: ["a-partial-answer-says-so"],
    opening: { at: 1_900_000, question: "s3 falls silent. Does a scan say that its keys are missing?", selects: "s3" },
  },
  {
    lines: [every(20, 60, (at, nth) => put(at, 1, nth), 100), every(50, 50, (at) => scan(at, 2), 400)],
    faults: "latency:*->*=tailed/1ms@300+2500,pause:s3@2s+800",
    calmAt: 3200,
    until: 20_000,
  },
  { ...stormOptions, parameters: [] },
)
