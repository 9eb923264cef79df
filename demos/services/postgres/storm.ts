/** The random runs of the demos. Each statement takes real time, so they are shorter than the default of 200 calls in 4 s. */
import type { StormOptions } from "snowglobe"

export const storm: Partial<StormOptions> = { operations: 24, faults: 8, millis: 1000 }
