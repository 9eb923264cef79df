/** The metrics of a run: the lag and throughput of each view, and the state of the analytical store and the catalogue. */
import { combineMetrics, facts, latencyPercentiles, type MetricGroup, successes, toMillis } from "#simulator/kit"
import { Captured, EventAppended, everyFact, ProductSaved, Reported } from "../algorithm/facts.ts"
import { Calls } from "../algorithm/messages.ts"

/** The measurements of one view. Times are in milliseconds. */
class Lag {
  readonly lags: number[] = []
  position = 0
  maxBacklog = 0
  /** The number of events that the view applied while it had a backlog, and the time that they took. */
  #backlogged = 0
  #busy = 0
  #lastApplied = 0

  onApplied(position: number, now: number, appendedAt: number | undefined): void {
    if (appendedAt !== undefined) {
      this.lags.push(now - appendedAt)
      // If this event was already waiting, the view has been busy since the previous one.
      if (appendedAt <= this.#lastApplied) {
        this.#backlogged++
        this.#busy += now - this.#lastApplied
      }
    }
    this.position = position
    this.#lastApplied = now
  }

  metrics(view: string) {
    if (this.lags.length === 0) return []
    const micros = this.lags.map((lag) => lag * 1000)
    const throughput = Math.round((this.#backlogged * 1000 * 10) / this.#busy) / 10
    return [
      ...latencyPercentiles(`${view}: lag`, micros),
      { name: `${view}: longest lag`, value: toMillis(Math.max(...micros)), unit: "ms" },
      { name: `${view}: most behind`, value: this.maxBacklog, unit: "events" },
      this.#busy !== 0 && { name: `${view}: throughput`, value: throughput, unit: "events/s" },
    ]
  }
}

const viewMetrics: MetricGroup = (on) => {
  const views = new Map<string, Lag>()
  const appendedAt: number[] = []
  on(everyFact, (fact, { time }) => {
    if (fact._tag === "EventAppended") {
      const { position } = fact.event
      appendedAt[position] = time
      for (const lag of views.values()) lag.maxBacklog = Math.max(lag.maxBacklog, position - lag.position)
    } else if ("view" in fact) {
      const lag = views.get(fact.view) ?? new Lag()
      views.set(fact.view, lag)
      if (fact._tag === "EventApplied") lag.onApplied(fact.position, time, appendedAt[fact.position])
      else lag.position = fact.position
    }
  })
  return () => [...views].flatMap(([view, lag]) => lag.metrics(view))
}

const extensionMetrics: MetricGroup = (on) => {
  let [captured, valuesPerRow, compared, mismatches] = [0, 0, 0, 0]
  const [oldLabels, newLabels] = [new Map<string, string>(), new Map<string, string>()]
  on(facts(EventAppended), ({ event: { stream, body } }) => {
    if (body._tag === "labelled") oldLabels.set(stream, body.label)
  })
  on(facts(ProductSaved), ({ product, state }) => void newLabels.set(product, state.label))
  on(facts(Captured), () => void captured++)
  on(facts(Reported), ({ rows, read }) => {
    if (rows > 0) valuesPerRow = read / rows
  })
  on(successes(Calls, "look"), ({ response: { agrees } }) => {
    if (agrees !== null) compared++
    if (agrees === false) mismatches++
  })
  return () => {
    const differing = [...oldLabels].filter(([product, label]) => newLabels.get(product) !== label).length
    const percent = Math.round((mismatches * 1000) / Math.max(1, compared)) / 10
    return [
      captured !== 0 && { name: "rows in the analytical store", value: captured, unit: "rows" },
      valuesPerRow !== 0 && { name: "read for a row of a report", value: valuesPerRow, unit: "values" },
      newLabels.size !== 0 && { name: "products that differ", value: differing, unit: "products" },
      compared !== 0 && { name: "compared reads that differ", value: percent, unit: "%" },
    ]
  }
}

export const metrics = combineMetrics(viewMetrics, extensionMetrics)
