/** The page of a run's metrics so far. */
import type { Run } from "#run"
import { inSeconds } from "../panels/format.ts"
import type { StyledLine } from "../scene.ts"
import { heading } from "./lines.ts"

export const measuredIn = ({ figures, now }: Run): readonly (string | StyledLine)[] => {
  const width = Math.max(...figures.map(({ name }) => name.length))
  return [
    heading(`MEASURED OVER ${inSeconds(now, 1)} s`),
    "",
    ...figures.map(({ name, value, unit }) => `  ${name.padEnd(width)}  ${value} ${unit}`.trimEnd()),
  ]
}
