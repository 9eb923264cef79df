/**
 * Caches under load: a thousand requests a second, of which caches answer most, before a database that can answer three hundred.
 *
 * Guarantees: whatever happens to a cache, requests are answered in time again. Whoever asks the database waits no longer than a client
 * does, and a key moves only where it must.
 * Does not guarantee: that everybody is answered while a cache is empty.
 * Breaks when: the database works for clients that have left, and what it finds for them is thrown away: then the caches stay empty
 * (`overload=queue` with `late=discard`).
 */
import {
  type At,
  always,
  bounded,
  client,
  defineSystem,
  ends,
  facts,
  latest,
  loadFigures,
  recoversUnderLoad,
  share,
} from "#kit"
import { cache, database, Looked, Placed, patience, Site, Waited, web } from "./nodes.ts"

/** How many per cent of the requests of some seconds caches have answered. */
const hits = (from: number, until = Number.POSITIVE_INFINITY) =>
  share(
    facts(Looked)
      .filter((_, { time }) => from <= time && time < until)
      .map(({ asked, hits }) => [hits, asked]),
  )

export const cacheLoad = defineSystem({
  name: "cache-load",
  description: "A thousand requests a second, of which caches answer most, and a database that can answer 300.",
  parameters: { caches: { min: 1, max: 10 }, requests: { min: 700, max: 1000, default: 1000 } },
  designs: {
    overload: {
      description: "Who may wait for the database?",
      values: {
        shed: "requests whose clients will still be waiting",
        queue: { description: "all", breaks: ["database-queue-stays-short"] },
      },
    },
    late: {
      description: "What happens to a result that no client waits for any more?",
      values: { store: "it is cached", discard: "it is discarded" },
    },
    miss: {
      description: "Who asks the database?",
      values: { "single-flight": "one request for all that wait", each: "every request" },
    },
    restart: {
      description: "What does a cache begin with after a restart?",
      values: { empty: "nxdomain", warm: "what it had a few seconds before: it saves that on its disk" },
    },
    placement: {
      description: "Which cache has a key?",
      values: {
        rendezvous: "the one with the highest hash of key and cache",
        modulo: {
          description: "by the key's hash modulo the number of caches",
          breaks: ["other-caches-keep-their-keys"],
        },
      },
    },
  },
  pairs: [{ values: { overload: "queue", late: "discard" }, breaks: ["recovers-after-faults"] }],
  nodes: {
    db: (self) => database(self),
    cache: { count: "caches", program: (self) => cache(self) },
    web: (self) => web(self),
  },
  clients: 1,
  calls: Site,
  client: client(Site, "web"),
  invariants: {
    "database-queue-stays-short": bounded(
      "No request waits for the database longer than its client does.",
      facts(Waited).map(({ millis }) => millis),
      () => patience,
    ),
    "other-caches-keep-their-keys": always(
      "A key moves only if its cache is lost, or to one that is back.",
      ({ on, check }) => {
        const all: { readonly placed: typeof Placed.Type; readonly at: At }[] = []
        let lost: At | undefined
        on(ends, (_, at) => {
          lost = at
        })
        on(facts(Placed), (now, at) => {
          for (const { placed: one, at: before } of all) {
            const key = one.owners.findIndex((owner, nth) => {
              const other = now.owners[nth] ?? ""
              return owner !== other && now.alive.includes(owner) && one.alive.includes(other)
            })
            check(key < 0, () => ({
              because: `${key} moves from ${one.owners[key]} to ${now.owners[key]}, and both are there`,
              steps: [
                [before, `key ${key} is on ${one.owners[key]}`],
                [lost, `${lost?.node} is lost`],
                [at, `key ${key} is looked for on ${now.owners[key]}`],
              ],
            }))
          }
          all.push({ placed: now, at })
        })
      },
    ),
    "recovers-after-faults": recoversUnderLoad,
  },
  figures: {
    ...loadFigures,
    "hits before 10 s": hits(0, 10_000),
    "hits until 12 s": hits(10_000, 12_000),
    "hits from 75 s on": hits(75_000),
    "most queries at once": latest(
      facts(Looked).mapAccum(
        () => 0,
        (most, { queries }) => [Math.max(most, queries), [Math.max(most, queries)]],
      ),
      (most) => most,
      "",
    ),
  },
  hasWork: true,
  tolerates: { drift: 100_000, jump: 10_000_000 },
})
