/** The failure of a hand-written test has no secret. The secret here is made up. */
import assert from "node:assert"
import { inspect } from "node:util"
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { always, defineSystem, Events, facts, record, simulate } from "snowglobe"
import { expect, it, vi } from "vitest"

const token = "made-up-secret-4711"
vi.stubEnv("API_TOKEN", token)

const Used = Schema.TaggedStruct("Used", { token: Schema.String })

const systemWith = (onUse: (used: typeof Used.Type) => void) =>
  defineSystem({
    name: "leaky",
    description: "A node records its token.",
    nodes: { server: record(Used, { token }) },
    invariants: { seen: always("It is seen.", ({ on }) => on(facts(Used), onUse)) },
  })

it("masks an assertion about the true value, which fails inside a property", async () => {
  const property = fc.property(fc.constant(1), (seed) => {
    const [used] = Events.collect(
      facts(Used),
      simulate(
        systemWith(() => {}),
        { calls: [], seed },
      ),
    )
    assert.notEqual(used?.token, token)
  })
  const printed = await fc.assert(property).catch((error: unknown) => inspect(error))
  expect(printed).toContain("actual: '$API_TOKEN'")
  expect(printed).not.toContain(token)
})

it("masks the error that an invariant throws", () => {
  const system = systemWith((used) => {
    throw new TypeError(`bad ${used.token}`)
  })
  expect(() => simulate(system, { calls: [] })).toThrow("bad $API_TOKEN")
})
