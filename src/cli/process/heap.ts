/** Measures the V8 heap, and controls its garbage collection. */
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"

/** Makes V8 collect garbage sooner, which trades a little time for memory. By default the heap grows to 3× the live data. */
export const collectGarbageSooner = (): void => {
  setFlagsFromString("--semi-space-growth-factor=1")
  setFlagsFromString("--heap-growing-percent=50")
}

/** Runs a full collection now. */
export const collectGarbage = (): void => {
  setFlagsFromString("--expose-gc")
  runInNewContext("gc")()
}

/** Returns the bytes in use. If they exceed `limit`, it collects garbage first. */
export const heapUsed = (limit: number): number => {
  const { heapUsed: used } = process.memoryUsage()
  if (used <= limit) return used
  collectGarbage()
  return process.memoryUsage().heapUsed
}
