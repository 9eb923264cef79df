/** How much of the heap is used, and how much there is, in bytes. */
import { getHeapStatistics, setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"

export const heapSize = (): number => getHeapStatistics().heap_size_limit

/** From now on garbage is collected sooner, for a tenth more time: left alone, V8 lets it take three times the room of what is used. */
export const spareMemory = (): void => {
  setFlagsFromString("--semi-space-growth-factor=1")
  setFlagsFromString("--heap-growing-percent=50")
}

/** What is used; what nobody needs any more is collected first where it would be too much. */
export const heapUsed = (most: number): number => {
  const { heapUsed: used } = process.memoryUsage()
  if (used <= most) return used
  setFlagsFromString("--expose-gc")
  runInNewContext("gc")()
  return process.memoryUsage().heapUsed
}
