/** Fixtures for list.test.ts and list.slow.test.ts. */
import type { Input } from "#simulator/run"
import { playing } from "../../play.ts"

export const { named: scenario, play } = playing("list")

/** Evenly spaced pushes of `count` events each; times in milliseconds. */
export const pushes = (count: number, millis: number, times: number, from = 0): Input["operations"] =>
  Array.from({ length: times }, (_, nth) => ({
    id: `e${from}.${nth}`,
    client: "c1",
    at: (from + nth * millis) * 1000,
    call: { _tag: "push", count },
  }))
