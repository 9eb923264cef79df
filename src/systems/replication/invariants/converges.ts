/** In the end every healthy node has and applies the same log, and nobody who asked still waits. */
import { type At, eventually, everything, facts, starts } from "#kit"
import { Kind } from "#world"
import { Appended, Applied, Recovered, Reset, Truncated } from "../facts.ts"
import { and, Logs, same } from "../logs.ts"

export const converges = eventually(
  "After faults stop, every healthy node stores and applies the same log, and every call returns.",
  facts(Appended),
  ({ on, core }) => {
    const logs = new Logs<string>()
    const asked = new Set<string>()
    const grew = new Map<string, At>()
    /** Up to where each node shows its log, and since when. */
    const shown = new Map<string, { readonly lsn: number; readonly at: At }>()
    const shownBy = (node: string) => shown.get(node)?.lsn ?? 0

    on(everything(Kind.call), (_, { operation }) => void asked.add(operation))
    on(everything(Kind.return), (_, { operation }) => void asked.delete(operation))
    on(starts, (_, at) => void shown.set(at.node, { lsn: 0, at }))
    on(facts(Appended, Truncated, Recovered), (fact, at) => {
      logs.follow(at.node, fact)
      grew.set(at.node, at)
    })
    on(facts(Applied), ({ lsn }, at) => void shown.set(at.node, { lsn: Math.max(lsn, shownBy(at.node)), at }))
    on(facts(Reset), ({ lsn }, at) => void shown.set(at.node, { lsn, at }))

    return () => {
      const longest = core.reduce(
        (best, node) => (logs.of(node).length > logs.of(best).length ? node : best),
        core[0] ?? "",
      )
      const whole = logs.of(longest)
      const missing = (): string | undefined => {
        for (const id of asked) return `${id} has no response`
        for (const node of core) {
          const log = logs.of(node)
          const at = log.findIndex((entry, nth) => !same(entry, whole[nth]))
          if (at >= 0) return `${node} and ${longest} differ at entry ${at + 1}`
          if (log.length < whole.length) return `${node} has ${log.length} of ${whole.length} entries`
          if (shownBy(node) < whole.length) return `${node} has applied ${shownBy(node)} of ${whole.length} entries`
        }
        return undefined
      }
      const because = missing()
      return (
        because && {
          because,
          required: `${and(core)} have applied the same ${whole.length} entries`,
          seen: and(core.map((node) => `${node} has applied ${shownBy(node)}`)),
          steps: [
            [grew.get(longest), `${longest} has all ${whole.length} entries`],
            ...core.map(
              (node) =>
                [shown.get(node)?.at, `${node} has applied ${shownBy(node)} of ${whole.length} entries`] as const,
            ),
          ],
        }
      )
    }
  },
)
