/**
 * A shrinking pass for faults that aim at a request to a real server. An earlier call is often needed only because it opens connections.
 * Without it, the same request is sent later and has another key, so the fault misses it.
 */

import { Kind } from "#simulator/kernel"
import type { TcpSegment } from "#simulator/kit"
import { type Input, realServersOf } from "#simulator/run"
import { type Fault, targetsOneMessage } from "#simulator/world"
import { removalCandidates } from "./delta-debugging.ts"
import type { ShrinkState } from "./shrink-state.ts"

/** Each candidate costs a replay for each fault, so inputs with more are left to the other passes. */
const maxFaults = 3
/** An input ends at its violation, which may now come later. A candidate gets this many more microseconds. */
const extraTime = 500_000

/**
 * The data that a run sends on its connections. `name` has the two nodes, and the latest request without its numbers and strings. The text
 * of a response is not used, because it depends on the calls that are removed.
 */
const dataSentIn = (state: ShrinkState, input: Input) => {
  const { trace, world, keyOf } = state.replay(input)
  const requests = new Map<string, string>()
  const sent = [...trace].flatMap(({ kind, at, node, peer, n, value }) => {
    const segment = value as TcpSegment | null
    if (kind !== Kind.send || segment?._tag !== "~bytes") return []
    // The side that has opened a connection sends its id with a final `'`.
    const [connection = "", suffix] = segment.id.split("'")
    if (suffix !== undefined)
      requests.set(connection, segment.messages?.[0]?.head.replace(/'[^']*'|\w*\d\w*/g, "") ?? "")
    const ends = [node, peer].map((each) => world.nodes[each]?.id ?? "")
    const link = ends.join("->")
    return { at, ends, name: `${link} ${requests.get(connection)}`, target: `${link}#${keyOf(n)}` }
  })
  trace.release()
  return sent
}

type Sent = ReturnType<typeof dataSentIn>[number]

/** The message that a fault aims at: its target, or else the latest one between its nodes. */
const aimOf = ({ kind, target, at }: Fault, sent: readonly Sent[]): Sent | undefined => {
  if (targetsOneMessage(kind)) return sent.find((each) => each.target === target)
  const nodes = target.split(/->|[|+]/).filter((node) => node !== "*")
  return sent.findLast((each) => each.at <= at + 1 && nodes.every((node) => each.ends.includes(node)))
}

/** Adds a fault to an input, and moves it from the `old` message to the nearest one with the same name. */
const withAimed = (state: ShrinkState, input: Input, fault: Fault, old: Sent | undefined): Input => {
  const distance = ({ at }: Sent) => Math.abs(at - (old?.at ?? 0))
  const similar = old === undefined ? [] : dataSentIn(state, input).filter(({ name }) => name === old.name)
  const [now] = similar.sort((a, b) => distance(a) - distance(b))
  const at = Math.max(0, fault.at + (old && now ? now.at - old.at : 0))
  const target = now && targetsOneMessage(fault.kind) ? now.target : fault.target
  return { ...input, faults: [...input.faults, { ...fault, at, target }] }
}

/** Removes faults and operations, and moves each remaining fault with the message that it aims at. */
export const removeAndAimAgain = (state: ShrinkState): void => {
  if (realServersOf(state.scenario).length === 0 || state.smallest.faults.length > maxFaults) return
  // A rolling restart stops its nodes at different times, so it aims at no single message, and the replays would be wasted.
  if (state.smallest.faults.every(({ kind }) => kind === "upgrade")) return
  let sent: readonly Sent[] | undefined
  const tryAimed = ({ faults, ...rest }: Input): boolean => {
    if (faults.length === 0 || !state.hasBudget) return false
    const before = sent ?? dataSentIn(state, state.smallest)
    const extra = state.isEventual ? 0 : extraTime
    let input: Input = { ...rest, faults: [], calmAt: rest.calmAt + extra, until: rest.until + extra }
    for (const fault of faults.toSorted((a, b) => a.at - b.at))
      input = withAimed(state, input, fault, aimOf(fault, before))
    const isAccepted = state.tryCandidate(input)
    sent = isAccepted ? undefined : before
    return isAccepted
  }
  for (const list of ["faults", "operations"] as const) {
    const candidates = removalCandidates<unknown>(() => state.smallest[list], false)
    for (let next = candidates.next(); next.done !== true; )
      next = candidates.next(next.value.length > 0 && tryAimed({ ...state.smallest, [list]: next.value }))
  }
}
