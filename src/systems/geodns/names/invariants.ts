/**
 * What must hold of a name server: it names no region that it was told is dead, gives up none that answers, does not flap, and gives
 * a region that returns its users back bit by bit.
 */
import { type At, always, Evidence, facts, starts } from "#kit"
import { parametersOf } from "../design.ts"
import { regionsOf } from "../places.ts"
import { Marked, Named, Published } from "../protocol.ts"
import { detection } from "./detection.ts"
import type { Seen } from "./health.ts"
import { cityOf, type Policy, rank } from "./policy.ts"
import { ProbeHistory, reports } from "./probe-history.ts"

/** A clock may be so much slower than another. */
const slowness = 1.2
/** How many more of its users a cold region may get than its share of them: clocks differ, and the first may go back at once. */
const tolerance = { factor: 1.25, more: 1.5 }

export const nameInvariants = {
  "dead-regions-are-not-named": always(
    "While another region is up, DNS never returns a region that has been reported down for longer than the detection time.",
    ({ on, check, parameters }) => {
      const size = parametersOf(parameters)
      const long = detection(size).most * slowness
      const history = new ProbeHistory(size, on)
      on(facts(Named), ({ subnet, region }, { node, time }) => {
        const isKnownUp = (name: string) => name !== region && history.since(node, name, true, long) !== undefined
        if (region === "" || !regionsOf(size).some(({ name }) => isKnownUp(name))) return
        const since = history.since(node, region, false, long)
        check(since === undefined, () => {
          const millis = Math.round(time - (since ?? time))
          return `${node} sends ${subnet} to ${region}, though most probers have reported for ${millis} ms that it does not respond`
        })
      })
    },
  ),
  "answering-regions-are-kept": always(
    "A region is never marked as down if it responded to the latest probes of a majority of probers.",
    ({ on, check, parameters }) => {
      const size = parametersOf(parameters)
      const history = new ProbeHistory(size, on)
      on(facts(Marked), ({ region, as }, { node }) => {
        if (as === "healthy") return
        const answered = history.answered(node, region)
        check(
          2 * answered <= size.regions,
          () =>
            `${node} marks ${region} as down, although it has just responded to ${answered} of ${size.regions} probers`,
        )
      })
    },
  ),
  "no-flapping": always(
    "A name server changes a region's health status at most once in each detection period.",
    ({ on, check, parameters }) => {
      const { hold } = detection(parametersOf(parameters))
      const changes = new Map<string, Map<string, Evidence<string>>>()
      const latest = new Map<string, At>()
      on(starts, (_, { node }) => void changes.set(node, new Map()))
      on(facts(Marked), ({ region, as }, at) => {
        const course =
          changes.get(at.node)?.get(region) ?? new Evidence((as, node) => `${node} marks ${region} as ${as}`)
        const before = changes.get(at.node)?.has(region) ? latest.get(`${at.node} ${region}`) : undefined
        course.add(as, at)
        latest.set(`${at.node} ${region}`, at)
        changes.get(at.node)?.set(region, course)
        if (before === undefined) return
        const after = at.time - before.time
        check(after * slowness >= hold, () => ({
          because: `${at.node} marks ${region} as ${as} ${Math.round(after)} ms after it marked it as the opposite`,
          steps: course.steps,
        }))
      })
    },
  ),
  "returning-regions-are-eased-in": always(
    "A recovered region gets its users back no faster than it warms up, as long as other regions can serve them.",
    ({ on, check, parameters }) => {
      const size = parametersOf(parameters)
      const regions = regionsOf(size)
      const { warm } = size
      /** Regions by what each name server takes them for, and how many of their users it has sent there since. */
      const marked = new Map<string, Map<string, { at: number; isUp: boolean; asked: number; sent: number }>>()
      const seen = new Map<string, Seen>()
      let policy: Policy = "nearest"
      on(starts, (_, { node }) => void marked.set(node, new Map()))
      on(facts(Published), (published) => {
        policy = published.policy
      })
      on(reports, ({ request: report }, { node }) => void seen.set(`${node} ${report.city}`, report.seen))
      on(facts(Marked), ({ region, as }, { node, time }) => {
        marked.get(node)?.set(region, { at: time, isUp: as === "healthy", asked: 0, sent: 0 })
      })
      on(facts(Named), ({ subnet, region }, { node, time }) => {
        const known = marked.get(node)
        const [home = ""] = rank(policy, subnet, regions, seen.get(`${node} ${cityOf(subnet)}`))
        const its = known?.get(home)
        if (its === undefined || !its.isUp || time - its.at > warm) return
        const hasOthers = regions.some(({ name }) => {
          const other = known?.get(name)
          return name !== home && (other === undefined || (other.isUp && time - other.at > warm * tolerance.factor))
        })
        if (!hasOthers) return
        its.asked++
        if (region === home) its.sent++
        const share = (time - its.at) / warm
        const { asked, sent } = its
        if (asked === 1) return
        check(
          sent <= asked * share * tolerance.factor + tolerance.more,
          () =>
            `${node} has sent ${sent} of ${asked} users back to ${home} after only ${Math.round(share * 100)} % of its warm-up time`,
        )
      })
    },
  ),
}
