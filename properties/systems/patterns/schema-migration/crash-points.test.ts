/** The procedures that crash-points.slow.test.ts interrupts complete if no node crashes. */
import { describe } from "vitest"
import { testWithoutCrashes } from "../../crash-points.ts"
import { withoutStacks } from "../../play.ts"
import { procedures } from "./crash-points.fixtures.ts"

withoutStacks()

describe.each(Object.entries(procedures))("%s", (_, procedure) => testWithoutCrashes(procedure))
