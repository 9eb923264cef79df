/** Shrinking passes for delayed messages. A search delays dozens of single messages, where a person would stall one link. */
import { Kind } from "#simulator/kernel"
import {
  endOf,
  type Fault,
  faultShape,
  hasMessageDelay,
  linkEnds,
  messageDelayOf,
  parseMessageTarget,
} from "#simulator/world"
import type { ShrinkState } from "./shrink-state.ts"

/** The link on which a fault delays messages, as its two ends; undefined for other faults. */
const delayedLink = ({ kind, target }: Fault): readonly [string, string] | undefined => {
  const { messages } = faultShape(kind)
  return messages === "held" || messages === "delayed" ? linkEnds(target.replace(/#.*/, "")) : undefined
}

/** The sets of at least 2 delays that one fault could replace, by its target: first one link, then all links from or to a node. */
const groupsOf = (faults: readonly Fault[]): readonly (readonly [target: string, group: readonly Fault[]])[] => {
  const delays = faults.filter((fault) => delayedLink(fault) !== undefined)
  const targets = [
    (from: string, to: string) => `${from}->${to}`,
    (from: string) => `${from}->*`,
    (_: string, to: string) => `*->${to}`,
  ]
  return targets
    .flatMap((targetOf) => [...Map.groupBy(delays, (fault) => targetOf(...(delayedLink(fault) ?? ["", ""])))])
    .flatMap(([target, group]) => {
      const sorted = group.toSorted((a, b) => a.at - b.at)
      const pairs = sorted.length > 2 ? sorted.slice(1).map((_, nth) => sorted.slice(nth, nth + 2)) : []
      return sorted.length < 2 ? [] : [sorted, ...pairs].map((each) => [target, each] as const)
    })
}

/** Faults that have about the effect of a group of delays: a stall until the last of them ends, or a constant latency. */
const replacementsOf = (target: string, group: readonly Fault[], calmAt: number): readonly Fault[] => {
  const { id, at } = group[0] as Fault
  const ends = group.map((fault) => endOf(fault, calmAt) + messageDelayOf(fault))
  const delays = group.flatMap(({ value }) => value ?? [])
  const stall = { id, kind: "clog", target, at, for: Math.max(...ends) - at } as const
  // A `late` fault begins up to 1 ms before its message is sent.
  const lastSend = Math.max(...group.map((fault) => endOf(fault, calmAt))) + 1000
  const latencies = delays.length < group.length ? [] : [Math.max(...delays), Math.min(...delays)]
  return [stall, ...latencies.map((value): Fault => ({ ...stall, kind: "latency", value, for: lastSend - at }))]
}

/** Replaces several delayed messages, stalls or latencies by one fault on a link. */
export const mergeDelays = (state: ShrinkState): void => {
  const once = (): boolean => {
    const input = state.smallest
    return groupsOf(input.faults).some(([target, group]) =>
      replacementsOf(target, group, input.calmAt).some((merged) =>
        state.tryCandidate({
          ...input,
          faults: input.faults.flatMap((fault) => {
            if (fault === group[0]) return merged
            return group.includes(fault) ? [] : fault
          }),
        }),
      ),
    )
  }
  while (once());
}

/**
 * Moves each `late` fault and each old duplicate to the millisecond in which its message is sent. Other passes change that time, and the fault would
 * still apply, but reports and fault budgets take its start as the start of the delay.
 */
export const alignLateMessages = (state: ShrinkState): void => {
  const input = state.smallest
  if (!input.faults.some(hasMessageDelay)) return
  const { trace, keyOf } = state.replay()
  const sentAt = new Map<string | undefined, number>()
  for (const { kind, at, n } of trace) if (kind === Kind.send && !sentAt.has(keyOf(n))) sentAt.set(keyOf(n), at)
  trace.release()
  const faults = input.faults.map((fault) => {
    const at = hasMessageDelay(fault) ? sentAt.get(parseMessageTarget(fault.target)?.key) : undefined
    return at === undefined || at <= fault.at ? fault : { ...fault, at: Math.floor((at - 1) / 1000) * 1000 }
  })
  state.tryCandidate({ ...input, faults })
}
