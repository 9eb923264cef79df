/** The scenarios of the `projection` system. */
import type { Scenario } from "#run"
import { backfillBehindTheCursor } from "./backfill-behind-the-cursor.ts"
import { cdcToOlap } from "./cdc-to-olap.ts"
import { countsTwice } from "./counts-twice.ts"
import { deadlock } from "./deadlock.ts"
import { dualWrite } from "./dual-write.ts"
import { hotCounter } from "./hot-counter.ts"
import { nightlySummary } from "./nightly-summary.ts"
import { notNull } from "./not-null.ts"
import { rebuildLive } from "./rebuild-live.ts"
import { reportOnOltp } from "./report-on-oltp.ts"
import { sharedTable } from "./shared-table.ts"
import { projectionStorm } from "./storm.ts"

export const scenarios: readonly Scenario[] = [
  countsTwice,
  rebuildLive,
  hotCounter,
  deadlock,
  reportOnOltp,
  cdcToOlap,
  dualWrite,
  backfillBehindTheCursor,
  notNull,
  nightlySummary,
  sharedTable,
  projectionStorm,
]
