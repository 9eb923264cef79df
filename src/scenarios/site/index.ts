/** The scenarios of the `site` system. */
import type { Scenario } from "#run"
import { growingUp } from "./growing-up.ts"
import { siteStorm } from "./storm.ts"

export const scenarios: readonly Scenario[] = [growingUp, siteStorm]
