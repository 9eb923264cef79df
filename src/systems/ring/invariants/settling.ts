/** What must have come true once faults have stopped. */
import { isBefore } from "#consistency"
import {
  type At,
  answers,
  calls,
  type Events,
  type Explanation,
  eventually,
  facts,
  merge,
  returns,
  sometimes,
  type Watch,
} from "#kit"
import { opening } from "../account.ts"
import { Holds, Published, Served } from "../facts.ts"
import { inboxName, keyName, postsName } from "../keys.ts"
import { type Layout, ownerIn, shardOf } from "../map.ts"
import { Store } from "../protocol.ts"
import { followersOf, isPushed } from "../timeline.ts"
import { holdings, newestIn } from "./holdings.ts"
import { acknowledged, format, learn, type Newest } from "./newest.ts"

const published = facts(Published)
/** The reconfigurations that the coordinators acknowledged, each with the epoch of its announcement. */
const accepted = answers(Store, "resize", "route", "migrate").map(({ call, answer }) => ({
  call,
  announced: answer ?? 0,
}))
type Accepted = typeof accepted extends Events<infer Each> ? Each : never
const accounts = facts(Holds).filter(({ content }) => content._tag === "account")
const posted = facts(Holds).filter(({ content }) => content._tag === "posts")

/** Transfers, and the accounts that each has changed. */
class Transfers {
  readonly #asked = new Map<string, At>()
  readonly #told = new Map<string, At>()
  readonly #changed = new Map<string, Map<string, At>>()

  constructor({ on }: Pick<Watch, "on">) {
    on(calls(Store, "transfer"), ({ id }, at) => void this.#asked.set(id, at))
    on(returns(Store, "transfer"), ({ id }, at) => void this.#told.set(id, at))
    on(accounts, ({ key }, at) => {
      const changed = this.#changed.get(at.operation) ?? new Map<string, At>()
      this.#changed.set(at.operation, changed.set(key, changed.get(key) ?? at))
    })
  }

  /** The first that has changed one account and not the other. */
  get half(): Explanation["steps"] & {} {
    for (const [id, asked] of this.#asked) {
      const [[key, at] = [], ...others] = this.#changed.get(id) ?? []
      if (key === undefined || others.length > 0) continue
      return [
        [asked, `${asked.node} transfers money between two accounts (${id})`],
        [at, `${key} has changed, and the other account never does`],
        [this.#told.get(id), `${asked.node} gets a response, and the transfer is never rolled back`],
      ]
    }
    return []
  }
}

export const settling = {
  "one-holder-afterwards": eventually(
    "After faults stop, only a key's owner stores the key, at its newest acknowledged version or a later one.",
    acknowledged,
    (watch) => {
      const newest = new Map<string, Newest>()
      const held = holdings(watch)
      /** The newest map that a coordinator has. */
      let latest: (typeof Published)["Type"] | undefined
      watch.on(acknowledged, ({ id, key, version }, at) => void learn(newest, key, { version, id, at }))
      watch.on(published, (news) => {
        if (news.map.epoch >= (latest?.map.epoch ?? 0)) latest = news
      })
      return () => {
        const all = newestIn(held)
        for (const [key, { version, id }] of newest) {
          const known = all.get(key)?.version
          if (known === undefined) return `no shard stores ${key}, although the write ${id} was acknowledged`
          if (isBefore(known, version)) {
            return `${key} is stored as ${format(known)}, but ${id} was acknowledged as ${format(version)}`
          }
        }
        if (latest === undefined) return "no coordinator has published a shard map"
        const { placement, map } = latest
        for (const [node, rows] of held) {
          const shard = shardOf(node)
          for (const key of rows.keys()) {
            const owner = ownerIn(placement, map.now, key)
            if (owner !== shard) return `${key} is stored on ${shard}, but ${owner} owns it`
          }
        }
        return undefined
      }
    },
  ),
  "transfers-keep-the-total": eventually(
    "After faults stop, every transfer is finished on both accounts, and the total of all accounts is unchanged.",
    accounts,
    (watch) => {
      const held = holdings(watch)
      const transfers = new Transfers(watch)
      return () => {
        let total = 0
        for (const [key, { content }] of newestIn(held)) {
          if (content._tag === "transfer" && content.stage !== "done") return `${key} is ${content.stage}`
          if (content._tag !== "account") continue
          total += content.balance - opening
          for (const transfer of Object.keys(content.pending)) return `${key} waits for ${transfer}`
        }
        const difference = `${Math.abs(total)} ${total < 0 ? "less" : "more"}`
        if (total === 0) return undefined
        return { because: `the accounts hold ${difference} than at first`, steps: transfers.half }
      }
    },
  ),
  "posts-reach-followers": eventually(
    "After faults stop, every follower's inbox has all posts of each author whose posts fan out on write.",
    posted,
    (watch) => {
      const { people = 0 } = watch.parameters
      const held = holdings(watch)
      const everyone = Array.from({ length: people }, (_, author) => author)
      const authors = everyone.filter((author) => isPushed(watch.design.fanout ?? "", author, people))
      return () => {
        const rows = newestIn(held)
        for (const author of authors) {
          const posts = rows.get(postsName(author, people))?.content
          const many = posts?._tag === "posts" ? posts.texts.length : 0
          for (const follower of followersOf(author, people)) {
            const inbox = rows.get(inboxName(follower, people))?.content
            const entries = inbox?._tag === "inbox" ? inbox.entries : []
            const has = entries.filter((each) => each.author === author).length
            if (has < many) return `user ${follower} has ${has} of ${many} posts of user ${author}`
          }
        }
        return undefined
      }
    },
  ),
  "resharding-settles": eventually(
    "After faults stop, every announced reshard or migration is finished as requested, and every call has returned.",
    merge(
      published.filter(({ step }) => step !== "settled"),
      accepted,
    ),
    ({ on, design, parameters: { keys = 1 } }) => {
      const open = new Set<string>()
      on(calls(Store), ({ id }) => void open.add(id))
      on(returns(Store), ({ id }) => void open.delete(id))
      let epoch = 0
      /** The layout in which each reshard ended, by its last epoch. */
      const settled = new Map<number, Layout>()
      const requested: (Accepted & { readonly client: string })[] = []
      on(accepted, (operation, { node }) => {
        // A router's own list of celebrities never reaches the coordinators.
        if (operation.call._tag !== "route" || design.route !== "router-list")
          requested.push({ ...operation, client: node })
      })
      /** The format that all rows have, and the one that they are to have. */
      let [format, wanted] = [1, 1]
      on(published, ({ map, step }) => {
        epoch = Math.max(epoch, map.epoch)
        if (step === "settled") settled.set(map.epoch, map.now)
        format = Math.max(format, map.format)
        if (step === "migrating") wanted = Math.max(wanted, map.format + 1)
      })
      return () => {
        for (const id of open) return `${id} has not returned`
        if (format < wanted) return `not every row is in format ${wanted}`
        if (epoch > 0 && !settled.has(epoch)) return `the reshard of epoch ${epoch} is not done`
        let migrations = 0
        for (const { client, call, announced } of requested) {
          // A reshard ends in the epoch after its announcement, or in the same epoch if the map flips first.
          const layouts = [announced, announced + 1].flatMap((each) => settled.get(each) ?? [])
          if (call._tag === "migrate") {
            if (++migrations >= format)
              return `${client} started migration ${migrations}, but rows are in format ${format}`
          } else if (call._tag === "resize") {
            if (!layouts.some(({ shards }) => shards === call.shards))
              return `${client} started a resize to ${call.shards} shards in epoch ${announced}, which has no such effect`
          } else if (!layouts.some(({ routes }) => keyName(call.key, keys) in routes === call.apart))
            return `${client} started to move ${keyName(call.key, keys)} in epoch ${announced}, but the key does not move`
        }
        return undefined
      }
    },
  ),
  // A reshard that nobody used the store during proves little.
  "resharded-under-load": sometimes("A write is acknowledged during resharding.", ({ on, check }) => {
    let isMoving = false
    let epoch = 0
    on(merge(published, facts(Served)), (fact) => {
      if (fact._tag === "Served") check(fact.wrote && isMoving)
      // A coordinator that starts publishes what it reads in its log, from the first map on.
      else if (fact.map.epoch >= epoch) {
        epoch = fact.map.epoch
        isMoving = fact.step !== "settled"
      }
    })
  }),
}
