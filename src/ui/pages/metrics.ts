/** The page of a run's metrics so far. */

import type { Run } from "#simulator/run"
import { formatSeconds, padEnd, widthOf } from "#simulator/text"
import type { DetailPage } from "../controls/menus/overlays.ts"

export const metricsPage = ({ metrics, now }: Run): DetailPage => {
  const width = Math.max(...metrics.map(({ name }) => widthOf(name)))
  return {
    title: `measured over ${formatSeconds(now, 1)} s`,
    lines: metrics.map(({ name, value, unit }) => `${padEnd(name, width)}  ${value} ${unit}`.trimEnd()),
  }
}
