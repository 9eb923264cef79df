/** The board shows cities, regions and tiers, and names a node only if it is selected or in trouble. */
import { Ring } from "#systems/ring"
import {
  brokers,
  cities,
  cityNameAt,
  gateways,
  nameServers,
  parameters,
  regionOf,
  shardGroups,
  views,
} from "../algorithm/config.ts"

const tiers = {
  "name server": nameServers,
  gateway: gateways,
  coordinator: Ring.coordinators,
  broker: brokers,
  view: views,
}
const replicas = shardGroups({ shards: parameters.shards.max, spare: parameters.spare.max }).flat()

/** What a reader of the board calls each city and node, such as "s1 in eu-west" for `s1c`. */
export const namesOnBoard: ReadonlyMap<string, string> = new Map([
  ...cities.map((city, nth) => [city, cityNameAt(nth)] as const),
  ...Array.from(
    { length: parameters.clients.max },
    (_, nth) => [`c${nth + 1}`, `a customer in ${cityNameAt(nth)}`] as const,
  ),
  ...replicas.map((id) => [id, `${Ring.shardOf(id)} in ${regionOf(id)}`] as const),
  ...Object.entries(tiers).flatMap(([tier, ids]) => ids.map((id) => [id, `the ${tier} in ${regionOf(id)}`] as const)),
])
