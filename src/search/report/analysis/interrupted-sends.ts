/** The words for a crash between two sends. A diagram draws a message where it arrives, so it cannot show which ones left before the crash. */

import { dropReasons, type Entry, Kind } from "#simulator/kernel"
import { entryFormatter, type RunResult } from "#simulator/run"
import { listed } from "#simulator/text"
import type { Fault } from "#simulator/world"
import { FaultAttribution } from "./fault-attribution.ts"
import { nodeIdOf } from "./nodes.ts"

/** Whether an entry drops a message that a crash has kept from being sent. */
export const isUnsent = ({ kind, detail }: Entry): boolean => kind === Kind.drop && dropReasons[detail] === "unsent"

/** Names the receivers of one message: `“commit 7” to n1 and n2`. */
const toReceivers = (result: RunResult, text: string, sends: readonly Entry[]): string =>
  `“${text}” to ${listed([...new Set(sends.map(({ peer }) => nodeIdOf(result, peer)))])}`

/**
 * Says where a crash has interrupted its node: `after it has sent “commit 7” to n1, and before it sends “commit 7” to n2`.
 * It is undefined if the crash has kept no message from being sent.
 */
export const describeInterruption = (result: RunResult, fault: Fault): string | undefined => {
  if (fault.mode !== "unsent") return undefined
  const { trace } = result
  const attribution = new FaultAttribution(result)
  const unsent = trace
    .filter(isUnsent)
    .filter((drop) => attribution.behind(drop).some(({ id }) => id === fault.id))
    .map(({ cause }) => trace.entry(cause))
  const [first] = unsent
  if (first === undefined) return undefined

  const format = entryFormatter(result)
  const like = (model: Entry, sends: readonly Entry[]) =>
    toReceivers(
      result,
      format(model),
      sends.filter((send) => format(send) === format(model)),
    )
  const before = `before it sends ${like(first, unsent)}`
  const sent = trace.filter(
    ({ kind, node, at, index }) => kind === Kind.send && node === first.node && at === first.at && index < first.index,
  )
  const last = sent.at(-1)
  return last === undefined ? `just ${before}` : `after it has sent ${like(last, sent)}, and ${before}`
}
