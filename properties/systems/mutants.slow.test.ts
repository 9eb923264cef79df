/** `shake` reports each blatant mutant of `npm run flaws` as a violation. */
import { expect, it } from "vitest"
import { systems } from "#systems"
import { sample } from "../support/thorough/scale.ts"
import { blatantRuns, type Mutant, type Search, search, searchFor } from "../tools/flaws/mutant.ts"
import { mutantsOf } from "../tools/flaws/mutants.ts"

it("a search for an unknown invariant is an error, not a surviving mutant", async () => {
  const [result] = await search([{ scenario: "queue/storm", design: {}, invariant: "typo", seed: 1, runs: 1 }])
  expect(result?.error).toMatch(/^queue\/storm has no invariant typo; it has .*depth-is-bounded/)
})

it("a mutant of a system that is used through another has the same result in any order", async () => {
  // Checkout imports the queue, and only the queue imports this file.
  const mutant: Mutant = {
    kind: "blatant",
    description: "a node never applies an entry",
    design: {},
    edits: [
      { file: "systems/replication/algorithm/raft.ts", original: "this.host.apply(entry)", mutated: "void entry" },
    ],
  }
  const [mutated, correct] = [
    searchFor("checkout", mutant, 1, 1),
    { scenario: "checkout/storm", design: {}, seed: 1, runs: 1 },
  ]
  const isFound = async (searches: readonly Search[]) =>
    (await search(searches)).map(({ found }) => found !== undefined)
  expect(await isFound([correct, mutated])).toEqual([false, true])
  expect(await isFound([mutated, correct])).toEqual([true, false])
})

// One test, because one child process for all mutants is several times faster than one for each system.
it("every blatant mutant violates an invariant of its system", async () => {
  const blatant = sample(systems, 5).flatMap((system) =>
    mutantsOf(system.name)
      .filter(({ kind }) => kind === "blatant")
      .map((mutant) => ({ system, mutant })),
  )
  const results = await search(blatant.map(({ system, mutant }) => searchFor(system.name, mutant, 1, blatantRuns)))
  const missed = blatant.flatMap(({ system, mutant }, nth) => {
    const { found, error = "it survives" } = results[nth] ?? {}
    // A crash of the mutated code (`no-defects`) would say nothing about the invariants.
    const isCaught = system.invariants.some(({ name }) => name === found?.invariant)
    return isCaught ? [] : [`${system.name}: ${mutant.description}: ${found?.invariant ?? error}`]
  })
  expect(missed).toEqual([])
})

it("a mutant's own faults or script expose it in the first run, and the correct code survives them", async () => {
  const scripted = systems.flatMap(({ name }) =>
    mutantsOf(name).flatMap((mutant) => ((mutant.faults ?? mutant.script) === undefined ? [] : { name, mutant })),
  )
  const results = await search(
    scripted.flatMap(({ name, mutant }) =>
      [mutant, { ...mutant, edits: [] }].map((each) => searchFor(name, each, 1, 1)),
    ),
  )
  expect(scripted).not.toEqual([])
  for (const [nth, { mutant }] of scripted.entries()) {
    const outcomes = results.slice(2 * nth, 2 * nth + 2).map(({ found, error }) => error ?? found?.invariant ?? "holds")
    expect.soft(outcomes, mutant.description).toEqual([mutant.violates ?? "the invariant after `violates:`", "holds"])
  }
})
