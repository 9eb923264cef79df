/**
 * The usual strategies at the speed of a slow system. Its failure detector or its gossip acts at most once within the usual 4 s, so no other
 * run has calls and faults between several of its rounds. Every running strategy derives its times from `calmAt`, so it slows down with its input.
 */

import type { Prng } from "#simulator/kernel"
import type { Design } from "#simulator/kit"
import { type Input, measureOnce, type Run, type Scenario, stretchFaultPhase } from "#simulator/run"
import { inputOfRun } from "../random-input.ts"
import { affordableWait, busyWait } from "./outage.ts"

/** A smaller factor would show little that the usual runs do not. */
const minFactor = 4
/** A timer of this length fires only a few times in a usual run, in microseconds. */
const longTimer = 1_000_000
/** How often a trial run looks at the timers, and how many of the script's calls it makes to start them. */
const [samples, trialCalls] = [100, 12]
/** A trial run that spins ends after this many events for each sample. */
const maxEventsPerSample = 1000

interface Pace {
  /** Whether the system's timers are too slow for its usual fault phase. */
  readonly isSlow: boolean
  /** The longest fault phase that is worth its events, in microseconds. */
  readonly longest: number
}

/** Runs until the recovery phase. Returns the longest timer of each server that has one, in microseconds. A client's timers only limit its calls. */
const longestTimers = (run: Run): readonly number[] => {
  const step = Math.floor(run.input.calmAt / samples)
  const longest = new Map<number, number>()
  for (let nth = 1; nth < samples && !run.ended; nth++) {
    run.advance(nth * step, maxEventsPerSample)
    for (const { node, at } of run.world.simulation.timers()) {
      // The timer may have been set right after the previous sample.
      const length = at - run.now + step
      if (run.nodeInfos[node]?.client === false) longest.set(node, Math.max(length, longest.get(node) ?? 0))
    }
  }
  return [...longest.values()]
}

/** A system is slow if one of its timers outlasts the fault phase, or if it is quiet and at least half of its servers have a long timer. */
const measurePace = (run: Run): Pace => {
  const { calmAt: usual } = run.input
  const timers = longestTimers(run)
  const longest = affordableWait(run.world.simulation.events, usual)
  const long = timers.filter((length) => length >= Math.max(longTimer, usual / minFactor))
  const hasSlowRounds = longest > busyWait && long.length > 0 && 2 * long.length >= timers.length
  const isSlow = hasSlowRounds || timers.some((length) => length > usual)
  return { isSlow: isSlow && longest >= minFactor * usual, longest }
}

/** Measures a run without faults. Plain Node programs never count as slow, because their libraries are full of long timers. */
export const paceOf = (scenario: Scenario, design: Design): Pace => {
  const trialInput = (): Input => {
    const [script, { calmAt }] = [scenario.script(1), inputOfRun(scenario, 1, 1)]
    const operations = script.operations.filter(({ at }) => at < calmAt).slice(0, trialCalls)
    return { ...script, design, operations, faults: [], calmAt, until: calmAt }
  }
  const key = ["pace", design, scenario.fixed]
  const measured = scenario.system.needsPromises ? undefined : measureOnce(scenario, key, trialInput, measurePace)
  return measured ?? { isSlow: false, longest: 0 }
}

/** Stretches the calls and the faults of an input by a random factor. */
export const inSlowMotion = (scenario: Scenario, input: Input, prng: Prng): Input => {
  const shortest = minFactor * input.calmAt
  const extra = Math.max(0, paceOf(scenario, input.design).longest - shortest)
  // Most timeouts take several rounds, so a long phase is as likely as a short one.
  return stretchFaultPhase(input, shortest + prng.below(extra + 1))
}
