/** The latencies of the network and the disks without faults, and the geographic distances between regions. Times are in microseconds. */
import type { Coordinates } from "../earth.ts"

/** The bounds of a uniform distribution, inclusive. */
export type Range = readonly [min: number, max: number]

/** The locations of regions, and the latency per kilometre. */
export interface Earth {
  /** The coordinates of each region, by name. */
  readonly places: Readonly<Record<string, Coordinates>>
  readonly microsPerKilometre: number
}

export interface Topology {
  /** The one-way latency within a region. */
  readonly local: Range
  /** The one-way latency between regions. */
  readonly remote: Range
  /** Adds latency by distance on top of `remote`. Without it, all regions are equally far apart. */
  readonly earth?: Earth
  /** The region of each client, by index. Any further clients are in the last region. */
  readonly clients: readonly [string, ...string[]]
  /** The duration of a disk sync. */
  readonly sync: Range
}

/** One data centre with three zones: about 0.5 ms within a zone, 1 to 2 ms between zones, and 1 to 6 ms per disk sync. */
export const ordinaryTopology: Topology = {
  local: [300, 700],
  remote: [1000, 2000],
  clients: ["east", "west", "north"],
  sync: [1000, 6000],
}
