/**
 * What must hold for users: whoever was served by a region that is lost is served by another soon, everybody by the one that the
 * policy prescribes; and regions turn away whom they could not serve in time, and nobody else.
 */
import { operationName } from "#consistency"
import {
  type At,
  always,
  answers,
  Evidence,
  eventually,
  everything,
  facts,
  faults,
  merge,
  requests,
  responses,
  starts,
  type Watch,
} from "#kit"
import { Kind } from "#world"
import { type Parameters, parametersOf } from "../design.ts"
import { detection } from "../names/detection.ts"
import { type Seen, silent } from "../names/health.ts"
import { cityOf, type Policy, rank } from "../names/policy.ts"
import { reports } from "../names/probe-history.ts"
import { distanceOf, plain, regionsOf } from "../places.ts"
import { Admission, Arrived, Documents, NameServer, Orders, Published, Resolver, Site, Visited } from "../protocol.ts"
import { capacityOf } from "./admission.ts"
import { FaultHistory } from "./fault-history.ts"

/** After so many milliseconds everybody is served again: the loss is noticed, what was cached runs out, and the next page is asked for. */
const outageOf = (size: Parameters): number =>
  detection(size).most + size.ttl + size.overstay + size.pace + 4 * size.patience

const capacityAt = (node: string, size: Parameters) =>
  capacityOf(
    regionsOf(size).findIndex(({ name }) => name === plain(node)),
    size,
  )

/** A clock may run this much faster than real time. */
const fastness = 1.25

/** The region that a policy selects. Except for the weighted hash, this does not use the name server's own ranking. */
const selectedBy = (policy: Policy, subnet: string, size: Parameters, left: readonly string[], seen: Seen = {}) => {
  const regions = regionsOf(size)
  if (policy === "weighted") return rank(policy, subnet, regions, seen).find((name) => left.includes(name))
  const cost = (region: string): number => {
    if (policy === "nearest") return distanceOf(cityOf(subnet), region)
    const micros = seen[region] ?? silent
    return policy === "in-order" || micros === silent ? Number.MAX_SAFE_INTEGER : micros
  }
  const names = regions.flatMap(({ name }) => (left.includes(name) ? name : []))
  return names.sort((one, other) => cost(one) - cost(other))[0]
}

/**
 * Checks that a rejection has a cause. The region must have recorded it, and until the first fault, when the time for a page is
 * known, the accepted requests must really fill its queue.
 */
const checkRejections = (on: Watch["on"], size: Parameters, check: Watch["check"]): void => {
  const busyUntil = new Map<string, number>()
  let [unseen, hadFault] = [0, false]
  on(faults, () => {
    hadFault = true
  })
  on(facts(Admission), ({ user }, { node, time }) => {
    if (user === "turned away") unseen++
    if (hadFault) return
    const { most, takes } = capacityAt(node, size)
    const backlog = Math.max(0, (busyUntil.get(node) ?? 0) - time)
    // A worker's timer is rounded up to a whole millisecond.
    if (user === "let in") busyUntil.set(node, time + backlog + takes + 2)
    else
      check(
        backlog > (most - 1) * takes,
        () => `${node} rejects a request, although it has only ${Math.round(backlog)} ms of work`,
      )
  })
  on(facts(Visited), ({ subnet, region, got }) => {
    if (got === "turned away") check(--unseen >= 0, () => `${region} rejects ${subnet} without checking its queue`)
  })
}

export const trafficInvariants = {
  "users-reach-a-live-region": always(
    "If a region outage is the only fault, another region responds to its users once the outage is detected and DNS caches expire.",
    ({ on, check, parameters }) => {
      const size = parametersOf(parameters)
      const most = outageOf(size)
      const history = new FaultHistory(
        regionsOf(size).map(({ name }) => name),
        on,
      )
      /** By whom each user was served last, or "" by nobody yet. */
      const served = new Map<string, { readonly by: string; readonly at: At }>()
      on(facts(Arrived), ({ subnet }, at) => void served.set(subnet, { by: "", at }))
      on(facts(Visited), ({ subnet, region, got }, at) => {
        const last = served.get(subnet)
        if (got !== "nothing") served.set(subnet, { by: region, at })
        const { since } = history
        if (last === undefined || since === undefined) return
        const waited = at.time - Math.max(last.at.time, since)
        check(waited <= most, () => {
          const away = history.lost.length === 0 ? "nothing" : `the loss of ${history.lost.join(" and ")}`
          return {
            because: `${subnet} has had no response for ${Math.round(waited)} ms, and still sends requests to ${region}`,
            required: `a response within ${Math.round(most)} ms`,
            seen: last.by === "" ? "none" : `the last one from ${last.by}`,
            steps: [
              [last.by === "" ? undefined : last.at, `${subnet} is served by ${last.by}`],
              [history.last, `from now on ${away} is the only fault`],
              [at, `${subnet} still sends requests to ${region}`],
            ],
          }
        })
      })
    },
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
          const wanted = selectedBy(policy, subnet, size, left, seen.get(cityOf(subnet)))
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
      const courses = new Map<string, Evidence<number>>()
      /** The earliest time at which each region can finish the requests that it has accepted. */
      const busyUntil = new Map<string, number>()
      on(starts, (_, { node }) => void busyUntil.delete(node))
      on(facts(Admission), ({ pages, user }, at) => {
        const { most, takes } = capacityAt(at.node, size)
        const course = courses.get(at.node) ?? new Evidence((many, node) => `${many} requests wait at ${node}`)
        courses.set(at.node, course)
        course.add(pages, at)
        const isTurnedAway = user === "turned away"
        const backlog = Math.max(0, (busyUntil.get(at.node) ?? 0) - at.time)
        if (!isTurnedAway) busyUntil.set(at.node, at.time + backlog + takes / fastness)
        // The region's own count may be wrong, so the backlog sets a lower bound.
        const waiting = Math.max(pages, Math.floor((backlog * fastness) / takes))
        if (waiting < most && !isTurnedAway) return
        check(waiting >= most === isTurnedAway, () => ({
          because: `${waiting} requests wait at ${at.node}, which can serve ${most} in time, and it ${isTurnedAway ? "rejects" : "accepts"} another request`,
          steps: course.steps,
        }))
      })
      checkRejections(on, size, check)
    },
  ),
  "resolvers-return-dns-records": always(
    "A resolver returns only a record that a name server has sent to it.",
    ({ on, check, design }) => {
      const received = new Set<string>()
      // Without the client's subnet in the query, a resolver has one record for all of its clients.
      const keyOf = (resolver: string, subnet: string, region: string) =>
        `${resolver} ${design.locate === "client" ? subnet : ""} ${region}`
      on(responses(NameServer, "query"), (query) => {
        if (query.isOk) received.add(keyOf(query.from, query.request.subnet, query.response.region))
      })
      on(responses(Resolver, "resolve"), (lookup, { node }) => {
        // A TTL of 0 means that the lookup failed.
        if (!lookup.isOk || lookup.response.ttl === 0) return
        const { region } = lookup.response
        check(
          received.has(keyOf(node, lookup.request.subnet, region)),
          () => `${node} returns region "${region}" for ${lookup.request.subnet}, which no name server has sent to it`,
        )
      })
    },
  ),
  "responses-name-their-region": always(
    "The region that a response names has handled the request.",
    ({ on, check }) => {
      const handled = new Set<string>()
      const admitted = facts(Admission).filter(({ user }) => user === "let in")
      on(merge(admitted, requests(Documents, "edit", "read"), requests(Orders, "buy")), (_, { node, operation }) => {
        if (operation !== "") handled.add(`${plain(node)} ${operation}`)
      })
      on(answers(Site), ({ id, call, answer: { region } }, { node }) =>
        check(
          handled.has(`${region} ${id}`),
          () =>
            `${node} gets a response to ${call._tag} (${operationName(id)}) from "${region}", which did not handle it`,
        ),
      )
    },
  ),
}
