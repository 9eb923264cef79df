/** Formats faults as prose, such as `crash n1 at 4.62 s`. The command-line syntax is in `input/fault-syntax.ts`. */

import {
  type Fault,
  formatDuration,
  formatFaultTarget,
  formatLength,
  nameOfFault,
  type UntimedFault,
} from "#simulator/world"
import { isPermanentLoss } from "../input/input.ts"

/** Formats a fault without its time: `crash n1`, `latency n1→n2 +40 ms`. */
export const describeFault = (fault: UntimedFault): string =>
  isPermanentLoss(fault)
    ? `permanent loss of ${fault.target}`
    : `${nameOfFault(fault.kind)} ${formatFaultTarget(fault)}`

/** Formats a fault with its time and duration: `crash n1 at 4.62 s for 300 ms`. */
export const describeFaultWithTime = (fault: Fault): string =>
  `${describeFault(fault)} at ${formatDuration(fault.at)}${fault.for === undefined ? "" : ` for ${formatLength(fault.for)}`}`

/**
 * The verdict on a violation under faults that exceed the design's budget, with the first 3 of those faults.
 *
 * @example
 * "violated, under faults that this design does not tolerate: clock drift n3 +25 % at 0 ms"
 */
export const formatUntolerated = (faults: readonly Fault[]): string =>
  `violated, under faults that this design does not tolerate: ${faults.slice(0, 3).map(describeFaultWithTime).join(", ")}` +
  (faults.length > 3 ? ` and ${faults.length - 3} more` : "")
