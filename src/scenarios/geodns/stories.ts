/** The topology and helpers that the GeoDNS scenarios share. */

import type { Part } from "#run"
import { partOf } from "#run"
import { earth, geodns } from "#systems"
import type { Topology } from "#world"

export { defineStory, every } from "#run"

/** Each client is in a city, with a last-mile latency of 10 ms on top of the distance. */
const overEarth: Partial<Topology> = {
  clients: ["new-york", "los-angeles", "london", "tokyo"],
  remote: [8000, 12_000],
  earth,
}

/** A GeoDNS part with the world topology and the given overrides. */
export const part = (more: Parameters<ReturnType<typeof partOf>>[0] = {}): Part =>
  partOf(geodns)({ ...more, topology: { ...overEarth, ...more.topology } })

export const visit = (at: number, client: number) => ({ at, client, call: { _tag: "visit" } })

export type What = "likes" | "cart" | "profile" | "status"

export const change = (
  at: number,
  client: number,
  what: What,
  { slot = 0, undo = false }: { readonly slot?: number; readonly undo?: boolean } = {},
) => ({ at, client, call: { _tag: "change", what, nth: 0, slot, undo } })

export const look = (at: number, client: number, what: What) => ({
  at,
  client,
  call: { _tag: "look", what, nth: 0 },
})

export const buy = (at: number, client: number) => ({ at, client, call: { _tag: "buy" } })
