/** What the commands say in plain text: pure functions from facts to lines. How a run is told is `#run`'s. */

import type { Design } from "#kit"
import { formatPass, type Scenario, type ShakeResult } from "#run"
import { padEnd, printable, widthOf } from "#text"
import { designOf, type listJson } from "./as-json.ts"

const columns = (rows: readonly (readonly string[])[]): readonly string[] => {
  const widths: number[] = []
  for (const row of rows) {
    for (const [index, cell] of row.entries()) widths[index] = Math.max(widths[index] ?? 0, widthOf(cell))
  }
  return rows.map((row) =>
    row
      .map((cell, index) => padEnd(cell, widths[index] ?? 0))
      .join("  ")
      .trimEnd(),
  )
}

const indent = (lines: readonly string[]): readonly string[] => lines.map((line) => `  ${line}`)

export const tellList = (list: ReturnType<typeof listJson>): readonly string[] =>
  [
    "SCENARIOS (with +monitoring after its name, each has a dashboard beside it)",
    ...indent(
      columns(
        list.scenarios.map(({ name, aliases, expects, summary }) => [
          name,
          expects,
          aliases.length === 0 ? summary : `${summary} (also ${aliases.join(", ")})`,
        ]),
      ),
    ),
    ...list.systems.flatMap((system) => [
      "",
      `SYSTEM ${system.name}: ${system.description}`,
      "  designs (the default first; ! marks what breaks an invariant)",
      ...indent(
        indent(
          columns(
            system.designs.map(({ choice, description, default: sound, values }) => [
              choice,
              [...values]
                .sort((left, right) => Number(right.name === sound) - Number(left.name === sound))
                .map((value) => (value.sound ? value.name : `${value.name}!`))
                .join(" "),
              description,
            ]),
          ),
        ),
      ),
      "  invariants",
      ...indent(indent(columns(system.invariants.map(({ name, kind, description }) => [name, kind, description])))),
    ]),
  ].map(printable)

/** How a batch went in which no violation was shrunk to a story. */
export const tellTally = (
  scenario: Scenario,
  seed: number,
  tally: ShakeResult,
  design: Design,
  ascii: boolean,
): readonly string[] => {
  const { verdict, runs } = tally
  // Nothing broke, and a run did not end by itself: what it was is told beside.
  if (verdict === "violated") return [`${scenario.name}, seed ${seed}: no verdict, after ${runs} runs that held`]
  return formatPass({ ...tally, verdict, scenario, seed, design: designOf(scenario, design) }, { ascii })
}
