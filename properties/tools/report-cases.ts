/** The reports that the documentation leads to: those of the scripts that fail, and those of the searches in the tables of designs. */
import { exampleOf } from "#lessons/explain"
import { matrixRowsOf, shake } from "#search"
import { type Finding, invariantToExplain } from "#search/report"
import { type Design, declarationOf, spellDesign } from "#simulator/kit"
import { run, type Scenario } from "#simulator/run"
import { folderOf, scenarioNamed, scenarios } from "#systems"

export const isPattern = ({ name }: { readonly name: string }): boolean =>
  folderOf(name)?.startsWith("patterns/") === true

/** Each flawed design of the cluster and the main systems, with the command that its README gives for it. */
export const examples = [...new Set(scenarios.map(({ system }) => system))]
  .filter((system) => !isPattern(system))
  .flatMap((system) =>
    matrixRowsOf(system)
      .filter(({ design }) => declarationOf(system, design).breaks.length > 0)
      .map(({ design }) => {
        const { command, scenario = scenarioNamed(`${system.name}/storm`) } = exampleOf(scenarios, system, design)
        return { name: `${system.name} ${spellDesign(design)}`, design, scenario, command }
      }),
  )

export const searches = examples.filter(({ command }) => command.includes(" shake "))

/** The scenarios whose script violates an invariant, including those of the patterns. */
export const failingScripts = scenarios.filter(({ expects, needsFault }) => expects === "violated" && !needsFault)

export const findingOfScript = (scenario: Scenario): Finding => {
  const input = scenario.script(1)
  const result = run(scenario, input)
  const invariant = invariantToExplain(result)
  if (invariant === undefined) throw new Error(`The script of ${scenario.name} violates nothing.`)
  return { scenario, input, result, invariant }
}

/** What a search has found, as plain data. */
export type Found = Omit<Finding, "scenario" | "result">

const maxRuns = 1000

/** Searches and shrinks as `shake` does. It returns undefined if no run violates an invariant. */
export const search = (scenario: Scenario, design: Design, seed: number): Found | undefined => {
  const { violations, runs, exercised, faultsFired } = shake(scenario, { seed, design, numRuns: maxRuns })
  if (violations[0] === undefined) return undefined
  const { input, invariant, run, how, shrinks: steps, drawnFrom, otherwise } = violations[0]
  const batch = { seed, run, runs, how, millis: 0, steps, exercised, faultsFired, drawnFrom }
  return { input, invariant, batch: { ...batch, ...(otherwise && { otherwise }) } }
}

export const findingOfSearch = (scenario: Scenario, found: Found): Finding => ({
  ...found,
  scenario,
  result: run(scenario, found.input),
})
