import { holds } from "snowglobe"
import { test } from "vitest"
import { bank } from "./simulation.ts"

test("the bank", { timeout: 600_000 }, () => holds(bank, { design: { retries: "blind" } }))
