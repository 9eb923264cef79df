/** The scenarios of the `ring` system. */
import type { Scenario } from "#run"
import { cachedDirectory } from "./cached-directory.ts"
import { celebrity } from "./celebrity.ts"
import { celebrityList } from "./celebrity-list.ts"
import { flipFirst } from "./flip-first.ts"
import { fourToEight } from "./four-to-eight.ts"
import { hotKey } from "./hot-key.ts"
import { hotShard } from "./hot-shard.ts"
import { joinUnderLoad } from "./join-under-load.ts"
import { lostDisk } from "./lost-disk.ts"
import { migration } from "./migration.ts"
import { offlineReshard } from "./offline-reshard.ts"
import { readSkew } from "./read-skew.ts"
import { scatterGather } from "./scatter-gather.ts"
import { staleCopy } from "./stale-copy.ts"
import { ringStorm } from "./storm.ts"
import { transfer } from "./transfer.ts"

export const scenarios: readonly Scenario[] = [
  joinUnderLoad,
  fourToEight,
  flipFirst,
  staleCopy,
  cachedDirectory,
  transfer,
  migration,
  lostDisk,
  hotKey,
  hotShard,
  celebrity,
  celebrityList,
  scatterGather,
  offlineReshard,
  readSkew,
  ringStorm,
]
