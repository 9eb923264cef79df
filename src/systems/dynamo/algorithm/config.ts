/** The parameters and timeouts of the store. */
import type { ParameterConstraint } from "#simulator/kit"

export const parameters = {
  nodes: { description: "Number of nodes on the ring", min: 3, max: 5, default: 5 },
  n: { description: "N: the number of replicas of each key", min: 1, max: 5, default: 3 },
  r: { description: "R: the number of replicas that a read waits for", min: 1, max: 5, default: 2 },
  w: { description: "W: the number of replicas that a write waits for", min: 1, max: 5, default: 2 },
  clients: { description: "Number of clients", min: 1, max: 4, default: 2 },
  archived: { description: "Number of additional keys that no client changes", min: 0, max: 10_000, default: 0 },
} as const

export type Parameters = Readonly<Record<keyof typeof parameters, number>>

export const nodeNames = ({ nodes = 0 }: Partial<Parameters>): readonly string[] =>
  Array.from({ length: nodes }, (_, nth) => `n${nth + 1}`)

export const quorumsOverlap = ({ n = 0, r = 0, w = 0 }: Partial<Parameters>): boolean => r + w > n

export const constraints: readonly ParameterConstraint<keyof Parameters>[] = [
  { rule: "N cannot exceed the number of nodes", on: ["nodes", "n"], holds: ({ nodes, n }) => n <= nodes },
  { rule: "R and W cannot exceed N", on: ["n", "r", "w"], holds: ({ n, r, w }) => r <= n && w <= n },
  {
    rule: "R + W > N, so every read quorum shares a replica with every write quorum",
    otherwise: "R + W ≤ N, so a read quorum can miss every replica of a write quorum",
    on: ["r", "w"],
    holds: quorumsOverlap,
  },
]

/** The number of virtual nodes of each node. */
export const vnodes = 16

/** Durations in milliseconds. They are far shorter than in a real cluster, so that a run takes seconds. */
export const timing = {
  /** The timeout of a request between nodes. */
  request: 200,
  /** The timeout of an indirect probe, which includes the helper's own request. */
  indirectProbe: 300,
  /** A client's timeout for one coordinator. */
  client: 700,
  /** How long a client avoids a coordinator that has not responded. */
  avoidance: 10_000,
  /** The pauses between 2 probes, 2 attempts to deliver hints, and 2 rounds of anti-entropy. */
  probe: 250,
  handoff: 300,
  antiEntropy: 400,
  /** How long a suspected node has to refute the suspicion. */
  suspicion: 750,
  /** How long `tombstones=grace-period` keeps a tombstone. */
  grace: 300,
} as const
