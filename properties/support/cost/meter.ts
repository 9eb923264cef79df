/** Counts the work of the tests in this process. */
import childProcess from "node:child_process"
import { subscribe } from "node:diagnostics_channel"
import { syncBuiltinESMExports } from "node:module"
import { Timeline } from "../../../src/simulator/kernel/event-queue.ts"
import { cpuSeconds } from "./process-tree.ts"
import { starts } from "./started.ts"

/** The work that hardly depends on the machine's speed. */
export interface Work {
  /** The timers of the simulations in the test's own process. Each message, disk operation and timeout is one. */
  readonly events: number
  /** The processes, threads, terminals and browser pages that the test's own process starts. */
  readonly processes: number
}

export interface Cost extends Work {
  readonly cpuSeconds: number
}

let events = 0
let processes = 0

// `pop` calls no simulated code, so this wrapper appears in no stack trace of a run.
const { pop } = Timeline.prototype
Timeline.prototype.pop = function () {
  events++
  return pop.call(this)
}

for (const name of ["child_process", "worker_threads", starts.name]) subscribe(name, () => processes++)

// Node reports only asynchronous starts on its channel.
for (const name of ["spawnSync", "execSync", "execFileSync"] as const) {
  const counted = new Proxy(childProcess[name], {
    apply: (start, self, args) => {
      processes++
      return Reflect.apply(start, self, args)
    },
  })
  Object.assign(childProcess, { [name]: counted })
}
syncBuiltinESMExports()

/** Returns the function that gives the cost since this call. */
export const startMeter = (): (() => Cost) => {
  const start: Cost = { events, processes, cpuSeconds: cpuSeconds() }
  return () => ({
    events: events - start.events,
    processes: processes - start.processes,
    cpuSeconds: cpuSeconds() - start.cpuSeconds,
  })
}
