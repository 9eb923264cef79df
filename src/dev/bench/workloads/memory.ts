/** Measures retained memory after garbage collection: per trace entry, and per virtual minute of a UI session. */
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import { scenarios } from "#scenarios"
import { Session } from "#ui/session"
import { Countdown, ringWorld, type Tracing } from "./kernel.ts"

setFlagsFromString("--expose-gc")
const collect = runInNewContext("gc") as () => void

/** Bytes on the heap and in buffers. The second collection frees what the first one only found to be unreachable. */
const liveBytes = (): number => {
  collect()
  collect()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

export const bytesPerEntry = (record: Tracing, deliveries: number): number => {
  const countdown = new Countdown()
  const world = ringWorld({ nodes: 10, peers: 1, record }, countdown)
  const { trace } = world.simulation
  countdown.run(world, deliveries)
  const before = { bytes: liveBytes(), entries: trace.length }
  countdown.run(world, deliveries)
  const after = { bytes: liveBytes(), entries: trace.length }
  return (after.bytes - before.bytes) / (after.entries - before.entries)
}

/** The growth of a session in MB per virtual minute, once it drops old history. This is the state that nodes and invariants retain. */
export const megabytesPerMinute = (name: string, minutes: number): number => {
  const scenario = scenarios.find((each) => each.name === name)
  if (scenario === undefined) throw new Error(`There is no ${name}.`)
  const session = new Session(scenario)
  const after = (minute: number): number => {
    while (session.head < minute * 60_000_000) {
      session.playing = true
      session.pass(minute * 60_000_000 - session.head)
    }
    return liveBytes()
  }
  const before = after(minutes)
  return (after(2 * minutes) - before) / minutes / 1e6
}
