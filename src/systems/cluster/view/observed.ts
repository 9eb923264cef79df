/**
 * Observes the trace for the board: the shards on the ring, and the routes of customers and orders. It also writes the captions.
 * orders.ts and journeys.ts follow the orders themselves.
 */
import {
  assert,
  BoardObserver,
  type BoardWatch,
  type Colour,
  facts,
  keepByNode,
  plural,
  requests,
  sentRequests,
  starts,
} from "#simulator/kit"
import { GeoDns } from "#systems/geodns"
import { Cqrs } from "#systems/projection"
import { Queue, StateChanged } from "#systems/queue"
import { Elected, observeRoles } from "#systems/replication"
import { Ring } from "#systems/ring"
import { brokers, gateways, regionOf, regions, replicaGroups, timing } from "../algorithm/config.ts"
import { GatewayRpcs, Resolved } from "../algorithm/messages.ts"
import { observeJourneys } from "./journeys.ts"
import { Orders } from "./orders.ts"

/** A row offers this many orders, of which the layout draws those that fit. */
export const recentOrders = 20

/** What the leader of a replica group leads. */
const subjectOf = (group: readonly string[], leader: string): string => {
  if (group === brokers) return "the queue"
  return group === Ring.coordinators ? "the shard map" : `the shard ${Ring.shardOf(leader)}`
}

export const narrate = (state: ObservedCluster): void => {
  const { on, keep, say, cluster, parameters } = state.watch
  const said = keep(new Map<string, string>())
  /** Several replicas report the same event, and a restarted one reports it again. */
  const sayOnce = (topic: string, text: string, colour: Colour) => {
    if (said.get(topic) !== text) say(text, colour)
    said.set(topic, text)
  }
  on(facts(GeoDns.StatusChanged), ({ region, status }, { node }) =>
    say(`The name server in ${regionOf(node)} marks ${region} as ${status}.`, status === "down" ? "warn" : "ok"),
  )
  on(facts(Elected), ({ epoch }, { node }) => {
    const group = replicaGroups(parameters).find((each) => each.includes(node)) ?? []
    const what = subjectOf(group, node)
    // The board does not show a spare shard.
    const isSpare = cluster.nodes("shard").includes(node) && !state.ring.shards.includes(Ring.shardOf(node))
    if (epoch > 1 && !isSpare) say(`${regionOf(node)} takes the lead of ${what}.`, "ok")
  })
  on(facts(StateChanged), ({ id, group, to }) => {
    if (to !== "dead") return
    const text = `${id} becomes a dead letter, so the queue stops delivering it to ${regionOf(group)}.`
    sayOnce(`${id} ${group}`, text, "warn")
  })
  on(facts(Queue.Rejected), ({ id }, { node }) => {
    if (cluster.isLeader(node))
      sayOnce(id, "The queue fills up, and starts to reject new orders for all views.", "warn")
  })
  on(facts(Cqrs.Lost, Cqrs.CaughtUp), ({ _tag, view }) => {
    const name = `The view in ${regionOf(view)}`
    if (_tag === "Lost") say(`${name} has lost its disk, and starts a rebuild from the shards.`, "warn")
    else say(`${name} finishes its rebuild, and starts to serve pages again.`, "ok")
  })
}

/** The shards of the newest map that any coordinator has published, and the epochs in which its latest change began and ended. */
const observeRing = ({ on, keep, say, parameters }: BoardWatch) => {
  const ring = keep({ announced: 1, settled: 1, shards: Ring.namesIn({ shards: parameters.shards ?? 1 }) })
  on(facts(Ring.Published), ({ step, map: { epoch, before, after } }) => {
    if (step === "announcing" && epoch > ring.announced) {
      Object.assign(ring, { announced: epoch, shards: [...new Set([before, after].flatMap(Ring.namesIn))] })
      say(`The ring changes from ${before.shards} to ${plural(after.shards, "shard")}, and orders start to move.`)
    } else if (step === "settled" && epoch > ring.settled) {
      Object.assign(ring, { settled: epoch, shards: Ring.namesIn(after) })
      say(`The change to ${plural(after.shards, "shard")} ends.`, "ok")
    }
  })
  return ring
}

/** By gateway: the latest orders that it has received. */
const observeGateways = (watch: BoardWatch): ReadonlyMap<string, readonly string[]> => {
  const routed = keepByNode<readonly string[]>(watch, starts)
  watch.on(requests(GatewayRpcs, "place"), ({ request: { id } }, { node }) => {
    routed.set(node, [...(routed.get(node) ?? []).filter((each) => each !== id), id].slice(-recentOrders))
  })
  return routed
}

const observeCustomers = ({ on, keep }: BoardWatch) => {
  /** By customer: its DNS record. */
  const records = keep(new Map<string, { readonly region: string; readonly until: number }>())
  on(facts(Resolved), ({ region, ttl }, { node, time }) => void records.set(node, { region, until: time + ttl }))
  // A customer that ignores the TTL still follows its expired record.
  on(sentRequests(GatewayRpcs), (_, { node, time }) => {
    const record = records.get(node)
    if (record !== undefined && record.until < time) records.set(node, { ...record, until: time + timing.call })
  })
  /** By order: its customer, and the region of its latest attempt. */
  const attempts = keep(new Map<string, { readonly customer: string; readonly region: string | undefined }>())
  on(sentRequests(GatewayRpcs, "place"), ({ request: { id } }, { node }) => {
    attempts.set(id, Object.freeze({ customer: node, region: records.get(node)?.region }))
  })
  return { records, attempts }
}

/** The cluster at the latest entry of the trace. A `regionIndex` is also that of the city beside the region. */
export class ObservedCluster extends BoardObserver {
  /** The number of messages at which the queue of a view rejects more, if it is bounded. */
  readonly queueLimit = this.watch.design.full === "reject" ? this.watch.parameters.depth : undefined

  readonly orders = new Orders(this.watch)
  readonly tracker = observeJourneys(this.watch, this.orders)
  readonly routed = observeGateways(this.watch)
  readonly roleOf = observeRoles(this.watch, replicaGroups(this.watch.parameters))
  /** During a resharding, its `shards` include those that join or leave. */
  readonly ring = observeRing(this.watch)
  readonly #customers = observeCustomers(this.watch)

  get isResharding(): boolean {
    return this.ring.announced > this.ring.settled
  }

  nodesIn(regionIndex: number, role: string): readonly string[] {
    return this.cluster.nodes(role).filter((_, nth) => nth % regions.length === regionIndex)
  }

  /** The node of a role that every region has once. */
  nodeIn(regionIndex: number, role: string): string {
    const [node] = this.nodesIn(regionIndex, role)
    assert(node !== undefined, `every region has a ${role}`)
    return node
  }

  replicasOf(shard: string): readonly string[] {
    return this.cluster.nodes("shard").filter((node) => Ring.shardOf(node) === shard)
  }

  isLeading(node: string): boolean {
    return this.roleOf(node) === "leader" && this.cluster.isUp(node)
  }

  /** The regions to which DNS has last sent the customers of a city. */
  routesOf(regionIndex: number): readonly { readonly region: string; readonly isReached: boolean }[] {
    return this.nodesIn(regionIndex, "client").flatMap((customer) => {
      const record = this.#customers.records.get(customer)
      const gateway = record && gateways[regions.indexOf(record.region)]
      if (record === undefined || gateway === undefined) return []
      const isReached = this.cluster.isUp(gateway) && this.areConnected(customer, gateway)
      // An expired record of an unreachable region says nothing about the next call.
      return isReached || record.until >= this.cluster.now ? { region: record.region, isReached } : []
    })
  }

  /** Whether the path of an order would contradict where DNS sends its city now. */
  isRerouted(id: string): boolean {
    const attempt = this.#customers.attempts.get(id)
    if (attempt === undefined) return false
    const routes = this.routesOf(this.cluster.nodes("client").indexOf(attempt.customer) % regions.length)
    return routes.length > 0 && routes.every(({ region }) => region !== attempt.region)
  }

  /** The copies that the primary has yet to send of an order that only it has. */
  unsentCopies(id: string): readonly (readonly [from: string, to: string])[] {
    const [holder, ...others] = this.orders.copies.holdersOf(id)
    if (holder === undefined || others.length > 0 || !this.isLeading(holder)) return []
    if (!this.tracker.onlyCopies().some((copy) => copy.id === id && !copy.isSent)) return []
    const peers = this.replicasOf(Ring.shardOf(holder)).filter((node) => node !== holder)
    return peers.map((peer) => [holder, peer])
  }
}
