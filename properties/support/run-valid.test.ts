import { expect, it } from "vitest"
import { runScript } from "../simulator/kit/helpers.ts"
import { faults, playing } from "../systems/play.ts"

it("a test helper refuses a fault of a node that does not exist", () => {
  const { named, play } = playing("schema-migration")
  expect(() => play("storm", { faults: faults("crash:db@100+100") })).toThrow("unknown node 'db'")
  expect(() => runScript(named("storm").system, { faults: "crash:db@100+100" })).toThrow("unknown node 'db'")
})
