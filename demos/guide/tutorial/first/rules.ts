import { always, Events, withInvariants } from "snowglobe"
import { ClusterCalls, cluster } from "snowglobe/systems/cluster"

export const shop = withInvariants(cluster, {
  "stays-in-region": always("One region serves all calls of a customer.", ({ on, check }) => {
    const regions = new Map<string, string>()
    on(Events.successes(ClusterCalls, "order", "look"), ({ response: { region } }, { node: customer }) => {
      const before = regions.get(customer)
      if (before !== undefined) check(region === before, `${customer} moves from ${before} to ${region}`)
      regions.set(customer, region)
    })
  }),
})
