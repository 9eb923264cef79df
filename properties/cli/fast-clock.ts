/** Lets a test reach a limit on CPU time, or the loop detector's alarm, without using that much time. */
import { onTestFinished, vi } from "vitest"

/**
 * A module that each thread of a process loads first. Once the process has called `speedUpClock()`, the intervals and the CPU time of
 * the threads that watch it run 10× faster. Until then they are real, so a slow start reaches no limit.
 */
const preload = `
  import { getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads"
  const factor = 10
  const micros = ((cpuUsage) => () => cpuUsage().user + cpuUsage().system)(process.cpuUsage)
  if (isMainThread) setEnvironmentData("fast since", new Float64Array(new SharedArrayBuffer(8)))
  const fastSince = getEnvironmentData("fast since")
  const isFast = () => fastSince[0] > 0
  if (isMainThread) globalThis.speedUpClock = () => void (fastSince[0] ||= micros())
  else {
    process.cpuUsage = () => ({ user: micros(), system: isFast() ? (factor - 1) * (micros() - fastSince[0]) : 0 })
    const every = setInterval
    globalThis.setInterval = (tick, millis, ticks = 0) => every(() => (isFast() || ++ticks % factor === 0) && tick(), millis / factor)
  }`

/** Gives the function `speedUpClock` to every process that the running test starts. */
export const allowFastClock = (): void => {
  vi.stubEnv("NODE_OPTIONS", `--import=data:text/javascript,${encodeURIComponent(preload)}`)
  onTestFinished(() => void vi.unstubAllEnvs())
}
