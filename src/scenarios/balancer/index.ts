/** The scenarios of the `balancer` system. */
import type { Scenario } from "#run"
import { busyCarts } from "./busy-carts.ts"
import { deadServer } from "./dead-server.ts"
import { lostCartUpdate } from "./lost-cart-update.ts"
import { lostSession } from "./lost-session.ts"
import { balancerStorm } from "./storm.ts"

export const scenarios: readonly Scenario[] = [deadServer, busyCarts, lostSession, lostCartUpdate, balancerStorm]
