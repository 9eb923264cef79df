/** The operations of an interactive session: a script as background traffic, and the calls that the user has sent by hand. */
import { isManual } from "#simulator/consistency"
import type { Operation } from "./input.ts"

export const nextManualId = (operations: readonly Operation[]): string =>
  `my${1 + Math.max(0, ...operations.flatMap(({ id }) => (isManual(id) ? Number(id.slice(2)) : [])))}`

/** A part of a script. */
export interface Traffic {
  /** The times at which the script is turned off and on in turn, in microseconds. */
  readonly switches: readonly number[]
  /** The names of the calls to keep. Default: all. */
  readonly tags?: readonly string[] | undefined
}

const tagOf = ({ call }: Operation): string => `${(call as { readonly _tag?: string } | null)?._tag}`

export const isTrafficOn = ({ switches }: Traffic, at: number): boolean =>
  switches.findLastIndex((each) => each <= at) % 2 !== 0

/**
 * Merges a part of a script with manual operations, before the time `until`. The digest depends on the position of each operation, so
 * they are in order of time: ending a session early then moves none of them.
 */
export const mergeWorkload = (
  script: readonly Operation[],
  traffic: Traffic,
  manual: readonly Operation[],
  until: number,
): readonly Operation[] =>
  script
    .filter((each) => isTrafficOn(traffic, each.at) && traffic.tags?.includes(tagOf(each)) !== false)
    .concat(manual)
    .filter(({ at }) => at < until)
    .sort((a, b) => a.at - b.at)

/** The inverse of `mergeWorkload`. It is undefined if no traffic gives these operations. */
export const splitWorkload = (script: readonly Operation[], operations: readonly Operation[], until: number) => {
  const { manual = [], scripted = [] } = Object.groupBy(operations, ({ id }) => (isManual(id) ? "manual" : "scripted"))
  const ids = new Set(scripted.map(({ id }) => id))
  const traffic = { switches: [] as number[], tags: [...new Set(scripted.map(tagOf))] }
  for (const { id, at } of mergeWorkload(script, traffic, [], until))
    if (ids.has(id) !== isTrafficOn(traffic, at)) traffic.switches.push(at)
  // The digest also depends on the order of a call's fields, so the comparison is of text.
  return JSON.stringify(mergeWorkload(script, traffic, manual, until)) === JSON.stringify(operations)
    ? { traffic, manual }
    : undefined
}
