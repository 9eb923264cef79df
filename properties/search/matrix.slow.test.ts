/** The slow counterpart of matrix.test.ts. */

import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { checkMatrixRow, type MatrixCell, type MatrixRow } from "#search"
import { defineScenario, type Scenario, scenarioOf } from "#simulator/run"
import { oneNode } from "../../demos/register.ts"
import { runCliInlineJson, runCliJson } from "../cli/run-cli.ts"

const storm = scenarioOf(oneNode)

const cellsOf = (variant: MatrixRow, runs = 60, scenario: Scenario = storm): readonly MatrixCell[] =>
  checkMatrixRow(scenario, variant, { seed: 1, runs }).cells

describe("the matrix", () => {
  it("disagrees on an undeclared violation, and on a declared violation that is not found", () => {
    const boast: MatrixRow = { design: { write: "in-memory" }, declared: { linearizable: "holds" } }
    expect(cellsOf(boast)).toMatchObject([{ observed: "violated", agrees: false }])
    const shy: MatrixRow = { design: {}, declared: { linearizable: "violated" } }
    // The matrix makes 1,000 runs before it gives up, so these are short.
    const short = defineScenario({ system: oneNode, storm: { operations: 4, faults: 0 } })
    expect(cellsOf(shy, 20, short)).toMatchObject([{ observed: "holds", runs: 1000, agrees: false }])
  })

  it("gives the same result with any number of processes", async () => {
    const load = fileURLToPath(new URL("../../demos/register.ts", import.meta.url))
    const args = ["matrix", "register", "--load", load, "--runs", "40"]
    const outputs = [await runCliInlineJson(...args, "--jobs", "1"), await runCliJson(...args, "--jobs", "2")]
    expect(outputs[0]?.json).toMatchObject({ agrees: true, runs: 40 })
    expect(outputs[1]?.json).toEqual(outputs[0]?.json)
    expect(outputs.map(({ code }) => code)).toEqual([0, 0])
    for (const each of outputs[0]?.json.cells ?? []) {
      expect(Object.keys(each).slice(0, 8)).toEqual([
        "system",
        "design",
        "invariant",
        "declared",
        "observed",
        "runs",
        "exercised",
        "agrees",
      ])
    }
  })
})
