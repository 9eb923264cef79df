/** The simulation kernel: virtual time, seeded randomness, scheduling and the trace. It knows nothing of nodes or networks. */
export { Cause, CurrentCause, causeOf, named, uncaused, withCause } from "./cause.ts"
export { NodeClock } from "./clock.ts"
export { below, between, chance, draw, exponential, hashText, join, mix, Stream, tailed } from "./dice.ts"
export { epochMillis, HardwareClock } from "./hardware-clock.ts"
export { closed, closedGlobals } from "./node-builtins.ts"
export { callingFile, placeDuring, placeIn, toldWithPlace, traced, withoutStack } from "./place.ts"
export { inBatch, numberRequests, outsideGlass, wrapPlatform } from "./platform.ts"
export { dicePerFiber, Process, type Strategy, strategies } from "./process.ts"
export { mayWaitAgain, outsidePromises } from "./promises.ts"
export { NodeRandom } from "./random.ts"
export type { Escape } from "./sandbox.ts"
export { type Outcome, Simulation, type SimulationOptions } from "./simulation.ts"
export { type Callback, Timeline, Timer } from "./timeline.ts"
export {
  chunkRows,
  type Entry,
  type Keep,
  Kind,
  kindName,
  type Reason,
  type Recall,
  reasonCode,
  reasons,
  Trace,
} from "./trace.ts"
export { sayValue } from "./virtual.ts"
