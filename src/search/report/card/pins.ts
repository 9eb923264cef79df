/** A pin marks where a view shows a numbered step of its card. Its time is where the terminal UI pauses for that step. */

import { type CardView, statesDuration } from "#simulator/run"

/** The numbers of the steps that a view pins. */
export const pinsOf = (view: CardView): readonly (number | undefined)[] => {
  switch (view.kind) {
    case "chart":
      return view.pins.flatMap(({ at, step }) => (at >= view.from && at <= view.to ? step : []))
    case "lanes":
      return view.lanes.flatMap(({ spans }) => spans.map(({ step }) => step))
    case "logs":
    case "sequence":
      return view.rows.map(({ step }) => step)
    case "ring":
      return view.owners.map(({ step }) => step)
  }
}

/** How far into a span its step pauses, as a share of the time axis. At its start, nothing of the span is drawn yet. */
const spanLead = 1 / 25

type ViewOf<Kind> = Extract<CardView, { readonly kind: Kind }>

/** A board shows the effect of a message only once it has arrived. One that is delayed until the next step pauses at its send. */
const timeInSequence = ({ rows }: ViewOf<"sequence">, step: number): number | undefined => {
  const row = rows.find((each) => each.step === step)
  if (row?.arrivesAt === undefined) return row?.at
  const nextAt = rows.find((each) => each.step === step + 1)?.at ?? Infinity
  return row.arrivesAt < nextAt ? row.arrivesAt : row.at
}

const positionInLanes = (view: ViewOf<"lanes">, step: number, isLast: boolean): number | undefined => {
  const spans = view.lanes.flatMap((lane) => lane.spans)
  const span = spans.find((each) => each.step === step)
  if (span === undefined) return undefined
  // A measured span is complete at its end, unless the next step happens during it.
  const next = spans.find((each) => each.step === step + 1)
  const endsInTime = next === undefined ? isLast && span.to <= view.to : span.to <= next.from
  if (statesDuration(span) && endsInTime) return span.to
  return Math.min(span.to, span.from + spanLead * (view.to - view.from))
}

/** Converts a position on a view's axis to the time of the run. */
const timeAt = ({ origin = 0, scale = 1 }: ViewOf<"chart" | "lanes">, position: number | undefined) =>
  position === undefined ? undefined : origin + position / scale

/** The time of the run at which a view shows a step, in seconds. It is undefined unless the step is pinned on a time axis. */
export const timeOfPin = (view: CardView, step: number, isLast: boolean): number | undefined => {
  switch (view.kind) {
    case "sequence":
      return timeInSequence(view, step)
    case "chart":
      return timeAt(view, view.pins.find((pin) => pin.step === step)?.at)
    case "lanes":
      return timeAt(view, positionInLanes(view, step, isLast))
    default:
      return undefined
  }
}

/** A view without its pins. Except in a chart, they are the fields named `step`, at any depth. */
export const withoutSteps = (view: CardView): CardView =>
  view.kind === "chart"
    ? { ...view, pins: [] }
    : JSON.parse(JSON.stringify(view, (key, value: unknown) => (key === "step" ? undefined : value)))
