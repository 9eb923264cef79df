/** What a session at the screen came to, in plain text: verdict, token, and the line that plays it again. */
import {
  firstViolated,
  inPart,
  legible,
  type RunResult,
  sayFaultAt,
  sayUntolerated,
  tokenOfRun,
  withLoaded,
} from "#run"
import type { Ending } from "#ui"

const seconds = (micros: number): string => `${(micros / 1_000_000).toFixed(3)} s`

const signs = { violated: "✗", holds: "✔", unknown: "…" } as const

const sayTrial = ({ label, verdict, brokeAt }: Ending["designRuns"][number]): string =>
  `${label} ${signs[verdict]}${brokeAt === undefined ? "" : ` at ${seconds(brokeAt)}`}`

/** What a run came to, in one line. */
export const sayResult = (result: RunResult): string => {
  const { input, verdict } = result
  const broken = firstViolated(result)
  const faults = input.faults.length === 0 ? "" : `, ${input.faults.map(sayFaultAt).join(", ")}`
  const came =
    broken?.violation === undefined
      ? verdict
      : `✗ ${inPart(broken.part, broken.name)} at ${seconds(broken.violation.at)}`
  return `${came}${faults}`
}

/** `load` are the files that were loaded for it. */
export const tellEnding = ({ result, designRuns, otherwise }: Ending, load: readonly string[]): readonly string[] => {
  const { scenario, input, verdict } = result
  const broken = firstViolated(result)
  const token = tokenOfRun(result)
  const others = Object.entries(otherwise).map(([choice, value]) => ` --design ${choice}=${value}`)
  return [
    `${scenario.name}, seed ${input.seed}, ${seconds(input.calmAt)}: ${verdict}`,
    ...(broken?.violation === undefined
      ? []
      : [
          `✗ ${inPart(broken.part, broken.name)}, violated at ${seconds(broken.violation.at)}`,
          `  ${legible(input)(broken.violation.because)}`,
          ...(broken.untolerated === undefined ? [] : [`  ${sayUntolerated(broken.untolerated)}`]),
        ]),
    ...(input.faults.length === 0 ? [] : [`  faults: ${input.faults.map(sayFaultAt).join(", ")}`]),
    ...(designRuns.length < 2 ? [] : [`  designs: ${designRuns.map(sayTrial).join(" │ ")}`]),
    "",
    token === undefined
      ? "This run is too long for a token. Pass --save FILE next time to record it."
      : `replay  ${withLoaded(`npx snowglobe replay ${token}`, load)}`,
    ...(others.length === 0 ? [] : [`        to replay it under the other design, add${others.join("")}`]),
  ]
}
