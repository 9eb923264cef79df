/** A client of the store: a router of its own, and how each call is made of reads and updates of single keys. */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { type ClientHandlers, monotonicClock, Refused, Unknown } from "#kit"
import type { Network } from "#world"
import { type Account, opening, settledBalance } from "./account.ts"
import { type Place, timing } from "./design.ts"
import { accountName, inboxName, keyName, likesName, partName, postsName, transferName } from "./keys.ts"
import { mostShards, shardNames } from "./map.ts"
import { type Found, type Pages, type Read, type Store, usersPerLike } from "./protocol.ts"
import { Router } from "./router.ts"
import { type Change, unwritten } from "./row.ts"
import { entriesOf, followedBy, isPushed } from "./timeline.ts"

/** Which key a person of a crowd wants: the hot one with so many percent, else any; or, without a hot one, by Zipf's law. */
const wanted = (die: number, keys: number, hot: number): number => {
  if (hot > 0) return die * 100 < hot ? 0 : Math.floor(((die * 100 - hot) / (100 - hot)) * keys)
  let harmonic = 0
  for (let rank = 1; rank <= keys; rank++) harmonic += 1 / rank
  let left = die * harmonic
  for (let rank = 1; rank < keys; rank++) {
    left -= 1 / rank
    if (left < 0) return rank - 1
  }
  return keys - 1
}

export const store = (place: Place): ClientHandlers<RpcGroup.Rpcs<typeof Store>> => {
  const { id: client, design } = place
  const { keys, people } = place.parameters
  const router = new Router(place)

  /** Numbers its updates, each once: an update that comes again is known by it. */
  let updates = 0
  const update = (key: string, change: Change) => router.update(key, client, ++updates, change)

  /** The first key is the one that everybody wants, where the design takes note of that. */
  const isHot = (ordinal: number) => ordinal % keys === 0
  const isCopied = (ordinal: number) => design.hot === "replicate" && isHot(ordinal)

  /** Brings the copies of a key up to what its owner has. */
  const copyAll = Effect.fnUntraced(function* (key: string) {
    const { version, content } = yield* router.read(key)
    if (content?._tag !== "text") return
    const copies = Array.from({ length: timing.parts - 1 }, (_, nth) => partName(key, nth + 1))
    const change: Change = { _tag: "copy", text: content.text, of: version }
    yield* Effect.forEach(copies, (copy) => update(copy, change), { concurrency: "unbounded" })
  })

  /** Reads a key, or one of its copies. A write is acknowledged once all copies are there: where there is none, none was. */
  const look = Effect.fnUntraced(function* (ordinal: number) {
    const key = keyName(ordinal, keys)
    const nth = isCopied(ordinal) ? yield* Random.nextIntBetween(0, timing.parts, { halfOpen: true }) : 0
    const { version, content } = yield* router.get(nth === 0 ? key : partName(key, nth))
    if (nth === 0) return { key, saw: version, text: content?._tag === "text" ? content.text : null }
    return content?._tag === "copy" ? { key, saw: content.of, text: content.text } : { key, saw: unwritten, text: null }
  })

  const accounts = Array.from({ length: people }, (_, nth) => accountName(nth, people))
  const accountOf = ({ content }: Found): Account | undefined => (content?._tag === "account" ? content : undefined)

  /** The balances once every committed transfer is applied, and the versions of the rows that were read for them. */
  const addUp = Effect.gen(function* () {
    const found = yield* Effect.forEach(accounts, (name) => router.read(name), { concurrency: "unbounded" })
    const pending = new Set(found.flatMap((each) => Object.keys(accountOf(each)?.pending ?? {})))
    const transfers = new Map(
      yield* Effect.forEach(pending, (name) => Effect.map(router.read(name), (row) => [name, row] as const)),
    )
    const isCommitted = (name: string) => {
      const content = transfers.get(name)?.content
      return content?._tag === "transfer" && content.decision === "committed"
    }
    const balances = found.map((each) => settledBalance(accountOf(each), isCommitted))
    const versions = [...found, ...transfers.values()].map(({ version: { epoch, lsn } }) => `${epoch}.${lsn}`)
    return { balances, versions: versions.join() }
  })

  /** Goes over all shards, one after the other. Whoever does not answer is passed over: the script has the next one to do. */
  const script = Effect.suspend(() => {
    const format = router.map.format + 1
    const convert = (name: string) =>
      Effect.retry(router.shard(name).convert({ format }), { while: ({ _tag }) => _tag === "RetryLater" })
    return Effect.forEach(shardNames(mostShards(place.parameters)), (name) => Effect.ignore(convert(name)))
  })

  return {
    put: Effect.fnUntraced(function* ({ key: ordinal }, text) {
      const key = keyName(ordinal, keys)
      const wrote = yield* update(key, { _tag: "put", text })
      if (isCopied(ordinal)) yield* copyAll(key)
      return { key, wrote }
    }),
    get: ({ key }) => look(key),

    scan: Effect.fnUntraced(function* () {
      const isPatient = design.gather === "wait"
      const all = { after: "", skip: 0, limit: 0 }
      const { rows, missing } = yield* router.gather(all, isPatient ? timing.readDeadline : timing.gather)
      if (isPatient && missing.length > 0) return yield* new Unknown({ reason: `no answer from ${missing.join(", ")}` })
      return { pages: [rows], missing: design.gather === "silent" ? [] : missing }
    }),
    // Page by page, with somebody reading in between.
    list: Effect.fnUntraced(function* ({ size }) {
      const pages: Pages["pages"][number][] = []
      const byOffset = design.page === "offset"
      let after = ""
      for (;;) {
        const passed = pages.length * size
        const question = byOffset ? { after: "", skip: 0, limit: passed + size } : { after, skip: 0, limit: size }
        const { rows, missing } = yield* router.gather(question, timing.readDeadline)
        if (missing.length > 0) return yield* new Unknown({ reason: `no answer from ${missing.join(", ")}` })
        const page = byOffset ? rows.slice(passed, passed + size) : rows.slice(0, size)
        if (page.length > 0) pages.push(page)
        if (page.length < size) return { pages, missing }
        after = page.at(-1)?.key ?? after
        yield* Effect.sleep(timing.reading)
      }
    }),

    // Answered once it is decided.
    transfer: Effect.fnUntraced(function* ({ from, to, amount }, id) {
      const [giver, taker] = [accountName(from, people), accountName(to, people)]
      if (giver === taker) return yield* new Refused({ reason: "one account" })
      if (design.transfer === "naive") {
        yield* update(giver, { _tag: "add", amount: -amount })
        yield* update(taker, { _tag: "add", amount })
        return "committed"
      }
      const key = transferName(id, giver)
      yield* update(key, { _tag: "begin", from: giver, to: taker, amount })
      for (let look = 0; look * timing.job < timing.writeDeadline; look++) {
        yield* Effect.sleep(timing.job)
        const content = yield* Effect.orElseSucceed(
          Effect.map(router.read(key), (found) => found.content),
          () => null,
        )
        if (content?._tag === "transfer" && content.stage !== "begun") return content.decision
      }
      return yield* new Unknown({ reason: "no decision in time" })
    }),

    // What two looks in a row have found was all so at one instant between them.
    audit: Effect.fnUntraced(function* () {
      if (design.audit === "balances") {
        const found = yield* Effect.forEach(accounts, (name) => router.read(name))
        return found.map((each) => accountOf(each)?.balance ?? opening)
      }
      const now = yield* monotonicClock
      const deadline = now() + timing.readDeadline
      let last = yield* addUp
      while (now() < deadline) {
        const next = yield* addUp
        if (next.versions === last.versions) return next.balances
        last = next
      }
      return yield* new Unknown({ reason: "the accounts changed all the time" })
    }),

    post: Effect.fnUntraced(function* ({ author: ordinal }, text) {
      const author = ordinal % people
      const { lsn } = yield* update(postsName(author, people), { _tag: "post", text })
      return { author, nth: lsn }
    }),
    // The inbox, and what is to be fetched from authors who do not push.
    feed: Effect.fnUntraced(function* ({ reader: ordinal }) {
      const reader = ordinal % people
      const pulled = followedBy(reader, people).filter((author) => !isPushed(design.fanout, author, people))
      const names = [inboxName(reader, people), ...pulled.map((author) => postsName(author, people))]
      const found = yield* Effect.forEach(names, (name) => router.read(name), { concurrency: "unbounded" })
      return found.flatMap(({ content }, nth) => {
        if (content?._tag === "inbox") return content.entries
        return content?._tag === "posts" ? entriesOf(pulled[nth - 1] as number, content) : []
      })
    }),

    // Many people behind one router, evenly spread over some time, each of whom reads a key; some like it.
    crowd: Effect.fnUntraced(function* ({ people, hot, millis }) {
      const dice = yield* Effect.forEach(Array.from({ length: people }), () => Random.next)
      const reads = new Map<string, Read>()
      const note = ({ key, saw: version, text }: Effect.Success<ReturnType<typeof look>>) =>
        reads.set(`${key} ${version.epoch}.${version.lsn} ${text}`, { key, version, text })
      const visit = (die: number, nth: number): Effect.Effect<boolean, never, Network> => {
        const ordinal = wanted(die, keys, hot)
        if (nth % usersPerLike > 0) return Effect.isSuccess(Effect.map(look(ordinal), note))
        const likes = likesName(keyName(ordinal, keys))
        const name = design.hot === "split" && isHot(ordinal) ? partName(likes, nth % timing.parts) : likes
        // A shard drops an update that arrives after a later one from its source, so concurrent users are separate sources.
        return Effect.isSuccess(router.update(name, `${client} user ${nth}`, ++updates, { _tag: "count" }))
      }
      const served = yield* Effect.filter(
        dice.entries(),
        ([nth, die]) => (millis === 0 ? visit(die, nth) : Effect.delay(visit(die, nth), (nth * millis) / people)),
        { concurrency: "unbounded" },
      )
      if (served.length < people) return yield* new Unknown({ reason: `${served.length} of ${people} were served` })
      return { served: people, reads: [...reads.values()] }
    }),

    resize: ({ shards }, id) => router.reconfigure(id, { _tag: "resize", shards }),
    route: ({ key: ordinal, apart }, id) => {
      const key = keyName(ordinal, keys)
      if (design.route === "move-first") return router.reconfigure(id, { _tag: "route", key, apart })
      router.list(key, apart)
      return Effect.succeed(null)
    },
    migrate: (_, id) =>
      Effect.andThen(
        design.migrate === "one-script" ? script : Effect.void,
        router.reconfigure(id, { _tag: "migrate" }),
      ),
  }
}
