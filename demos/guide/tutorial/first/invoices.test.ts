import { holds } from "snowglobe"
import { test } from "vitest"
import { invoices } from "./invoices.ts"

test("invoice numbers are unique", { timeout: 0 }, () => holds(invoices, { seed: 1 }))
