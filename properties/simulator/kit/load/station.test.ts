/** Tests stations against queueing theory, and tests histograms. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { addSample, bucketOf, mergeHistogram, percentile } from "../../../../src/simulator/kit/load/histogram.ts"
import { grouped } from "../../../../src/simulator/kit/load/stations.ts"
import { station } from "./station.fixtures.ts"

describe("a station", () => {
  it("applies a speed change to requests in service", () => {
    let speed = 1
    const { one, until } = station({ workers: 1, speed: () => speed })
    const ended: number[] = []
    for (const at of [0, 10]) one.join({ at, work: 100, ends: (done) => void ended.push(Math.round(done)) })
    until(50)
    speed = 0.5
    until(60)
    until(400)
    expect(ended).toEqual([150, 350])
  })

  it("treats a gap of more than 2 beats as a pause without work", () => {
    const ends = (tickMillis?: number) => {
      let [now, ended] = [0, 0]
      const [one] = grouped(() => now, [{ workers: 1 }], tickMillis)
      one?.join({ at: 0, work: 10, ends: (done) => (ended = done) })
      for (now = 500; now <= 1000; now += 50) one?.group.advance()
      return ended
    }
    expect(ends()).toBe(510)
    expect(ends(500)).toBe(10)
  })

  it("serves in FIFO order and enforces the queue timeout", () => {
    const { one, until } = station({ workers: 1, queueTimeout: 100 })
    const log: string[] = []
    const visit = (name: string, at: number) =>
      one.join({
        at,
        work: 80,
        begins: (when) => void log.push(`${name} begins at ${when}`),
        givesUp: (when) => void log.push(`${name} gives up at ${when}`),
      })
    for (const [name, at] of [
      ["a", 0],
      ["d", 30],
      ["b", 10],
      ["c", 20],
    ] as const)
      visit(name, at)
    until(500)
    expect(log).toEqual(["a begins at 0", "b begins at 80", "c gives up at 120", "d gives up at 130"])
  })

  it("reports the peak of busy workers and the longest wait since the last call", () => {
    const { one, until } = station({ workers: 2 })
    for (const at of [0, 10, 20]) one.join({ at, work: 100 })
    until(105)
    expect(one.peak()).toEqual({ busy: 2, waited: 80 })
    until(300)
    expect(one.peak()).toEqual({ busy: 2, waited: 0 })
    expect(one.peak()).toEqual({ busy: 0, waited: 0 })
  })
})

describe("histograms", () => {
  const times = fc.array(fc.integer({ min: 0, max: 1_000_000 }), { maxLength: 200 })
  const of = (all: readonly number[]) => {
    const histogram: number[] = []
    for (const millis of all) addSample(histogram, millis)
    return histogram
  }

  it("give the same result when merged as when counted together", async () => {
    await fc.assert(
      fc.property(times, times, (one, other) => {
        const merged = of(one)
        mergeHistogram(merged, of(other))
        expect(merged).toEqual(of([...one, ...other]))
      }),
    )
  })

  it("give percentiles within 12.5 %", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 4, max: 1_000_000 }), (millis) => {
        expect(Math.abs(percentile(of([millis, millis]), 50) / millis - 1)).toBeLessThanOrEqual(0.125)
        expect(bucketOf(millis + 1) - bucketOf(millis)).toBeLessThanOrEqual(1)
      }),
    )
  })
})
