import * as fc from "fast-check"
import { Events, faultSchedule, simulate } from "snowglobe"
import { expect, test } from "vitest"
import { Invoices, invoices } from "./invoices.ts"

const numbersAreUnique = (write: "synced" | "unsynced") =>
  fc.property(
    fc.array(fc.nat(2000), { minLength: 1 }), // the times of the calls, in simulated milliseconds
    faultSchedule(invoices, { kinds: ["crash"], targets: ["server1"], until: 1000 }),
    (times, faults) => {
      const calls = times.map((at) => ({ at, client: 1, call: { _tag: "next" as const } }))
      const result = simulate(invoices, { design: { write }, calls, faults })
      const numbers = Events.collect(Events.successes(Invoices, "next"), result).map(({ response }) => response)
      expect(numbers).not.toEqual([])
      expect(numbers).toEqual([...new Set(numbers)])
    },
  )

test("no crash repeats a number", { timeout: 0 }, () => fc.assert(numbersAreUnique("synced")))

test("flawed: an unsynced counter repeats a number", { timeout: 0 }, () =>
  expect(fc.assert(numbersAreUnique("unsynced"), { seed: 1 })).rejects.toThrow("Counterexample"),
)
