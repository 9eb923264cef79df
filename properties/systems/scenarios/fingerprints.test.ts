/** fingerprints.tsv lists the scenarios that exist. */
import { expect, it } from "vitest"
import { scenarios } from "#systems"
import { committed, hint } from "./committed-fingerprints.ts"

it("the file has one line for each scenario's script, and otherwise only those of designs", () => {
  const scripts = committed.map((line) => line.split("\t")[0]).filter((run) => !/^\S+\/storm /.test(run ?? ""))
  expect(scripts, hint).toEqual(scenarios.map(({ name }) => name))
})
