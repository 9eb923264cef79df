/** What is wrong with the nodes of a board. A *trouble* is the word on a node's badge, such as DOWN. */
import { type Entry, Kind } from "#simulator/kernel"
import type { Board, BoardTally } from "#simulator/kit"
import { nameOfFault } from "#simulator/run"
import { type Fault, faultShape, linkEnds } from "#simulator/world"
import type { ObservedCluster, ProcessHealth } from "./cluster-state.ts"
import { idsOf, type Member, serversIn } from "./members.ts"
import { cutsOffNodes, isRegional } from "./reachability.ts"

/** The health that an entry gives its node, if it changes it. */
export const healthAfter = ({ kind }: Entry): ProcessHealth | undefined => {
  if (kind === Kind.boot || kind === Kind.resume) return "up"
  if (kind === Kind.crash || kind === Kind.stopped) return "down"
  return kind === Kind.pause ? "paused" : undefined
}

/** Nothing is wrong with a client, or with a node that is about to boot, although neither has reported its health. */
const healthOf = ({ state }: ObservedCluster, node: string): ProcessHealth => state.health.get(node) ?? "up"

/** An isolated node reaches nothing, or only its own isolated region. A partitioned one still reaches some nodes or clients. */
const separationOf = (
  { state, reachability }: ObservedCluster,
  node: string,
): "isolated" | "partitioned" | undefined => {
  const cuts = [...state.faults.values()].filter((fault) => reachability.cutOffBy(fault).includes(node))
  if (cuts.length === 0) return undefined
  return cuts.some(isRegional) || reachability.isAlone(node) ? "isolated" : "partitioned"
}

/** Whether a fault is shown at a node. That of a link is shown at its first end that is not `*`. */
const isShownAt = (fault: Fault, { id, region }: Member): boolean => {
  if (isRegional(fault)) return fault.target === region && faultShape(fault.kind).links !== undefined
  const end = linkEnds(fault.target)?.find((each) => each !== "*")
  return id === (end ?? fault.target)
}

/** The names of a node's faults, except for those that its health or its separation already shows. */
const otherFaultsOf = (cluster: ObservedCluster, member: Member): readonly string[] => {
  const isShownByHealth = ({ kind }: Fault) =>
    healthOf(cluster, member.id) !== "up" && faultShape(kind).process !== undefined
  return [...cluster.state.faults.values()]
    .filter((fault) => isShownAt(fault, member) && !cutsOffNodes(fault) && !isShownByHealth(fault))
    .map(({ kind }) => nameOfFault(kind).replace(/^slow region$/, "slow"))
}

/** All that is wrong with a member, the worst first: DOWN, PAUSED, ISOLATED, PARTITIONED and the names of other faults. */
export const troublesOf = (cluster: ObservedCluster, member: Member): readonly string[] => {
  const troubles = new Set<string>()
  const health = healthOf(cluster, member.id)
  if (health !== "up") troubles.add(health)
  const separation = separationOf(cluster, member.id)
  if (separation !== undefined) troubles.add(separation)
  for (const name of otherFaultsOf(cluster, member)) troubles.add(name)
  return Array.from(troubles, (name) => name.toUpperCase())
}

/** The most voters that any running voter reaches, including itself. A voter is a node, or a region with any running server. */
const largestQuorumOf = (cluster: ObservedCluster, voters: readonly string[]): number => {
  const { members, reachability } = cluster
  const nodesOf = (voter: string) => (members.has(voter) ? [voter] : serversIn(members, voter))
  const running = voters.map((voter) => nodesOf(voter).filter((node) => healthOf(cluster, node) === "up"))
  const reachedBy = (one: readonly string[]) => running.filter((other) => reachability.areConnected(one, other)).length
  return Math.max(...running.map(reachedBy))
}

/** Describes the first of the groups that has no majority, as in "1 of 3 brokers is no majority". */
export const lackOfMajority = (cluster: ObservedCluster, groups: Board["majorities"] = []): string | undefined => {
  for (const { of, members } of groups) {
    const most = largestQuorumOf(cluster, members)
    if (most === 0) return `none of the ${members.length} ${of} is running`
    if (2 * most <= members.length) return `${most} of ${members.length} ${of} ${most === 1 ? "is" : "are"} no majority`
  }
  return undefined
}

/** Counts the servers that are up and down. */
export const tallyOfServers = (cluster: ObservedCluster): BoardTally => {
  const servers = idsOf(cluster.members, ({ client }) => !client)
  const down = servers.filter((id) => healthOf(cluster, id) === "down").length
  return {
    of: servers.length === 1 ? "server" : "servers",
    terms: [
      { count: servers.length - down, label: "up", colour: "ok" },
      { count: down, label: "down", colour: "bad" },
    ],
  }
}
