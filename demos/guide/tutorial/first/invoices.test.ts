import { holds } from "snowglobe"
import { test } from "vitest"
import { invoices } from "./invoices.ts"

test("invoice numbers are unique", { timeout: 60_000 }, () => holds(invoices, { seed: 1 }))
