import { holds } from "snowglobe"
import { test } from "vitest"
import { slowTakeover } from "./simulation.ts"

test("the cluster", { timeout: 0 }, () => holds(slowTakeover, { seed: 1 }))
