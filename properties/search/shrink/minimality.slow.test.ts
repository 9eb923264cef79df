/** Tests that the counterexamples of flawed designs are 1-minimal, and almost always as small as the smallest known. */
import { expect, it } from "vitest"
import { shake } from "#search"
import { scenarios } from "#systems"
import { isThorough, rotating } from "../../support/thorough/scale.ts"
import { withoutStacks } from "../../systems/play.ts"
import { expectMinimal } from "./minimality.fixtures.ts"

withoutStacks()

const designs = scenarios.flatMap((storm) => {
  if (!storm.name.endsWith("/storm")) return []
  return Object.entries(storm.system.designs).flatMap(([choice, { values }]) =>
    Object.entries(values).flatMap(
      ([
        value,
        {
          breaks: [invariant],
        },
      ]) =>
        invariant === undefined
          ? []
          : [{ name: `${storm.name} ${choice}=${value}`, storm, design: { [choice]: value }, invariant }],
    ),
  )
})

it.each(rotating(designs, isThorough ? 40 : 160))(
  "$name: nothing can be removed from the counterexample",
  ({ storm, design, invariant }) => {
    const { violation } = shake(storm, { seed: 1, numRuns: 1000, design, invariant })
    if (violation === undefined) expect.fail("It found nothing.")
    expectMinimal(storm, violation)
  },
)

// A result with 2 faults gets no variations, so this needs a pass of its own.
it("removes a crash that only decides which node leads", () => {
  const storm = scenarios.find(({ name }) => name === "replication/storm") ?? expect.fail()
  const { violation } = shake(storm, { seed: 1, numRuns: 1, design: { ack: "local" } })
  expect(violation?.input.faults).toMatchObject([{ kind: "partition" }])
})
