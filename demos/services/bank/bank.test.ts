import { holds } from "snowglobe"
import { test } from "vitest"
import { bank } from "./simulation.ts"

test("the bank", { timeout: 0 }, () => holds(bank, { design: { retries: "blind" }, seed: 1 }))
