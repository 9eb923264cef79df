/** The simulation kernel: virtual time, seeded randomness, scheduling and the trace. It knows nothing of nodes or networks. */

export {
  addProgramFile,
  addSourceMap,
  callerOf,
  callingFile,
  callSiteHere,
  callSiteIn,
  decodeLocation,
  sampleCallSite,
  withCallSite,
  withoutStack,
  withStackTraces,
} from "./call-site.ts"
export { Cause, CurrentCause, causeOf, named, noCause, withCause } from "./cause.ts"
export { NodeClock, NodeRandom } from "./clock-and-random.ts"
export { epochMillis, HardwareClock } from "./hardware-clock.ts"
export type { NodeRuntime } from "./interfaces.ts"
export {
  below,
  between,
  draw,
  exponential,
  hashText,
  join,
  mix,
  Prng,
  pareto,
  Stream,
  withProbability,
} from "./prng.ts"
export {
  inBatch,
  makeGlobalPerProcess,
  makeStacksPortable,
  outsideSandbox,
  refuse,
  wrapPlatform,
} from "./sandbox/patch-node.ts"
export { canRetryWithPromises, outsidePromises } from "./sandbox/promises.ts"

export { formatLogValue, random, runningRuntime } from "./sandbox/virtual-globals.ts"
export { Process, type Strategy, strategies, withCausePerFiber } from "./scheduler.ts"
export { type Outcome, Simulation } from "./simulation.ts"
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
