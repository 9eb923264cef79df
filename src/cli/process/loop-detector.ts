/**
 * Starts the thread that detects infinite loops in simulated code. Such a loop blocks the main thread's signal handlers and timers, but
 * another thread can still locate it and end the process.
 */
import { Worker } from "node:worker_threads"

const source = import.meta.url.endsWith(".ts")

const heartbeatMillis = 500

export const startLoopDetector = (): void => {
  const heartbeats = new Int32Array(new SharedArrayBuffer(4))
  setInterval(() => Atomics.add(heartbeats, 0, 1), heartbeatMillis).unref()
  const thread = new Worker(
    new URL(source ? "./loop-detector-thread.ts" : "./loop-detector-thread.js", import.meta.url),
    { workerData: heartbeats },
  )
  // Without an inspector the thread fails, and the command runs without loop detection.
  thread.on("error", () => {})
  thread.unref()
}
