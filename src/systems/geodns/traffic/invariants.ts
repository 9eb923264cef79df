/**
 * What must hold for users: whoever was served by a region that is lost is served by another soon, everybody by the one that the
 * policy prescribes; and regions turn away whom they could not serve in time, and nobody else.
 */
import { type At, always, Course, eventually, everything, facts } from "#kit"
import { Kind } from "#world"
import { type Parameters, parametersOf } from "../design.ts"
import { detection } from "../names/detection.ts"
import type { Seen } from "../names/health.ts"
import { cityOf, type Policy, rank } from "../names/policy.ts"
import { reports } from "../names/probe-history.ts"
import { plain, regionsOf } from "../places.ts"
import { Admission, Arrived, Published, Visited } from "../protocol.ts"
import { capacityOf } from "./admission.ts"
import { FaultHistory } from "./fault-history.ts"

/** After so many milliseconds everybody is served again: the loss is noticed, what was cached runs out, and the next page is asked for. */
const outageOf = (size: Parameters): number =>
  detection(size).most + size.ttl + size.overstay + size.pace + 4 * size.patience

export const trafficInvariants = {
  "users-reach-a-live-region": always(
    "If a region outage is the only fault, another region serves its users once the outage is detected and DNS caches expire.",
    ({ on, check, parameters }) => {
      const size = parametersOf(parameters)
      const most = outageOf(size)
      const faults = new FaultHistory(
        regionsOf(size).map(({ name }) => name),
        on,
      )
      /** By whom each user was served last, or "" by nobody yet. */
      const served = new Map<string, { readonly by: string; readonly at: At }>()
      on(facts(Arrived), ({ subnet }, at) => void served.set(subnet, { by: "", at }))
      on(facts(Visited), ({ subnet, region, got }, at) => {
        const last = served.get(subnet)
        if (got !== "nothing") served.set(subnet, { by: region, at })
        const { since } = faults
        if (last === undefined || since === undefined) return
        const waited = at.time - Math.max(last.at.time, since)
        check(waited <= most, () => {
          const away = faults.lost.length === 0 ? "nothing" : `the loss of ${faults.lost.join(" and ")}`
          return {
            because: `${subnet} has had no response for ${Math.round(waited)} ms, and still sends requests to ${region}`,
            required: `a response within ${Math.round(most)} ms`,
            seen: last.by === "" ? "none" : `the last one from ${last.by}`,
            steps: [
              [last.by === "" ? undefined : last.at, `${subnet} is served by ${last.by}`],
              [faults.last, `from now on ${away} is the only fault`],
              [at, `${subnet} still sends requests to ${region}`],
            ],
          }
        })
      })
    },
    { assumes: ["absence", "damage", "time"] },
  ),
  "traffic-follows-the-policy": eventually(
    "After faults stop, each user is routed to the region that the policy selects among the remaining regions.",
    facts(Visited),
    ({ on, core, parameters }) => {
      const size = parametersOf(parameters)
      const left = core.map(plain)
      /** What the prober of each city saw last. */
      const seen = new Map<string, Seen>()
      const goes = new Map<string, { readonly region: string; readonly at: At }>()
      let policy: Policy = "nearest"
      on(everything(Kind.calm), () => goes.clear())
      on(facts(Published), (published) => {
        policy = published.policy
      })
      on(reports, ({ request: report }) => void seen.set(report.city, report.seen))
      on(facts(Visited), ({ subnet, region }, at) => void (region !== "" && goes.set(subnet, { region, at })))
      return () => {
        if (goes.size < size.users)
          return `${size.users - goes.size} of ${size.users} users have not been routed to a region`
        for (const [subnet, { region, at }] of goes) {
          const wanted = rank(policy, subnet, regionsOf(size), seen.get(cityOf(subnet))).find((name) =>
            left.includes(name),
          )
          if (wanted === undefined || wanted === region) continue
          const because = `${subnet} is sent to ${region}, but the policy ${policy} selects ${wanted}`
          return { because, steps: [[at, `${subnet} is sent to ${region}`]] }
        }
        return undefined
      }
    },
  ),
  "no-region-is-overrun": always(
    "A region accepts as many requests as it can serve in time, and rejects only the excess.",
    ({ on, check, parameters }) => {
      const size = parametersOf(parameters)
      const courses = new Map<string, Course<number>>()
      on(facts(Admission), ({ pages, user }, at) => {
        const { most } = capacityOf(
          regionsOf(size).findIndex(({ name }) => name === plain(at.node)),
          size,
        )
        const course = courses.get(at.node) ?? new Course((many, node) => `${many} requests wait at ${node}`)
        courses.set(at.node, course)
        course.add(pages, at)
        const isTurnedAway = user === "turned away"
        if (pages < most && !isTurnedAway) return
        check(pages >= most === isTurnedAway, () => ({
          because: `${pages} requests wait at ${at.node}, which can serve ${most} in time, and it ${isTurnedAway ? "rejects" : "accepts"} another request`,
          steps: course.steps,
        }))
      })
    },
  ),
}
