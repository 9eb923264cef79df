/** Differential tests: random programs for `net`, `http` and `fetch` observe the same on real loopback sockets and in the simulator. */
import { isDeepStrictEqual } from "node:util"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import {
  clientKinds,
  type Outcome,
  observe,
  type Program,
  requestActions,
  serverActions,
  socketActions,
} from "../../support/fixtures/node/network-programs.ts"
import { runs } from "../../support/thorough/scale.ts"
import { callOnce } from "./simulate.ts"

const system = defineNodeSystem({
  name: "programs",
  description: "A client runs small programs on its loopback interface.",
  nodes: { idle: () => {} },
  client: "../../support/fixtures/node/network-programs.ts",
  calls: { observe: fc.constant(null) },
  invariants: () => ({}),
})

const simulated = async (program: Program, times: number, seed: number): Promise<readonly Outcome[]> => {
  const { response } = await callOnce(system, "observe", { program, times }, "", seed)
  expect(response).toBeInstanceOf(Array)
  return response as Outcome[]
}

const race = fc.option(fc.integer({ min: 1, max: 5 }), { freq: 2 })
const stepsOf = <A>(step: fc.Arbitrary<A>, maxLength: number) =>
  fc.array(step, { minLength: 1, maxLength, size: "max" })

const netPrograms: fc.Arbitrary<Program> = fc.record({
  kind: fc.constant("net"),
  allowHalfOpen: fc.record({ client: fc.boolean(), server: fc.boolean() }),
  early: fc.oneof(
    fc.constant([]),
    fc.array(fc.constantFrom("write", "write", "end", "destroy", "pause"), { maxLength: 2 }),
  ),
  steps: stepsOf(fc.tuple(fc.constantFrom("client", "server"), fc.constantFrom("write", "write", ...socketActions)), 7),
  race,
})

const httpPrograms: fc.Arbitrary<Program> = fc.record({
  kind: fc.constant("http"),
  requests: stepsOf(
    fc.record({ client: fc.constantFrom(...clientKinds), bodyBytes: fc.constantFrom(0, 0, 9, 30_000) }),
    3,
  ),
  steps: stepsOf(
    fc.tuple(
      fc.nat({ max: 5 }),
      fc.oneof(
        { weight: 8, arbitrary: fc.constantFrom("respond", "respond", ...requestActions) },
        { weight: 1, arbitrary: fc.constantFrom(...serverActions) },
      ),
    ),
    10,
  ),
  race,
})

/** Whether the outcome depends neither on timing nor on the sizes of reads. */
const isDetermined = ({ race, steps }: Program): boolean =>
  (race ?? steps.length) >= steps.length && !steps.some(([, action]) => action === "flood" || action === "write 70 kB")

/** A busy machine can make a real run look settled too early, so a difference counts only if it persists with longer waits. */
const realWaits = [1, 10, 100]

const compare = async (program: Program): Promise<void> => {
  const outcomes = [...(await simulated(program, 2, 1))]
  if (isDetermined(program)) expect(outcomes[1]).toEqual(outcomes[0])
  let real: Outcome | undefined
  const isProduced = () => outcomes.some((outcome) => isDeepStrictEqual(outcome, real))
  for (const [nth, millis] of realWaits.entries()) {
    real = await observe(program, millis)
    for (let seed = 0; seed < 4 ** nth && !isProduced() && !isDetermined(program); seed++)
      outcomes.push(...(await simulated(program, 30, 4 ** nth + seed + 1)))
    if (isProduced()) return
  }
  expect(outcomes[0]).toEqual(real)
}

// The simulated TCP follows Linux. Other kernels report some failures differently.
describe.runIf(process.platform === "linux")("the simulator produces the outcome that real sockets give", () => {
  it.each([
    ["net", netPrograms],
    ["http and fetch", httpPrograms],
  ])("for random programs that use %s", async (_, programs) => {
    await fc.assert(fc.asyncProperty(fc.noBias(programs), compare), { numRuns: runs(15) })
  })
})
