import { holds } from "snowglobe"
import { test } from "vitest"
import { shop } from "./rules.ts"

test("a customer stays in one region", { timeout: 0 }, () => holds(shop, { seed: 1 }))
