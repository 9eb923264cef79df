import { breaks, holds } from "snowglobe"
import { test } from "vitest"
import { invoices } from "./invoices.ts"

test("invoice numbers are unique", { timeout: 0 }, () => holds(invoices, { seed: 1 }))

test("an unsynced counter repeats a number", { timeout: 0 }, () =>
  breaks(invoices, { design: { write: "unsynced" }, invariant: "unique" }),
)
