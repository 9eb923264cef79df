/** Recovery from a lost disk. This file needs no list of replica groups, so every system that has a replicated log can use it. */
import { type EventOrigin, type Events, eventually, facts, merge, sendsOf, starts, traceEntries } from "#simulator/kit"
import { faultShape, Kind } from "#simulator/world"
import { Rebuilt, Recovered, Truncated } from "../algorithm/facts.ts"
import { AppendEntriesReply } from "../algorithm/messages.ts"
import { observeLostDisks } from "./quorums.ts"

/** Emits when a fault that silently corrupts a disk begins or ends. */
const corruptions = traceEntries(Kind.fault, Kind.heal).map(({ kind, value: fault }) => {
  const { disk, instant } = faultShape(fault.kind)
  if (disk !== "corrupted") return undefined
  return { _tag: "Corrupted", node: fault.target, continues: kind === Kind.fault && !instant } as const
})

/** Emits once for each rebuild, which begins by deleting the whole log. A repeated `Rebuilt` repairs no later damage. */
const endsOfRebuilds = facts(Truncated, Rebuilt).mapAccum(
  () => new Set<string>(),
  (emptied, fact, { node }) => {
    if (fact._tag === "Rebuilt") return [emptied, emptied.delete(node) ? [fact] : []]
    return [fact.lsn === 0 ? emptied.add(node) : emptied, []]
  },
)

/**
 * Emits when a rebuild has made a replica healthy again. A replica notices corruption only when it starts. If its disk was corrupted
 * since then, the rebuild does not count, because the next restart may need another one.
 */
export const rebuilds: Events<typeof Rebuilt.Type> = merge(
  corruptions,
  starts.map(() => ({ _tag: "Started" }) as const),
  endsOfRebuilds,
).mapAccum(
  () => new Map<string, { readonly continues: boolean }>(),
  (unnoticed, event, { node }) => {
    if (event._tag === "Rebuilt") return [unnoticed, unnoticed.has(node) ? [] : [event]]
    if (event._tag === "Corrupted") unnoticed.set(event.node, event)
    else if (unnoticed.get(node)?.continues === false) unnoticed.delete(node)
    return [unnoticed, []]
  },
)

/** Equal logs do not show this: a replica whose rebuild never ends has the whole log, but is in no quorum. */
export const replicasAreRebuilt = eventually(
  "After faults stop, every running replica can vote. A replica that has lost its disk is rebuilt first.",
  facts(Recovered),
  ({ on, core }) => {
    const lostDisks = observeLostDisks(on)
    const replicas = new Set<string>()
    /** The replicas whose replies say that the primary must not count them, whatever they have recorded before. */
    const abstaining = new Map<string, EventOrigin>()
    on(facts(Recovered), (_, { node }) => void replicas.add(node))
    on(facts(Recovered, Rebuilt), (_, { node }) => void abstaining.delete(node))
    on(sendsOf(AppendEntriesReply), ({ message }, at) => void (message.rebuilding && abstaining.set(at.node, at)))
    return () => {
      const node = core.find((each) => replicas.has(each) && (lostDisks.has(each) || abstaining.has(each)))
      if (node === undefined) return undefined
      return {
        because: `${node} is not rebuilt, so it cannot vote`,
        steps: [
          [lostDisks.get(node), `${node} loses the data on its disk`],
          [abstaining.get(node), `${node} replies that it is still rebuilding`],
        ],
      }
    }
  },
)
