/**
 * Has another thread look after this one. A loop that never lets go hears of no signal and no timer of its own process, but a thread beside
 * it can say where it is, and end it.
 */
import { Worker } from "node:worker_threads"

const source = import.meta.url.endsWith(".ts")

/** How often this thread says that it is free, in milliseconds. */
const freeEvery = 500

export const watchLoops = (): void => {
  const free = new Int32Array(new SharedArrayBuffer(4))
  setInterval(() => Atomics.add(free, 0, 1), freeEvery).unref()
  const watcher = new Worker(
    new URL(source ? "./loop-detector-thread.ts" : "./loop-detector-thread.js", import.meta.url),
    { workerData: free },
  )
  // Without an inspector nobody can look.
  watcher.on("error", () => {})
  watcher.unref()
}
