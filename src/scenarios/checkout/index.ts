/** The scenarios of the `checkout` system. */
import type { Scenario } from "#run"
import { chargedTwice } from "./charged-twice.ts"
import { outbox } from "./outbox.ts"
import { checkoutStorm } from "./storm.ts"

export const scenarios: readonly Scenario[] = [chargedTwice, outbox, checkoutStorm]
