/** Measures retained memory after garbage collection: per trace entry, and over a long session of the terminal UI. */
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import { scenarios } from "#scenarios"
import { Controller, frameOf, Session } from "#ui/headless"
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

/** The UI paints a frame after this many microseconds of virtual time, so that its caches fill too. */
const frameMicros = 5_000_000

/**
 * The growth of the terminal UI's heap between two virtual minutes of a scenario, in MB. The UI drops history after about 2
 * minutes, so later growth is what the nodes, their disks, the invariants, the metrics and the views retain.
 */
export const megabytesGrown = (name: string, fromMinute: number, toMinute: number): number => {
  const scenario = scenarios.find((each) => each.name === name)
  if (scenario === undefined) throw new Error(`There is no ${name}.`)
  const session = new Session(scenario)
  const controller = new Controller({ session, scenarios })
  const bytesAt = (minute: number): number => {
    while (session.head < minute * 60_000_000) {
      if (session.run.ended) throw new Error(`${name} has ended before minute ${minute}.`)
      session.playing = true
      session.pass(Math.min(frameMicros, minute * 60_000_000 - session.head))
      frameOf(controller, 120, 40)
    }
    return liveBytes()
  }
  const before = bytesAt(fromMinute)
  return (bytesAt(toMinute) - before) / 1e6
}
