/** Formats faults as prose, such as `crash n1 at 4.62 s`. The command-line syntax is in `input/fault-syntax.ts`. */

import { type Fault, type FaultKind, type FaultUnit, faultShape, groupsOf, parseMessageTarget } from "#simulator/world"
import { isPermanentLoss } from "../input/input.ts"

export const nameOfFault = (kind: string): string => faultShape(kind as FaultKind)?.label ?? kind

const decimal = (value: number, places: number): string => String(Number(value.toFixed(places)))

/** Formats microseconds for prose, rounded: `300 ms`, `4.62 s`. */
export const formatDuration = (micros: number): string =>
  Math.abs(micros) < 1_000_000 ? `${decimal(micros / 1000, 1)} ms` : `${decimal(micros / 1_000_000, 2)} s`

const signed = (value: number, text: string): string => `${value < 0 ? "−" : "+"}${text}`

const strength: Readonly<Record<FaultUnit, (value: number) => string>> = {
  none: () => "",
  micros: (value) => signed(value, formatDuration(value)),
  "signed micros": (value) => signed(value, formatDuration(Math.abs(value))),
  permille: (value) => `${value / 10} %`,
  factor: (value) => `×${value}`,
  ppm: (value) => signed(value, `${Math.abs(value) / 10_000} %`),
}

/** Formats a fault's value. It is empty if the fault has none, or if the value is only a planned duration. */
export const formatFaultValue = ({ kind, value }: Pick<Fault, "kind" | "value">): string => {
  const { unit, scheduled } = faultShape(kind)
  return value === undefined || scheduled ? "" : strength[unit](value)
}

const formatTarget = ({ kind, target }: Pick<Fault, "kind" | "target">): string => {
  switch (faultShape(kind).targetKind) {
    case "link":
      return target === "*->*" ? "everywhere" : target.replace("->", "→").replace("*", "all")
    case "groups":
      return (groupsOf(target) ?? []).map((group) => group.join(" ")).join(" | ")
    case "nodes":
      return target === "*" ? "everywhere" : target.replaceAll("+", " ")
    case "message": {
      const { from, to, key } = parseMessageTarget(target) ?? { from: target, to: "", key: "" }
      return `${key} ${from}→${to}`
    }
    case "node":
    case "region":
      return target
  }
}

type UntimedFault = Pick<Fault, "kind" | "target" | "value" | "mode">

/** Formats a fault's target, value and mode: `n1→n2 +40 ms`. */
export const formatFaultTarget = (fault: UntimedFault): string =>
  [formatTarget(fault), formatFaultValue(fault), fault.mode === undefined ? "" : `(${fault.mode})`]
    .filter((word) => word !== "")
    .join(" ")

/** Formats a fault without its time: `crash n1`, `latency n1→n2 +40 ms`. */
export const describeFault = (fault: UntimedFault): string =>
  isPermanentLoss(fault)
    ? `permanent loss of ${fault.target}`
    : `${nameOfFault(fault.kind)} ${formatFaultTarget(fault)}`

/** Formats a fault with its time and duration: `crash n1 at 4.62 s for 300 ms`. */
export const describeFaultWithTime = (fault: Fault): string =>
  `${describeFault(fault)} at ${formatDuration(fault.at)}${fault.for === undefined ? "" : ` for ${formatDuration(fault.for)}`}`

/**
 * The verdict on a violation under faults that exceed the design's budget, with the first 3 of those faults.
 *
 * @example
 * "violated, under faults that this design does not tolerate: clock drift n3 +25 % at 0 ms"
 */
export const formatUntolerated = (faults: readonly Fault[]): string =>
  `violated, under faults that this design does not tolerate: ${faults.slice(0, 3).map(describeFaultWithTime).join(", ")}` +
  (faults.length > 3 ? ` and ${faults.length - 3} more` : "")
