/** The scenarios of the `shop` system. */
import type { Scenario } from "#run"
import { endToEnd } from "./end-to-end.ts"

export const scenarios: readonly Scenario[] = [endToEnd]
