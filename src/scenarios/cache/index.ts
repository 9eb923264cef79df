/** The scenarios of the `cache`, `cache-eviction` and `cache-load` systems. */
import type { Scenario } from "#run"
import { dualWrite } from "./dual-write.ts"
import { cacheEvictionStorm } from "./eviction-storm.ts"
import { cacheLoadStorm } from "./load-storm.ts"
import { lruThrashing } from "./lru-thrashing.ts"
import { missedInvalidation } from "./missed-invalidation.ts"
import { missedWhileDown } from "./missed-while-down.ts"
import { replacedLeaderboard } from "./replaced-leaderboard.ts"
import { revokedPermission } from "./revoked-permission.ts"
import { scanPollution } from "./scan-pollution.ts"
import { staleFill } from "./stale-fill.ts"
import { cacheStorm } from "./storm.ts"
import { coldRestart, lostNode, stampede } from "./under-load.ts"

export const scenarios: readonly Scenario[] = [
  staleFill,
  dualWrite,
  revokedPermission,
  missedInvalidation,
  missedWhileDown,
  replacedLeaderboard,
  cacheStorm,
  scanPollution,
  lruThrashing,
  cacheEvictionStorm,
  coldRestart,
  lostNode,
  stampede,
  cacheLoadStorm,
]
