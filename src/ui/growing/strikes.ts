/** The faults that the player can inject at any hour of any day. */
import type { Input } from "#run"

type Fault = Input["faults"][number]

/** A day (from 1) and an hour of that day (from 0). */
export interface Moment {
  readonly day: number
  readonly hour: number
}

interface Strike {
  readonly name: string
  readonly fault: Pick<Fault, "kind" | "target" | "value">
  /** The duration of the fault. */
  readonly hours: number
}

export const strikes: readonly Strike[] = [
  { name: "power loss in the east", fault: { kind: "power", target: "east" }, hours: 6 },
  { name: "the east is isolated", fault: { kind: "isolate", target: "east" }, hours: 6 },
  { name: "the east is 5× slower", fault: { kind: "slow-cpu", target: "east", value: 5 }, hours: 3 },
  { name: "email is down", fault: { kind: "crash", target: "mail" }, hours: 3 },
]

/** One simulated second represents one hour. */
const hourMicros = 1_000_000

export const strikeAt = ({ fault, hours }: Strike, { day, hour }: Moment, id: string): Fault => ({
  ...fault,
  id,
  at: (24 * (day - 1) + hour) * hourMicros,
  for: hours * hourMicros,
})

/** Returns the day and hour at which a fault starts. */
export const momentOf = ({ at }: Fault): Moment => {
  const hours = Math.floor(at / hourMicros)
  return { day: 1 + Math.floor(hours / 24), hour: hours % 24 }
}
