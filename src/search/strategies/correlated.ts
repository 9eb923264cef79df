/**
 * Correlated failures: faults that hit several nodes at the same time. Independent random faults almost never coincide
 * in a narrow window.
 */

import type { Prng } from "#simulator/kernel"
import type { NodeSpec } from "#simulator/kit"
import type { Input, NodeInfo, Run } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { byClass } from "./trace-analysis.ts"

/** The nodes that faults can target, and the clients that can be partitioned with them. */
export interface Participants {
  readonly nodes: readonly string[]
  readonly clients: readonly string[]
  /** The scenario's time scale, as a multiple of the default. Some systems simulate days instead of seconds. */
  readonly pace: number
}

const defaultStormMicros = 4_000_000

export const participantsOf = (all: readonly NodeInfo[], { calmAt }: Pick<Input, "calmAt">): Participants => ({
  nodes: all.filter(({ client }) => !client).map(({ id }) => id),
  clients: all.filter(({ client }) => client).map(({ id }) => id),
  pace: Math.max(1, Math.floor(calmAt / defaultStormMicros)),
})

/** The ids of the nodes of each role. */
export const rolesOf = (nodes: readonly NodeSpec[]) => [...byClass(nodes.map(({ id, role }) => [role, id])).values()]

/** Durations that are long enough for a failover, in milliseconds. */
const absences = [600, 800, 1000, 1200]

type Disruption = "bounce" | "crash" | "pause" | "isolate" | "cut off with clients"

/** The ways to make a node unavailable. Repeated entries have a higher weight. */
const absenceDisruptions: readonly Disruption[] = [
  "crash",
  "isolate",
  "pause",
  ...Array.from({ length: 4 }, () => "cut off with clients" as const),
]

/** In 1 of 3 crashes, parts of the unsynced writes reach the disk. */
export const drawPowerLoss = (prng: Prng): Pick<Fault, "mode"> =>
  prng.below(3) === 0 ? { mode: prng.pick(["torn", "scattered"]) } : {}

/** An immediate restart, which loses the whole disk with the given probability. */
export const restartOf = (base: Pick<Fault, "id" | "target" | "at">, wipeChance: number, prng: Prng): Fault =>
  prng.chance(wipeChance) ? { ...base, kind: "wipe", for: 1 } : { ...base, kind: "bounce", ...drawPowerLoss(prng) }

/** Whether all other servers are serving. Overlapping restarts mostly stop a cluster, which hides its safety bugs. */
export const canRestart = ({ world }: Run, node: string): boolean =>
  world.nodes.every(({ id, hasServed, incarnation }) => id === node || !hasServed || incarnation?.handler !== undefined)

const faultsFor = (
  base: Pick<Fault, "id" | "target" | "at">,
  disruption: Disruption,
  millis: number,
  { nodes, clients, pace }: Participants,
  prng: Prng,
): readonly Fault[] => {
  const lasts = { for: millis * 1000 * pace }
  const { target } = base
  const part = (side: readonly string[], others: readonly string[]): readonly Fault[] =>
    others.length === 0
      ? []
      : [{ ...base, kind: "partition", target: `${side.join("+")}|${others.join("+")}`, ...lasts }]
  switch (disruption) {
    case "bounce":
    case "crash": {
      return [{ ...base, kind: disruption, ...drawPowerLoss(prng), ...(disruption === "crash" && lasts) }]
    }
    case "cut off with clients": {
      // A node that still receives client requests may not notice the partition.
      const side = [target, ...clients.filter(() => prng.below(2) === 0)]
      return part(
        side,
        [...nodes, ...clients].filter((each) => !side.includes(each)),
      )
    }
    default:
      return [{ ...base, kind: disruption, ...lasts }]
  }
}

/** Draws a way to make a node unavailable for long enough to cause a failover. */
export const drawAbsence = (prng: Prng, millis = prng.pick(absences)) => ({
  disruption: prng.pick(absenceDisruptions),
  millis,
})
/** A duration that causes a failover even with slow disks, in milliseconds. */
export const longAbsence = 2000

export const makeUnavailable = (
  base: Pick<Fault, "id" | "target" | "at">,
  { disruption, millis }: ReturnType<typeof drawAbsence>,
  participants: Participants,
  prng: Prng,
): readonly Fault[] => faultsFor(base, disruption, millis, participants, prng)

/** Makes the nodes in `gone` unavailable, and restarts the others, which lose their unsynced data. */
export const removeAndRestartOthers = (
  gone: readonly string[],
  { id, at }: Pick<Fault, "id" | "at">,
  participants: Participants,
  prng: Prng,
  absence?: number,
): readonly Fault[] =>
  participants.nodes.flatMap((target, nth) => {
    const base = { id: `${id}n${nth}`, target, at: at + nth }
    return gone.includes(target)
      ? makeUnavailable(base, drawAbsence(prng, absence), participants, prng)
      : faultsFor(base, "bounce", 0, participants, prng)
  })
