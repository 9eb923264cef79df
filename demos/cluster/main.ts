/** A runner's production entry point. Start `node main.ts 127.0.0.1` and `node main.ts 127.0.0.2`, which share a database file. */
import { NodeClusterSocket, NodeRuntime } from "@effect/platform-node"
import { SqliteClient } from "@effect/sql-sqlite-node"
import { Layer, Option } from "effect"
import { RunnerAddress } from "effect/cluster"
import { Changes, FencedCounterLive } from "./counter.ts"

const [, , host = "127.0.0.1"] = process.argv

FencedCounterLive.pipe(
  Layer.provide(
    NodeClusterSocket.layer({
      storage: "sql",
      shardingConfig: { runnerAddress: Option.some(RunnerAddress.make(host, 34431)) },
    }),
  ),
  Layer.provide(Changes),
  Layer.provide(SqliteClient.layer({ filename: "cluster.db" })),
  Layer.launch,
  NodeRuntime.runMain,
)
