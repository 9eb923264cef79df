/** The scenarios of the `web` system. */
import type { Scenario } from "#run"
import { heavyReport } from "./heavy-report.ts"
import { leakedConnections } from "./leaked-connections.ts"
import { liveAnalytics } from "./live-analytics.ts"
import { retryStorm } from "./retry-storm.ts"
import { slowQuery } from "./slow-query.ts"
import { webStorm } from "./storm.ts"
import { tooManyConnections } from "./too-many-connections.ts"

export const scenarios: readonly Scenario[] = [
  slowQuery,
  tooManyConnections,
  leakedConnections,
  retryStorm,
  heavyReport,
  liveAnalytics,
  webStorm,
]
