/** Who has a key: one shard in an epoch, and nobody gets what need not move or more than others. */
import { type At, always, facts } from "#kit"
import type { RingDesign } from "../design.ts"
import { Adopted, Moved, Published, Served } from "../facts.ts"
import { everyKey } from "../keys.ts"
import { placementOf, type ShardMap, shardNames, shardOf } from "../map.ts"
import { skew } from "../placement/index.ts"

/** How many times the mean a shard may own. */
const mostOfMean = 1.5

/** What the shards with the most and the fewest keys own, in percent, and how many times the mean the most is. */
interface Shares {
  readonly ratio: number
  readonly most: string
  readonly fewest: string
}

const known = new Map<string, Shares>()

const sharesOf = (way: RingDesign["placement"], shards: number): Shares => {
  const name = `${way} ${shards}`
  let shares = known.get(name)
  if (shares === undefined) {
    const { ratio, loads } = skew(placementOf(way, shards), everyKey)
    const sorted = [...loads].sort(([, a], [, b]) => b - a)
    const owns = (place: number): string => {
      const [shard, keys = 0] = sorted.at(place) ?? []
      return `${shard} owns ${((keys * 100) / everyKey.length).toFixed(1)} % of all keys`
    }
    shares = { ratio, most: owns(0), fewest: owns(-1) }
    known.set(name, shares)
  }
  return shares
}

export const ownership = {
  "one-owner-per-epoch": always(
    "In each epoch of the shard map, only one shard serves a given key.",
    ({ on, check }) => {
      const owners = new Map<string, { readonly shard: string; readonly at: At }>()
      /** When each epoch began. */
      const since = new Map<number, At>()
      on(facts(Published), ({ map: { epoch } }, at) => void (since.has(epoch) || since.set(epoch, at)))
      on(facts(Served), ({ epoch, key }, at) => {
        const place = `${epoch} ${key}`
        const shard = shardOf(at.node)
        const owner = owners.get(place)
        if (owner === undefined) {
          owners.set(place, { shard, at })
          return
        }
        check(owner.shard === shard, () => ({
          because: `in epoch ${epoch} both ${owner.shard} and ${shard} served ${key}`,
          steps: [
            [since.get(epoch), `the map of epoch ${epoch} is published`],
            [owner.at, `${owner.shard} serves ${key} in epoch ${epoch}`],
            [at, `${shard} also serves ${key} in epoch ${epoch}`],
          ],
        }))
      })
    },
  ),
  "moves-only-what-must": always(
    "Keys move only to shards that join or from shards that leave. Moving a celebrity key moves no other key.",
    ({ on, check }) => {
      /** The map of each shard in each epoch, and when the shard adopted it. */
      const maps = new Map<string, { readonly map: ShardMap; readonly at: At }>()
      on(facts(Adopted), ({ map }, at) => void maps.set(`${at.node} ${map.epoch}`, { map, at }))
      on(facts(Moved), ({ epoch, keys, to }, at) => {
        const adopted = maps.get(`${at.node} ${epoch}`)
        if (adopted === undefined) return
        const { phase, now, other } = adopted.map
        const [before, after] = phase === "announced" ? [now, other] : [other, now]
        const from = shardOf(at.node)
        const guests = shardNames(Math.max(before.shards, after.shards)).slice(Math.min(before.shards, after.shards))
        const needless = keys.find((key) => before.routes[key] === after.routes[key])
        check(needless === undefined || guests.includes(after.shards > before.shards ? to : from), () => {
          if (guests.length === 0) return `moving a celebrity key also moved ${needless} from ${from} to ${to}`
          return {
            because: `resizing from ${before.shards} to ${after.shards} shards moved ${needless} from ${from} to ${to}, although ${to} did not join and ${from} did not leave`,
            required: `keys move only ${after.shards > before.shards ? "to" : "from"} ${guests.join(", ")}`,
            seen: `${needless} moves from ${from} to ${to}`,
            steps: [
              [adopted.at, `${from} learns that there will be ${after.shards} shards instead of ${before.shards}`],
              [at, `${from} has copied ${needless} to ${to}, which is not a new shard`],
            ],
          }
        })
      })
    },
  ),
  "load-is-balanced": always(
    "No shard owns more than 1.5× the mean number of keys.",
    ({ on, check }) =>
      on(facts(Published), ({ map, placement }, at) => {
        const all = [map.now, map.other].map(({ shards }) => ({ shards, ...sharesOf(placement, shards) }))
        const worst = all.find(({ ratio }) => ratio > mostOfMean)
        check(worst === undefined, () => {
          const { shards, ratio, most, fewest } = worst as (typeof all)[number]
          return {
            because: `of ${shards} shards, placed by ${placement}, one owns ${ratio.toFixed(2)} times the mean`,
            required: `none of ${shards} shards owns more than ${((mostOfMean * 100) / shards).toFixed(1)} % of all keys`,
            seen: most,
            steps: [
              [at, most],
              [at, fewest],
            ],
          }
        })
      }),
    { assumes: [] },
  ),
}
