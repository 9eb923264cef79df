/** The panel below a grid: the timeline of the followed request, beside that of its run with another design. */
import type { Milestone, TextSpan } from "#simulator/kit"
import { formatSeconds, widthOf } from "#simulator/text"
import type { NamedJourney } from "../observe/fold.ts"
import type { MarkSheet, Rect } from "./marks.ts"
import type { LayoutOptions } from "./options.ts"

type Comparison = LayoutOptions["compared"]

/** The rows of a heading, of the timelines of two runs, and of their price, with the blank lines between them. */
export const journeyRows = 9

/** A milestone as a timeline shows it. Its width is that of its time or of its label. */
interface Step extends Required<Pick<Milestone, "label" | "colour" | "drop">> {
  readonly time: string
  readonly width: number
}

/** Between two steps is at least ` ── `. */
const jointWidth = 4

/** The labelled milestones that fit in `room` cells. Those with the highest `drop` go first. */
const stepsOf = ({ milestones }: NamedJourney, room: number): readonly Step[] => {
  const steps = milestones.flatMap(({ at, label, colour, drop = 0 }): Step[] => {
    const time = `${formatSeconds(at * 1000, 2)} s`
    return label === undefined ? [] : [{ time, label, colour, drop, width: Math.max(time.length, widthOf(label)) }]
  })
  const totalWidth = () => steps.reduce((sum, { width }) => sum + width, jointWidth * (steps.length - 1))
  for (const step of steps.toSorted((a, b) => b.drop - a.drop))
    if (totalWidth() > room) steps.splice(steps.indexOf(step), 1)
  return steps
}

/** Draws the milestones of a journey in 2 rows: their times, and below them their labels. */
const drawTimeline = (sheet: MarkSheet, journey: NamedJourney, area: Rect): void => {
  const steps = stepsOf(journey, area.width)
  let { x } = area
  for (const [nth, { time, label, colour, width }] of steps.entries()) {
    const joint = nth === steps.length - 1 ? "" : ` ──${"─".repeat(width - widthOf(label))}`
    sheet.write(x, area.y, [[time, "dim"]])
    sheet.write(x, area.y + 1, [
      [label, colour],
      [joint, "border"],
    ])
    x += width + jointWidth
  }
}

/** Draws a heading and the timeline of a request. In a comparison, that of the earlier run comes first, and each has its design's name. */
export const drawJourneys = (sheet: MarkSheet, journey: NamedJourney, compared: Comparison, area: Rect): void => {
  const { x, y, width } = area
  const title = compared === undefined ? `the order ${journey.name} ` : `the order ${journey.name}, in both runs `
  sheet.write(x, y, [
    [title, "strong", "bold"],
    ["─".repeat(Math.max(0, width - widthOf(title))), "border"],
  ])
  if (compared === undefined) {
    drawTimeline(sheet, journey, { ...area, y: y + 2 })
    return
  }
  const [earlierName, name] = compared.names
  const indent = Math.max(widthOf(earlierName), widthOf(name)) + 2
  const drawRun = (design: string, own: NamedJourney, top: number) => {
    sheet.write(x, top + 1, [[design, "strong"]])
    drawTimeline(sheet, own, { ...area, x: x + indent, y: top, width: width - indent })
  }
  drawRun(earlierName, compared.earlier, y + 2)
  drawRun(name, journey, y + 5)
}

/** The usual latencies of two runs in one line, once both are known. */
export const priceOf = (journey: NamedJourney | undefined, compared: Comparison): readonly TextSpan[] | undefined => {
  const before = compared?.earlier.usualMillis
  const after = journey?.usualMillis
  if (before === undefined || after === undefined) return undefined
  return [
    [" Price ", "info", "chip"],
    [[" Before the fault, the median order took ", " Median: "], "plain"],
    [`${Math.round(after)} ms`, "strong", "bold"],
    [` instead of ${Math.round(before)} ms.`, "plain"],
  ]
}
