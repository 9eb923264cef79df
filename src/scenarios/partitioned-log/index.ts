/** The scenarios of the `partitioned-log` system. */
import type { Scenario } from "#run"
import { rebalance } from "./rebalance.ts"
import { partitionedLogStorm } from "./storm.ts"

export const scenarios: readonly Scenario[] = [rebalance, partitionedLogStorm]
