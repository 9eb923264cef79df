/** The scenarios of the `replication` system. */
import type { Scenario } from "#run"
import { slowReplicas } from "./backlog.ts"
import { expiredLease } from "./expired-lease.ts"
import { failover } from "./failover.ts"
import { lostWrite } from "./lost-write.ts"
import { readYourWrites } from "./read-your-writes.ts"
import { splitBrain } from "./split-brain.ts"
import { staleness } from "./staleness.ts"
import { replicationStorm } from "./storm.ts"
import { tornTail } from "./torn-tail.ts"
import { twoOfFive } from "./two-of-five.ts"

export const scenarios: readonly Scenario[] = [
  lostWrite,
  failover,
  readYourWrites,
  expiredLease,
  staleness,
  slowReplicas,
  splitBrain,
  twoOfFive,
  tornTail,
  replicationStorm,
]
