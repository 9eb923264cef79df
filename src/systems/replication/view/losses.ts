/** The acknowledged writes that a log has lost. The boards of all systems on the log read them here. */
import { type BoardWatch, wipes } from "#simulator/kit"
import type { Placed } from "../invariants/observed-logs.ts"
import { acknowledgements, observePrimaries } from "../invariants/primaries.ts"
import { observeQuorums } from "../invariants/quorums.ts"
import { observeDisks } from "./disks.ts"

/** Follows the acknowledged writes of any system on the log, and finds those that `acknowledged-writes-survive` calls lost. */
export const observeLosses = (
  watch: BoardWatch,
  replicas: readonly string[],
  onPrimary: (node: string, epoch: number) => void,
  acknowledged = acknowledgements,
) => {
  const { keep } = watch
  // The run may have other logs.
  const on: BoardWatch["on"] = (events, handle) =>
    watch.on(
      events.filter((_, { node }) => replicas.includes(node)),
      handle,
    )
  const quorumOf = observeQuorums(on, replicas.length, keep)
  const writes = keep<Placed[]>([])
  /** The request ids of the lost writes. */
  const lost = keep(new Set<string>())
  const primary = observePrimaries({ on, keep }, quorumOf, ({ epoch, elected: { node } }) => {
    lost.clear()
    for (const write of writes) if (write.epoch <= epoch && !logs.of(node).has(write)) lost.add(write.request)
    onPrimary(node, epoch)
  })
  watch.on(acknowledged, (write) => {
    writes.push(Object.freeze(write))
    const { epoch = 0, elected } = primary() ?? {}
    if (elected && write.epoch <= epoch && !logs.of(elected.node).has(write)) lost.add(write.request)
  })
  const { logs, broken } = observeDisks(watch, replicas)
  on(wipes, () => {
    const isGone = (write: Placed) => logs.holders(write).every((node) => broken.get(node) === "lost")
    for (const write of writes.filter(isGone)) lost.add(write.request)
  })
  /** The nodes that vote according to the log of the latest primary. */
  const voters = () => quorumOf(primary()?.elected.node ?? "").among(replicas)
  return { on, logs, broken, writes, lost, quorumOf, voters }
}

export type Losses = ReturnType<typeof observeLosses>
