/**
 * The orchestrator's planner. In each round, it computes what each machine should run from the declared and the
 * observed state.
 */
import * as Schema from "effect/Schema"
import type { NodeSelf } from "./design.ts"

/** A server's capacity and its target load, in requests per second. */
export const capacity = 100
const target = 80
/** The time to convert one image, and the target time to clear the backlog, in seconds. */
export const imageTime = 4
const patience = 240

export const Release = Schema.Struct({ number: Schema.Int, failsPercent: Schema.Int })
export type Release = typeof Release.Type
export const first: Release = { number: 1, failsPercent: 0 }

/** Converts a percentage of the capacity of all machines but the spare into requests per second. */
export const requestsOf = (percent: number, { machines }: Pick<NodeSelf["parameters"], "machines">): number =>
  ((machines - 1) * capacity * percent) / 100

/** The load: requests per second, and the backlog of images. */
export const Load = Schema.Struct({ requests: Schema.Finite, images: Schema.Int })
export type Load = typeof Load.Type

/** How many servers a load needs. */
export const serversFor = (
  { requests, images }: Load,
  { least = 1, machines = 1 }: Partial<NodeSelf["parameters"]>,
) => {
  const needed = Math.max(least, Math.ceil(requests / target), Math.ceil((images * imageTime) / patience))
  return Math.min(needed, machines - 1)
}

/**
 * The release that a machine should run, if any, and the reason. The highest generation wins, regardless of arrival
 * order.
 */
export const Order = Schema.Struct({
  release: Schema.NullOr(Release),
  why: Schema.Literals(["release", "rollback", "health", "scale"]),
  load: Load,
  generation: Schema.Int,
})
export type Order = typeof Order.Type

export const Status = Schema.Struct({
  /** The generation of the last order that was executed. */
  generation: Schema.Int,
  isHealthy: Schema.Boolean,
  /** The number of requests that the current server has handled, and how many of them failed. */
  requests: Schema.Int,
  failures: Schema.Int,
})

export const Plan = Schema.Struct({
  /** The release to roll back to, the release being rolled out, and whether that has passed the canary stage. */
  stable: Release,
  next: Schema.NullOr(Release),
  isTrusted: Schema.Boolean,
  /** The number of the last release whose rollout started. */
  newest: Schema.Int,
  orders: Schema.Record(Schema.String, Order),
})
export type Plan = typeof Plan.Type

/** The plan at the start of a run, with as many servers as the load needs. */
export const initialPlan = ({ nodes, parameters }: Pick<NodeSelf, "nodes" | "parameters">): Plan => {
  const load = { requests: requestsOf(parameters.demand, parameters), images: 0 }
  const running = serversFor(load, parameters)
  const orders = nodes.machine.map((id, nth): [string, Order] => [
    id,
    { release: nth < running ? first : null, why: "release", load, generation: 0 },
  ])
  return { stable: first, next: null, isTrusted: false, newest: first.number, orders: Object.fromEntries(orders) }
}

export interface Seen {
  readonly declared: Release
  readonly load: Load
  /** The status of each machine; undefined if it did not respond. */
  readonly machines: Readonly<Record<string, typeof Status.Type | undefined>>
}

/** Returns the next plan, or the same object if nothing changes. Only the first matching rule applies in each round. */
export const replan = (plan: Plan, { declared, load, machines }: Seen, { design, parameters }: NodeSelf): Plan => {
  const { next, stable, isTrusted } = plan
  const ids = Object.keys(plan.orders)
  const orderOf = (id: string) => plan.orders[id] as Order
  const done = ids.filter((id) => machines[id]?.generation === orderOf(id).generation)
  const running = ids.filter((id) => orderOf(id).release !== null)
  const up = running.filter((id) => done.includes(id))
  const ill = up.filter((id) => machines[id]?.isHealthy === false)
  const old = running.filter((id) => orderOf(id).release?.number !== next?.number)
  const canary = running.find((id) => !old.includes(id))

  const order = (why: Order["why"], chosen: readonly string[], releaseOf: (id: string) => Release | null): Plan => {
    if (chosen.length === 0) return plan
    const changed = chosen.map((id): [string, Order] => [
      id,
      { release: releaseOf(id), why, load, generation: orderOf(id).generation + 1 },
    ])
    return { ...plan, orders: { ...plan.orders, ...Object.fromEntries(changed) } }
  }

  // Replace unhealthy servers within a disruption budget. Pending orders count against it; a canary does not.
  const kept = (isTrusted ? running : old).length
  const budget = Math.min(Math.ceil(kept / 4), kept - 1) - (ids.length - done.length)
  const replaced = design.heal === "unlimited" ? ill : ill.slice(0, Math.max(0, budget))
  if (replaced.length > 0) return order("health", replaced, (id) => orderOf(id).release)

  if (next === null && declared.number > plan.newest)
    return { ...plan, next: declared, newest: declared.number, isTrusted: design.rollout === "everywhere" }

  // A release stays on the canary until that has handled enough requests, and is rolled back if too many of them
  // failed.
  const extra = next !== null && design.surge === "one-extra" ? 1 : 0
  if (next !== null && !isTrusted && canary !== undefined && up.includes(canary)) {
    const { requests = 0, failures = 0 } = machines[canary] ?? {}
    if (requests >= 100 && failures >= 0.02 * requests) {
      // Keep the last running server, even a bad one, until its replacement is up.
      if (extra > 0 && up.length - ill.length <= 1) return plan
      return { ...order("rollback", [canary], () => (extra ? null : stable)), next: null }
    }
    if (requests >= 1000) return { ...plan, isTrusted: true }
  }
  if (next !== null && isTrusted && old.length === 0) return { ...plan, stable: next, next: null }

  // Start servers all at once, but stop them one at a time, and only while no other order is pending.
  const why = next === null ? "scale" : "release"
  const counted = design.autoscale === "count-booting" ? running : up
  const missing = serversFor(load, parameters) + extra - counted.length
  const mayHaveNext = next !== null && (isTrusted || canary === undefined)
  if (missing > 0) {
    const free = done.filter((id) => !running.includes(id)).slice(0, missing)
    return order(why, free, (id) => (mayHaveNext && (isTrusted || id === free[0]) ? next : stable))
  }
  if (done.length < ids.length || ill.length > 0) return plan
  if (missing < 0 && load.images === 0) return order(why, (old.length > 0 ? old : running).slice(0, 1), () => null)
  if (mayHaveNext)
    return order(why, design.deploy === "all-at-once" ? old : old.slice(0, 1), () => (extra ? null : next))
  return plan
}
