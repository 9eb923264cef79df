/**
 * What the README promises for the given parameters. The nodes use none of this, so a bug in their timers or policies cannot change
 * what the invariants require.
 */
import { entryOf } from "#simulator/kit"
import type { DnsParameters, PolicyName } from "../algorithm/config.ts"
import { cityOf, distanceOf, namesOf, type Region } from "../algorithm/geography.ts"
import { type Report, timedOut } from "../algorithm/messages.ts"
import { drawOf } from "../algorithm/name-server.ts"

/** A region keeps a status for at least as long as the probes for the next status take, in ms. */
export const minStatusTime = ({ failures, probe }: DnsParameters): number => failures * probe

/** A failure is detected within this many ms: the probes, a spare interval, and half an interval (at most 1 s) for the last timeout. */
export const detectionDeadline = (parameters: DnsParameters): number =>
  minStatusTime(parameters) + Math.min(Math.floor(1.5 * parameters.probe), parameters.probe + 1000)

/** Each region holds a lottery ticket for each percent of its share. A winner that is no candidate leaves before the next draw. */
const lotteryWinner = (subnet: string, regions: readonly Region[], candidates: readonly string[]) => {
  let tickets = regions.flatMap(({ name, share }) => Array<string>(share).fill(name))
  for (let nth = 0; tickets.length > 0; nth++) {
    const winner = tickets[drawOf(subnet, nth) % tickets.length] as string
    if (candidates.includes(winner)) return winner
    tickets = tickets.filter((holder) => holder !== winner)
  }
  return undefined
}

/** The candidate that a policy must select for a user. Only `latency` reads `roundTrips`, which are those from the user's city. */
export const selectedBy = (
  policy: PolicyName,
  subnet: string,
  regions: readonly Region[],
  candidates: readonly string[] = namesOf(regions),
  roundTrips: Report["roundTrips"] = {},
): string | undefined => {
  if (policy === "weighted") return lotteryWinner(subnet, regions, candidates)
  const cost = (region: string): number => {
    if (policy === "nearest") return distanceOf(cityOf(subnet), region)
    const micros = roundTrips[region] ?? timedOut
    return policy === "in-order" || micros === timedOut ? Number.MAX_SAFE_INTEGER : micros
  }
  const names = namesOf(regions).filter((name) => candidates.includes(name))
  return names.sort((one, other) => cost(one) - cost(other))[0]
}

/**
 * The latest successful probes that one name server has received. Latency routing may smooth them in any way, but it must know a
 * region's latency after `failures` probes, and must forget a probe after twice as many.
 */
export class RecentProbes {
  readonly #failures: number
  /** Round-trip times in microseconds. The keys are the city, and then the region. */
  readonly #cities = new Map<string, Map<string, number[]>>()

  constructor({ failures }: DnsParameters) {
    this.#failures = failures
  }

  add({ city, roundTrips }: Report): void {
    const regions = entryOf(this.#cities, city, new Map())
    for (const [region, micros] of Object.entries(roundTrips)) {
      if (micros === timedOut) continue
      const probes = entryOf(regions, region, [])
      if (probes.push(micros) > 2 * this.#failures) probes.shift()
    }
  }

  /** Whether latency routing may rank a region first for a city. While its latency may be unknown, the nearest region keeps that rank. */
  mayRankFirst(city: string, region: string, isNearest: boolean): boolean {
    const regions = entryOf(this.#cities, city, new Map())
    const own = regions.get(region) ?? []
    const isKnown = (probes: readonly number[]) => probes.length >= this.#failures
    if (isNearest && !isKnown(own)) return true
    const isAlwaysFaster = (rival: readonly number[]) => isKnown(rival) && Math.max(...rival) < Math.min(...own)
    return own.length > 0 && ![...regions.values()].some(isAlwaysFaster)
  }
}
