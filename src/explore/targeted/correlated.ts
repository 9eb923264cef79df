/**
 * Correlated failures: several nodes are struck at one instant. Narrow windows are missed by faults that are drawn one by one, for not
 * the instant alone is rare, but several nodes at one instant.
 */

import type { Input, NodeInfo, ResolvedPart } from "#run"
import type { Fault } from "#world"
import { byClass, type Prng } from "./random.ts"

/** Who can be struck, and who can be cut off with them. */
export interface Participants {
  readonly nodes: readonly string[]
  readonly clients: readonly string[]
  /** How much slower than in most systems everything goes here: some take days for what others do in seconds. */
  readonly pace: number
}

const defaultStormMicros = 4_000_000

export const participantsOf = (all: readonly NodeInfo[], { calmAt }: Pick<Input, "calmAt">): Participants => ({
  nodes: all.filter(({ client }) => !client).map(({ id }) => id),
  clients: all.filter(({ client }) => client).map(({ id }) => id),
  pace: Math.max(1, Math.floor(calmAt / defaultStormMicros)),
})

/** The nodes of each role of each part. */
export const rolesOf = (parts: readonly ResolvedPart[]) =>
  parts.flatMap((part) => [...byClass(part.nodes.map(({ id, role }) => [role, { id, part }])).values()])

/** How long something lasts, in milliseconds: from less than any patience to longer than an election. */
const lengths = [30, 100, 400, 1000, 2000]
/** How long somebody is away whom the others are to replace. */
const absences = [600, 800, 1000, 1200]

type Disruption = "bounce" | "crash" | "pause" | "isolate" | "wipe" | "cut off with clients" | "cut off from one"

/** What befalls a node, and what takes it away from the others. */
const allDisruptions: readonly Disruption[] = [
  "bounce",
  "bounce",
  "bounce",
  "crash",
  "pause",
  "isolate",
  "wipe",
  "cut off with clients",
  "cut off from one",
]
const absenceDisruptions: readonly Disruption[] = [
  "crash",
  "isolate",
  "pause",
  ...Array.from({ length: 4 }, () => "cut off with clients" as const),
]

const faultsFor = (
  base: Pick<Fault, "id" | "target" | "at">,
  blow: Disruption,
  millis: number,
  { nodes, clients, pace }: Participants,
  dice: Prng,
): readonly Fault[] => {
  const lasts = { for: millis * 1000 * pace }
  const { target } = base
  const part = (side: readonly string[], others: readonly string[]): readonly Fault[] =>
    others.length === 0
      ? []
      : [{ ...base, kind: "partition", target: `${side.join("+")}|${others.join("+")}`, ...lasts }]
  switch (blow) {
    case "bounce":
    case "crash": {
      const power = dice.below(3) === 0 ? { mode: dice.pick(["torn", "scattered"]) } : {}
      return [{ ...base, kind: blow, ...power, ...(blow === "crash" && lasts) }]
    }
    case "cut off with clients": {
      // Whoever is asked as before does not know that it is cut off.
      const side = [target, ...clients.filter(() => dice.below(2) === 0)]
      return part(
        side,
        [...nodes, ...clients].filter((each) => !side.includes(each)),
      )
    }
    case "cut off from one": {
      // Two that do not hear each other, while others hear both (Alquraan et al., 2018).
      const others = nodes.filter((each) => each !== target)
      return part([target], others.length === 0 ? [] : [dice.pick(others)])
    }
    default:
      return [{ ...base, kind: blow, ...lasts }]
  }
}

/** How a node is taken away for so long that the others replace it. */
export const drawAbsence = (dice: Prng, millis = dice.pick(absences)) => ({ blow: dice.pick(absenceDisruptions), millis })
/** The same where disks are slow, and an election takes long. */
export const longAbsence = 2000

export const makeUnavailable = (
  base: Pick<Fault, "id" | "target" | "at">,
  { blow, millis }: ReturnType<typeof drawAbsence>,
  cast: Participants,
  dice: Prng,
): readonly Fault[] => faultsFor(base, blow, millis, cast, dice)

/** Some go away, and the others restart with what they have synced. */
export const removeAndRestartOthers = (
  gone: readonly string[],
  nodes: readonly string[],
  start: number,
  name: string,
  cast: Participants,
  dice: Prng,
  absence?: number,
): readonly Fault[] =>
  nodes.flatMap((target, nth) => {
    const base = { id: `${name}${nth}`, target, at: start + nth }
    return gone.includes(target)
      ? makeUnavailable(base, drawAbsence(dice, absence), cast, dice)
      : faultsFor(base, "bounce", 0, cast, dice)
  })

/**
 * Strikes some nodes, a microsecond apart: each in a way of its own, or one goes away and the others restart with what they have synced, or
 * only one is struck.
 */
export const correlatedFaults = (
  nodes: readonly string[],
  start: number,
  name: string,
  cast: Participants,
  dice: Prng,
): readonly Fault[] => {
  const manner = dice.pick(["each", "one away", "one away", "one"] as const)
  const one = dice.pick(nodes)
  if (manner === "one away") return removeAndRestartOthers([one], nodes, start, name, cast, dice)
  return nodes.flatMap((target, nth) => {
    const base = { id: `${name}${nth}`, target, at: start + nth }
    const isSpared = manner === "one" ? target !== one : dice.below(6) === 0
    return isSpared ? [] : faultsFor(base, dice.pick(allDisruptions), dice.pick(lengths), cast, dice)
  })
}
