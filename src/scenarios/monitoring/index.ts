/** The scenarios of the `monitoring` system. */
import type { Scenario } from "#run"
import { brokenTraces, clockSkew, noisyAlert, slowServer } from "./stories.ts"
import { monitoringStorm } from "./storm.ts"

export const scenarios: readonly Scenario[] = [slowServer, clockSkew, noisyAlert, brokenTraces, monitoringStorm]
