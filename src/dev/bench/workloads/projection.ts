/**
 * Events through projections: four applications append them as fast as they are taken, and so many views fold each of them onto
 * disks of their own. An event costs a projection no time of its own.
 */
import { type Input, run, type Scenario } from "#run"
import { scenarios } from "#scenarios"
import { projection } from "#systems"
import { claim, type Workload } from "../measure.ts"

const scenario = scenarios.find(({ name }) => name === "projection/rebuild-live") as Scenario

const applications = 4

const inputOf = (views: number, events: number): Input => {
  const size = { clients: applications, views, work: 0 }
  return {
    ...scenario.story(1),
    size,
    // An application does one thing after the other: all are asked for at once, and each goes out when the one before is done.
    operations: Array.from({ length: events }, (_, nth) => ({
      id: `a${nth}`,
      client: `c${(nth % applications) + 1}`,
      at: 100_000,
      call: { _tag: "add", payment: nth % (5 * applications), product: 0, euros: 5, build: 2, currency: "EUR" },
    })),
    faults: [],
    calmAt: 60_000_000,
    core: projection.nodes(size).map(({ id }) => id),
    until: 120_000_000,
  }
}

/** An operation is an event that a view has taken in. */
export const folded = (views: number, events: number): Workload => ({
  name: `${views} views`,
  play: (size) => {
    for (let pass = 0; pass < size; pass++) {
      const { invariants } = run(scenario, inputOf(views, events), { keep: "nothing", digest: false })
      const folds = invariants.find(({ name }) => name === "views-are-folds")
      claim(`events folded by ${views} views`, folds?.exercised ?? 0, views * events)
    }
    return size * views * events
  },
})
