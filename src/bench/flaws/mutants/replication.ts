import type { Mutant } from "../mutant.ts"

export const mutants: readonly Mutant[] = [
  {
    description: "a follower acknowledges what its disk does not have yet",
    kind: "subtle",
    file: "systems/replication/replica.ts",
    original: "return Math.min(this.state.matched, this.state.durable)",
    mutated: "return this.state.matched",
  },
  {
    description: "the longest log wins an election, whatever its epoch",
    kind: "subtle",
    file: "systems/replication/state.ts",
    original:
      "return request.lastEpoch > lastEpoch || (request.lastEpoch === lastEpoch && request.lastLsn >= this.last)",
    mutated: "return request.lastLsn >= this.last",
  },
  {
    description: "a node that has lost its disk votes",
    kind: "subtle",
    file: "systems/replication/state.ts",
    original: "if (this.rebuilding || request.epoch < this.epoch)",
    mutated: "if (request.epoch < this.epoch)",
  },
  {
    description: "a vote is renamed into place before it is synced",
    kind: "subtle",
    file: "systems/replication/hard-state.ts",
    original: "Effect.andThen(file.writeAll(bytes), file.sync)",
    mutated: "file.writeAll(bytes)",
  },
]
