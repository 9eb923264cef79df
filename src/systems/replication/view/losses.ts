/** The acknowledged writes that a log has lost, for the board of the log and for those of the queue. */
import { type BoardWatch, type Events, wipes } from "#simulator/kit"
import type { Placed } from "../invariants/observed-logs.ts"
import { observePrimaries } from "../invariants/primaries.ts"
import { observeQuorums } from "../invariants/quorums.ts"
import { observeDisks, watchGroup } from "./disks.ts"

/** Called after the events that can lose writes: a majority accepts a primary, or a disk is lost with the last copy of `count` writes. */
interface LossHandlers {
  readonly onPrimary?: (node: string, epoch: number) => void
  readonly onWipe?: (node: string, count: number) => void
}

/** Follows the acknowledged writes of any system on the log, and finds those that `acknowledged-writes-survive` calls lost. */
export const observeLosses = (
  watch: BoardWatch,
  replicas: readonly string[],
  acknowledged: Events<Placed>,
  { onPrimary, onWipe }: LossHandlers = {},
) => {
  const { on, keep } = watchGroup(watch, replicas)
  const quorumOf = observeQuorums(on, replicas.length, keep)
  const writes = keep<Placed[]>([])
  /** The request ids of the lost writes. */
  const lost = keep(new Set<string>())
  const primary = observePrimaries({ on, keep }, quorumOf, ({ epoch, elected: { node } }) => {
    lost.clear()
    for (const write of writes) if (write.epoch <= epoch && !logs.of(node).has(write)) lost.add(write.request)
    onPrimary?.(node, epoch)
  })
  watch.on(acknowledged, (write) => {
    writes.push(Object.freeze(write))
    const { epoch = 0, elected } = primary() ?? {}
    if (elected && write.epoch <= epoch && !logs.of(elected.node).has(write)) lost.add(write.request)
  })
  const { logs, broken } = observeDisks(watch, replicas)
  on(wipes, (_, { node }) => {
    const before = lost.size
    const isGone = (write: Placed) => logs.holders(write).every((holder) => broken.get(holder) === "lost")
    for (const write of writes.filter(isGone)) lost.add(write.request)
    onWipe?.(node, lost.size - before)
  })
  /** The nodes that vote according to the log of the latest primary. */
  const voters = () => quorumOf(primary()?.elected.node ?? "").among(replicas)
  return { logs, broken, writes, lost, quorumOf, voters }
}
