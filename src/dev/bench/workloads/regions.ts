/** Four regions on an ordinary day: ten people who ask for a page a minute, four probers, and nothing that goes wrong. */
import { type Input, run, type Scenario } from "#run"
import { scenarios } from "#scenarios"
import { claim, type Workload } from "../measure.ts"

const scenario = scenarios.find(({ name }) => name === "geodns/region-lost") as Scenario

const hour = 3_600_000_000
const users = 10
const size = { users, pace: 60_000, orders: 0 }

/** An operation is a virtual hour. */
export const ordinaryDay: Workload = {
  name: "four regions",
  play: (hours) => {
    const end = hours * hour
    const input: Input = { ...scenario.story(1), operations: [], faults: [], size, calmAt: end, until: end }
    const { figures, virtualMicros } = run(scenario, input, { keep: "nothing", digest: false })
    claim("virtual hours", virtualMicros / hour, hours)
    // The last to come have not been there for the whole first minute.
    const pages = figures.find((each) => each.name === "pages")?.value ?? 0
    claim("pages of each user in an hour", Math.ceil(pages / (hours * users)), 60)
    return hours
  },
}
