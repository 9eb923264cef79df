/**
 * A time limit for the extra runs of a report, which omits what it has no time for. It counts CPU time, so a busy
 * machine does not shorten the report.
 */
class TimeIsUp extends Error {}

let end = Number.POSITIVE_INFINITY

/** The CPU time of this process so far, in milliseconds. */
export const cpuTimeMillis = (): number => {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

export const isTimed = (): boolean => end !== Number.POSITIVE_INFINITY

export const isTimeUp = (): boolean => isTimed() && cpuTimeMillis() > end

/** Throws if the time limit has passed. `ifTimeAllows` catches that error. */
export const checkTime = (): void => {
  if (isTimeUp()) throw new TimeIsUp()
}

/** Calls a function, and limits the runs inside it to `millis` milliseconds of CPU time. */
export const withinTime = <A>(millis: number, work: () => A): A => {
  const before = end
  end = cpuTimeMillis() + millis
  try {
    return work()
  } finally {
    end = before
  }
}

/** Calls a function that executes runs. Returns undefined if they exceed the time limit. */
export const ifTimeAllows = <A>(work: () => A): A | undefined => {
  try {
    return work()
  } catch (error) {
    if (error instanceof TimeIsUp) return undefined
    throw error
  }
}
