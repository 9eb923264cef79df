/** In the end all regions that are left are alike: the same orders in the same order, and the same documents. */
import { eventually, facts, merge, starts } from "#kit"
import { Applied, Reset } from "#systems/replication"
import { shownBy } from "./documents/shown.ts"
import { regionsAmong } from "./places.ts"
import { Shows } from "./protocol.ts"

export const convergence = {
  "regions-converge": eventually(
    "After faults stop, the remaining regions have the same orders and the same documents.",
    facts(Shows, Applied),
    ({ on, core }) => {
      const shown = shownBy(on)
      const orders = new Map<string, string[]>()
      on(merge(starts, facts(Reset)), (_, { node }) => void orders.set(node, []))
      on(facts(Applied), ({ request }, { node }) => void orders.get(node)?.push(request))
      return () => {
        const [first = "", ...others] = regionsAmong(core)
        const keys = new Set([...shown.values()].flatMap((documents) => [...documents.keys()]))
        for (const other of others) {
          if (orders.get(first)?.join() !== orders.get(other)?.join())
            return `${first} and ${other} have different orders`
          for (const key of keys) {
            const [one, two] = [first, other].map((region) => JSON.stringify(shown.get(region)?.get(key)))
            if (one !== two) return `${first} and ${other} have different values of ${key}`
          }
        }
        return undefined
      }
    },
  ),
}
