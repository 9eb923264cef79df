/** Invariants on the values that clients receive. Apart from the count of likes, they read only calls and responses. */
import { illegal, type Model, type Outcome, type RegisterInput, register, type Value } from "#consistency"
import { type At, always, answers, calls, facts, linearizable, type Modelled, undisturbed } from "#kit"
import { opening } from "../account.ts"
import { Holds } from "../facts.ts"
import { keyName } from "../keys.ts"
import { Store, usersPerLike } from "../protocol.ts"
import { followersOf, isPushed } from "../timeline.ts"
import { acknowledged, format, seen } from "./newest.ts"
import { recovery } from "./reading.ts"

const registers: Model<Value, RegisterInput> = {
  ...register(),
  format: (input, outcome) =>
    input._tag === "write"
      ? `put ${input.key} = ${input.value}`
      : `get ${input.key} → ${outcome._tag === "ok" ? (outcome.value ?? "nothing") : "no response"}`,
}

type BankInput =
  | { readonly _tag: "audit" }
  | { readonly _tag: "transfer"; readonly from: number; readonly to: number; readonly amount: number }

/** The balances of the accounts that a transfer has changed. */
type Balances = Readonly<Record<number, number>>

const transferred = (balances: Balances, input: BankInput): Balances => {
  if (input._tag === "audit" || input.from === input.to) return balances
  const { from, to, amount } = input
  return { ...balances, [from]: (balances[from] ?? opening) - amount, [to]: (balances[to] ?? opening) + amount }
}

/** A committed transfer moves its amount, an aborted one does nothing, and an audit returns all balances. */
const bank: Model<Balances, BankInput, string | readonly number[]> = {
  name: "bank",
  initial: {},
  step: (balances, input, output) => {
    if (typeof output === "string") return output === "committed" ? transferred(balances, input) : balances
    return output.every((balance, account) => balance === (balances[account] ?? opening)) ? balances : illegal
  },
  stepUnknown: transferred,
  observes: ({ _tag }) => _tag === "audit",
  format: (input, outcome) => {
    const call = input._tag === "audit" ? "audit" : `transfer ${input.amount} from account ${input.from} to ${input.to}`
    return `${call} → ${outcome._tag === "ok" ? [outcome.value].flat().join(", ") : outcome._tag}`
  },
}

export const values = {
  "keys-are-linearizable": {
    ...linearizable(
      registers,
      Store,
      ({ id, call, outcome }, { keys = 1 }): Modelled<RegisterInput, unknown> | undefined => {
        if (call._tag === "put") return { input: { _tag: "write", key: keyName(call.key, keys), value: id }, outcome }
        if (call._tag !== "get") return undefined
        const input = { _tag: "read", key: keyName(call.key, keys) } as const
        if (outcome._tag !== "ok") return { input, outcome }
        return { input, outcome: { _tag: "ok", value: (outcome.value as { readonly text: string | null }).text } }
      },
    ),
    description: "Each key is linearizable: a get returns the value of the latest put, even while the key moves.",
  },
  "reads-return-written-values": always(
    "Every get, scan, page and crowd returns only values that were put under that key, with the version of that put.",
    ({ on, check, parameters: { keys = 1 } }) => {
      /** By value. The version is the first that a response reported for the value. */
      const puts = new Map<string, { readonly key: string; readonly at: At; version?: string }>()
      /** The first value that a response reported for each version of each key. */
      const texts = new Map<string, string>()
      const reported = (key: string, text: string | null, version: string, at: At): void => {
        const got = () => `${at.node} receives ${key} = ${text ?? "nothing"} with ${version}`
        const put = text === null ? undefined : puts.get(text)
        if (text === null) check(version === "nothing", () => `${at.node} receives no value for ${version} of ${key}`)
        else if (put?.key !== key) check(false, () => `${got()}, but no client put ${text} under ${key}`)
        else {
          put.version ??= version
          const explain = () => ({ because: `${got()}, but that value has ${put.version}`, reason: "wrong version" })
          check(put.version === version && version !== "nothing", explain, put.at)
          const first = texts.get(`${key} ${version}`) ?? text
          texts.set(`${key} ${version}`, first)
          if (first !== text) check(false, () => `${got()}, but that version has the value ${first}`, put.at)
        }
      }
      on(calls(Store, "put"), ({ id, call }, at) => void puts.set(id, { key: keyName(call.key, keys), at }))
      on(acknowledged, ({ id, key, version }, at) => reported(key, id, format(version), at))
      on(seen, ({ key, text, version }, at) => reported(key, text, format(version), at))
      on(answers(Store, "get"), ({ call, answer: { key } }, { node }) => {
        if (key !== keyName(call.key, keys))
          check(false, () => `${node} requests ${keyName(call.key, keys)}, and receives ${key}`)
      })
      on(answers(Store, "crowd"), ({ call: { people }, answer: { served, reads } }, { node }) => {
        if (served !== people || (people > 1 && reads.length === 0))
          check(false, () => `${node} has ${people} users, of which ${served} are served with ${reads.length} values`)
      })
    },
  ),
  "accounts-are-linearizable": {
    ...linearizable(bank, Store, ({ call, outcome }, { people = 1 }) => {
      if (call._tag !== "audit" && call._tag !== "transfer") return undefined
      const input = call._tag === "audit" ? call : { ...call, from: call.from % people, to: call.to % people }
      return { input, outcome: outcome as Outcome<string | readonly number[]> }
    }),
    description: "Accounts are linearizable: an audit returns the balances that result from the committed transfers.",
  },
  "feeds-show-what-was-posted": always(
    "A feed has only real posts of followed authors, and loses none. Without faults, a post appears within 1 s, or at once if pulled.",
    (watch) => {
      const { on, check, design, parameters } = watch
      const { people = 1 } = parameters
      const calm = undisturbed(watch)
      /** By text. The number is the first that a response reported for the post. */
      const posts = new Map<string, { readonly author: number; nth?: number; acknowledged?: At }>()
      /** The posts that each reader has been shown, and where. */
      const shown = new Map<number, Map<string, At>>()
      /** The posts that each feed in progress must have, and why. */
      const required = new Map<string, ReadonlyMap<string, At>>()
      const reported = (text: string, author: number, nth: number, { node }: At): void => {
        const post = posts.get(text)
        if (post !== undefined) post.nth ??= nth
        check(post?.author === author && post.nth === nth && nth > 0, () => {
          const truth = post === undefined ? "no client posted it" : `it is post ${post.nth} of user ${post.author}`
          return `${node} receives ${text} as post ${nth} of user ${author}, but ${truth}`
        })
      }
      on(calls(Store, "post"), ({ id, call }) => void posts.set(id, { author: call.author % people }))
      on(answers(Store, "post"), ({ id, answer: { author, nth } }, at) => {
        reported(id, author, nth, at)
        const post = posts.get(id)
        if (post !== undefined) post.acknowledged = at
      })
      on(calls(Store, "feed"), ({ id, call }, { time }) => {
        const reader = call.reader % people
        const due = new Map(shown.get(reader))
        for (const [text, { author, acknowledged }] of posts) {
          if (acknowledged === undefined || !followersOf(author, people).includes(reader)) continue
          const isDelivered = Math.min(calm(), time - acknowledged.time) >= recovery
          if (isDelivered || !isPushed(design.fanout ?? "", author, people)) due.set(text, acknowledged)
        }
        required.set(id, due)
      })
      on(answers(Store, "feed"), ({ id, call, answer: feed }, at) => {
        const reader = call.reader % people
        const own = shown.get(reader) ?? new Map<string, At>()
        shown.set(reader, own)
        for (const { author, nth, text } of feed) {
          reported(text, author, nth, at)
          if (!followersOf(author, people).includes(reader))
            check(false, () => `${at.node} is shown a post of user ${author}, whom user ${reader} does not follow`)
          if (!own.has(text)) own.set(text, at)
        }
        const texts = new Set(feed.map(({ text }) => text))
        for (const [text, since] of required.get(id) ?? []) {
          const { author, nth } = posts.get(text) ?? {}
          check(
            texts.has(text),
            () => `${at.node} reads the feed of user ${reader}, which lacks post ${nth} of user ${author}`,
            since,
          )
        }
      })
    },
  ),
  // No call returns the likes, so this invariant reads the counters that the shards store.
  "likes-are-counted": always(
    "The stored counters include every acknowledged like, and no like twice.",
    ({ on, check }) => {
      const counters = new Map<string, number>()
      let [sent, confirmed] = [0, 0]
      on(facts(Holds), ({ key, content }) => {
        if (content._tag === "count") counters.set(key, Math.max(content.count, counters.get(key) ?? 0))
      })
      on(calls(Store, "crowd"), ({ call: { people } }) => {
        sent += Math.ceil(people / usersPerLike)
      })
      on(answers(Store, "crowd"), ({ call: { people } }, { node }) => {
        confirmed += Math.ceil(people / usersPerLike)
        const counted = [...counters.values()].reduce((sum, each) => sum + each, 0)
        check(
          confirmed <= counted && counted <= sent,
          () =>
            `after the crowd of ${node}, ${confirmed} of ${sent} likes are acknowledged, but the shards count ${counted}`,
        )
      })
    },
  ),
}
