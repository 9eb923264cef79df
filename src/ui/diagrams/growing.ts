/** Views that grow while a run plays: a view of the whole run, without what has not happened yet. */

import {
  type CardView,
  type ChartView,
  type LanesView,
  type SequenceView,
  statesDuration,
  type TimeBand,
} from "#simulator/run"
import { clamp } from "#simulator/util"

/** The views that have a time axis. The others show a single point in time. */
export type TimedView = ChartView | LanesView | SequenceView

export const isTimed = (view: CardView): view is TimedView =>
  view.kind === "chart" || view.kind === "lanes" || view.kind === "sequence"

/** The times of the run at which the axis of a view starts and ends, in seconds. */
export const extentOf = (view: TimedView): Pick<TimeBand, "from" | "to"> => {
  if (view.kind === "sequence") return { from: view.rows[0]?.at ?? 0, to: view.rows.at(-1)?.at ?? 0 }
  const { from, to, origin = 0, scale = 1 } = view
  return { from: origin + from / scale, to: origin + to / scale }
}

/** Converts the displayed time from microseconds. The times of views may be rounded up by less than one. */
export const secondsOf = (micros: number): number => (micros + 0.5) / 1_000_000

/** The time from which a view shows the effect of an event. A chart needs the whole interval that follows the event. */
export const afterEffect = (view: TimedView, time: number): number =>
  view.kind === "chart" ? time + (2 * view.every) / (view.scale ?? 1) : time

/** A chart or lanes grow in at most this many steps, which limits how often they are painted. */
const maxSteps = 120

/** Rounds a time of the run down to the latest one at which the view changes. */
export const lastChange = (view: TimedView, now: number): number => {
  if (view.kind === "sequence") return view.rows.findLast(({ at }) => at <= now)?.at ?? -1
  const { from, to } = extentOf(view)
  const steps = view.kind === "chart" ? clamp(Math.round((view.to - view.from) / view.every), 1, maxSteps) : maxSteps
  const step = (to - from) / steps
  return from + step * clamp(Math.floor((now - from) / step), -1, steps)
}

const until = <B extends TimeBand>(bands: readonly B[], now: number): readonly B[] =>
  bands.filter(({ from }) => from <= now).map((band) => ({ ...band, to: Math.min(band.to, now) }))

/** Returns a view as it is at a time of the run, in seconds. Its axes stay those of the whole view. */
export const viewAt = (view: TimedView, time: number): TimedView => {
  const now = view.kind === "sequence" ? time : (time - (view.origin ?? 0)) * (view.scale ?? 1)
  const bands = until(view.bands, now)
  if (view.kind === "sequence") return { ...view, bands, rows: view.rows.filter(({ at }) => at <= now) }
  if (view.kind === "lanes") {
    const lanes = view.lanes.map((lane) => {
      const spans = lane.spans.map((span) =>
        span.to > now + 1e-6 && statesDuration(span) ? { ...span, label: "" } : span,
      )
      return { ...lane, spans: until(spans, now) }
    })
    return { ...view, bands, lanes }
  }
  const pins = view.pins.filter(({ at }) => at <= now + 1e-6)
  // A pin needs the interval that it points at.
  const end = Math.max(now, ...pins.map(({ at }) => at + view.every))
  const intervals = Math.max(0, Math.floor((end - view.from) / view.every + 1e-9))
  return {
    ...view,
    bands,
    pins,
    layers: view.layers.map((layer) => ({ ...layer, values: layer.values.slice(0, intervals) })),
  }
}
