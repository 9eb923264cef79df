/**
 * The strength of the search: the share of its runs that hit each of `hardBugs`. The number of the first failing run would be too noisy,
 * because its standard deviation is as large as its mean. rates.tsv has the last measurement, and the READMEs' tables come from it.
 */
import { readFileSync, writeFileSync } from "node:fs"

export interface Rate {
  readonly name: string
  readonly runs: number
  /** How many of the runs violate an invariant. */
  readonly hits: number
}

const file = new URL("rates.tsv", import.meta.url)

export const recordedRates = (): readonly Rate[] =>
  readFileSync(file, "utf8")
    .trim()
    .split(/\r?\n/)
    .slice(1)
    .map((line) => line.split("\t"))
    .map(([name = "", runs, hits]) => ({ name, runs: Number(runs), hits: Number(hits) }))

export const recordRates = (rates: readonly Rate[]): void =>
  writeFileSync(file, `bug\truns\thits\n${rates.map(({ name, runs, hits }) => `${name}\t${runs}\t${hits}\n`).join("")}`)

/** Hits per 100 runs, with 1 decimal. */
export const formatRate = ({ runs, hits }: Rate): string => ((100 * hits) / runs).toFixed(1)

/** With fewer hits than this, a rate is too uncertain to be compared. */
export const minHits = 5

/** With about 30 bugs, a change that only renumbers the random draws fails by chance at most 3 times in 100. */
const significance = 0.001

/**
 * Whether a rate has fallen by more than chance explains. If both rates were equal, each hit would belong to a measurement with the
 * probability of its share of the runs. This is the conditional test for 2 Poisson means (Przyborowski and Wilenski, 1940).
 */
export const hasFallen = (before: Rate, after: Rate): boolean => {
  const [total, share] = [before.hits + after.hits, after.runs / (before.runs + after.runs)]
  let chance = 0
  for (let hits = 0, logTerm = total * Math.log(1 - share); hits <= after.hits; hits++) {
    chance += Math.exp(logTerm)
    logTerm += Math.log(((total - hits) / (hits + 1)) * (share / (1 - share)))
  }
  return chance < significance
}

/** The geometric mean of the factors by which the rates have changed. A rate of 0 counts as half a hit. */
export const meanChange = (pairs: readonly (readonly [before: Rate, after: Rate])[]): number => {
  const logOf = ({ runs, hits }: Rate) => Math.log(Math.max(hits, 0.5) / runs)
  return Math.exp(pairs.reduce((sum, [before, after]) => sum + logOf(after) - logOf(before), 0) / pairs.length)
}

/** A Markdown table of the recorded rates of some systems. An entry such as `kafka bug=` selects only the flaws that begin so. */
export const rateTable = (...systems: readonly string[]): string => {
  const rows = recordedRates().flatMap((rate) => {
    const [system = "", ...flaw] = rate.name.split(" ")
    const apart = rate.hits < minHits ? "too few hits" : Math.round(rate.runs / rate.hits)
    const cells = [`\`${system}\``, `\`${flaw.join(" ")}\``, `${rate.hits} in ${rate.runs.toLocaleString("en")}`]
    return systems.some((each) => rate.name.startsWith(each.endsWith("=") ? each : `${each} `))
      ? [[...cells, formatRate(rate), apart]]
      : []
  })
  const head = ["System", "Flaw", "Hits in runs", "Hits per 100 runs", "Runs for each hit"]
  return [head, ["---", "---", "--:", "--:", "--:"], ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n")
}
