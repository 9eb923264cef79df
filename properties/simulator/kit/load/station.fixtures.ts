/** Fixtures for station.test.ts and station.slow.test.ts. */
import { grouped } from "../../../../src/simulator/kit/load/stations.ts"

/** A station with a manual clock. */
export const station = (options: Parameters<typeof grouped>[1][number]) => {
  let now = 0
  const [one] = grouped(() => now, [options])
  if (one === undefined) throw new Error("There is no station.")
  const until = (millis: number) => {
    for (now += 50; now < millis; now += 50) one.group.advance()
    now = millis
    one.group.advance()
  }
  return { one, until }
}
