/** A written card agrees with the rest of its report. */
import { expect, it } from "vitest"
import { runCliInline } from "../../cli/run-cli.ts"

const reportOf = async (scenario: string) => (await runCliInline("run", scenario)).out

it("monitoring/clock-skew lists the skew of the server whose line is misdated", async () => {
  expect(await reportOf("monitoring/clock-skew")).toMatch(/(server\d+)'s later line.*FAULTS +\S+ clock skew \1 /s)
})

it("cache/dual-write lists the delay of the write that it draws", async () => {
  const report = await reportOf("cache/dual-write")
  const delayedAt = Number(/FAULTS .* at ([\d.]+) s/.exec(report)?.[1])
  const drawnAt = Number(/(\d+) .* write 1 /.exec(report)?.[1]) / 1000
  expect(drawnAt).toBeCloseTo(delayedAt, 1)
})

it("checkout/outbox does not draw the recovery of an order as a second write", async () => {
  expect((await reportOf("checkout/outbox")).match(/saves the order/g)).toHaveLength(1)
})
