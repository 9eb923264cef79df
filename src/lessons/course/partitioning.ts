/** The lessons of the chapter "Partitioning". */
import { formatDuration } from "#run"
import { type Chapter, type Lesson, outcome, readMetric, recorded } from "../lesson.ts"

const keysMoved = readMetric("keys moved", (percent) => `${Math.round(percent)} % of the keys move`)
const largestShard = readMetric("largest share over the mean", (times) => `the largest shard has ${times}× the mean`)

/** The hashes of the keys in the puzzle about modulo hashing. */
const hashes = [12, 21, 14, 30, 42, 35]

export const consistentHashing: Lesson = {
  name: "consistent-hashing",
  title: "Consistent hashing: 4 shards become 5",
  concepts: {
    shard: "One of several servers, each of which stores a part of the keys.",
    "consistent hashing": "Shards and keys are hashed onto a ring, and a key belongs to the next shard on the ring.",
  },
  intro:
    "A store has 96 keys on the shards s1 to s4. It does not use consistent hashing yet: a key's shard is its hash modulo the number of shards. Now s5 is added.",
  scenario: "ring/join-under-load",
  design: { placement: "modulo" },
  invariant: "key-movement-is-minimal",
  questions: [
    {
      prompt: "The new shard should hold 20 % of the keys. What share of all keys moves to another shard?",
      at: "1.4s",
      measure: keysMoved,
      answers: [
        {
          text: "about 20 %",
          value: 20,
          rightIf: { design: { placement: "ring" } },
          because: "with consistent hashing",
        },
        {
          text: "about 50 %",
          value: 50,
          rightIf: { scenario: "ring/four-to-eight", design: {} },
          because: "if 4 shards become 8",
        },
        {
          text: "about 80 %",
          value: 85,
          because: "a key stays only if its hash has the same remainder modulo 4 and 5",
        },
      ],
    },
  ],
  challenge: {
    goal: "The shard changes from hash mod 4 to hash mod 5. Find the 2 keys that do not move.",
    on: {},
    pieces: hashes.map((hash) => `hash ${hash}`),
    evaluate: (chosen) => {
      const picked = chosen.map((nth) => hashes[nth] ?? 0)
      const moved = picked.find((hash) => hash % 4 !== hash % 5)
      if (moved !== undefined)
        return { value: 0, text: `${moved} mod 4 is ${moved % 4}, but ${moved} mod 5 is ${moved % 5}.` }
      return picked.length < 2
        ? { value: 0, text: "This key stays. Find the other one." }
        : { value: 1, text: "The other 4 keys move." }
    },
    par: "be",
    hints: [
      "Divide each hash by 4 and by 5, and compare the remainders.",
      "A key stays only if its hash mod 20 is 0, 1, 2 or 3.",
    ],
  },
  requirements: [{ text: "At most 30 % of the keys move.", measure: keysMoved, max: 30 }],
  repairs: [
    { text: "keep modulo hashing, but copy the keys 15× as fast", parameters: { pace: 10 } },
    { text: "use consistent hashing", design: { placement: "ring" } },
  ],
  trials: [{ text: "s5 joins" }],
  rule: "With consistent hashing, a new shard takes only its own share of the keys, while modulo hashing moves almost all of them.",
  example:
    "Amazon's Dynamo and Apache Cassandra place data on a hash ring, so that a new node copies data only for its own ranges.",
  read: "Karger et al., Consistent Hashing and Random Trees (1997)",
  file: "src/systems/ring/placement/hash-ring.ts",
  notes: [
    "Let the audience divide 12 by 4 and by 5.",
    "Every shard sends keys, and every shard receives some.",
    "In a cache, every moved key is a miss.",
  ],
}

/** The ring of the puzzle about virtual nodes, with positions from 0 to 99, and the virtual nodes that a student can add. */
type Position = readonly [shard: string, at: number]
const smallRing: readonly Position[] = [
  ["s1", 10],
  ["s2", 25],
  ["s3", 40],
]
const candidates: readonly Position[] = [
  ["s2", 35],
  ["s3", 80],
  ["s1", 70],
  ["s3", 20],
  ["s2", 60],
]

/** The percentage of the ring that each shard owns. A position owns the arc that ends at it. */
const sharesOf = (positions: readonly Position[]): ReadonlyMap<string, number> => {
  const sorted = positions.toSorted(([, a], [, b]) => a - b)
  const shares = new Map<string, number>()
  for (const [nth, [shard, at]] of sorted.entries())
    shares.set(shard, (shares.get(shard) ?? 0) + ((at - (sorted.at(nth - 1)?.[1] ?? 0) + 100) % 100))
  return shares
}

export const virtualNodes: Lesson = {
  name: "virtual-nodes",
  title: "Virtual nodes: how even is a hash ring?",
  concepts: {
    "hash ring": "Hashes form a circle. A shard has a position on it, and owns the arc that ends at that position.",
    "virtual node": "A shard can take many positions on the ring. Each of them is a virtual node.",
  },
  intro:
    "The shards s1 to s4 each have 1 position on a hash ring, which the hash of their name determines. By chance, s1 owns 55 % of the ring, and is overloaded.",
  scenario: "ring/join-under-load",
  design: { placement: "bare-ring" },
  invariant: "load-is-balanced",
  questions: [
    {
      prompt: "You add s5 to relieve s1. An even share would be 20 %. How much does the largest shard own afterwards?",
      at: "1.2s",
      measure: readMetric("largest share over the mean", (times) => `it owns ${Math.round(20 * times)} %`),
      answers: [
        {
          text: "still over 50 %",
          value: 2.7,
          because: "a single random position splits only one arc, and here it splits off just 2 %",
        },
        {
          text: "about 22 %",
          value: 1.1,
          rightIf: { design: { placement: "ring" } },
          because: "if each shard has 100 virtual nodes",
        },
      ],
    },
  ],
  challenge: {
    goal: "On a ring from 0 to 99, s1 is at 10, s2 at 25 and s3 at 40. Add virtual nodes until no shard owns over 40 %.",
    on: {},
    pieces: candidates.map(([shard, at]) => `${shard} at ${at}`),
    evaluate: (chosen) => {
      const shares = sharesOf([...smallRing, ...candidates.filter((_, nth) => chosen.includes(nth))])
      const text = [...shares].map(([shard, share]) => `${shard} owns ${share} %`).join(", ")
      return { value: Math.max(...shares.values()) <= 40 ? 1 : 0, text }
    },
    par: "be",
    hints: ["s1 owns the arc from 41 around to 10, which is 70 %.", "Give both other shards a part of that arc."],
  },
  requirements: [
    { text: "No shard holds over 1.5× the mean number of keys.", measure: largestShard, max: 1.5 },
    { text: "At most 30 % of the keys move.", measure: keysMoved, max: 30 },
  ],
  repairs: [
    { text: "give each shard 100 virtual nodes", design: { placement: "ring" } },
    { text: "store 4× as many keys, so that chance averages out", parameters: { keys: 400, pace: 0 } },
    { text: "drop the ring, and use the hash modulo the number of shards", design: { placement: "modulo" } },
  ],
  trials: [{ text: "s5 joins" }],
  rule: "One position per shard divides a hash ring unevenly, so give each shard many virtual nodes, whose arcs average out.",
  example: "In Apache Cassandra, the setting num_tokens is the number of virtual nodes of each server.",
  read: "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store (2007)",
  file: "src/systems/ring/placement/hash-ring.ts",
  notes: [
    "Draw a circle, and let the audience name 5 random points.",
    "One shard owns over half of the ring.",
    "Many small arcs average out.",
  ],
}

const busiest = readMetric(
  "requests to the busiest shard",
  (percent) => `the busiest shard gets ${Math.round(percent)} % of the requests`,
)

/** The numbers of shards that the puzzle about hot keys can add to the scenario's 10. */
const moreShards = [5, 10, 15]

export const hotKey: Lesson = {
  name: "hot-key",
  title: "Hot keys: one key gets 15 % of the requests",
  concepts: {
    "hot key": "A single key that gets a large share of all requests, such as a celebrity's profile.",
    "request coalescing": "Concurrent reads of one key share a single request to the shard.",
  },
  intro:
    "Routers send each request to the shard that owns its key. One hot key gets 15 % of all requests. With 10 shards, its shard gets 33 % of the requests, and is overloaded.",
  scenario: "ring/hot-key",
  parameters: { shards: 20 },
  invariant: "load-is-within-capacity",
  questions: [
    {
      prompt: "There are now 20 shards, so an even share is 5 %. What share of the requests does the busiest get?",
      at: "0.25s",
      measure: busiest,
      answers: [
        {
          text: "about 10 %",
          value: 10,
          rightIf: { design: { hot: "single-flight" } },
          because: "with request coalescing",
        },
        {
          text: "about 20 %",
          value: 19,
          because: "one shard still gets all requests for the hot key, plus its usual share",
        },
        { text: "still 33 %", value: 33, rightIf: { parameters: { shards: 10 } }, because: "with 10 shards" },
      ],
    },
  ],
  challenge: {
    goal: "Start from 10 shards, and add more until the busiest gets under 18 %. Watch how little each step gains.",
    on: { parameters: { shards: 10 } },
    pieces: moreShards.map((count) => `add ${count} shards`),
    runFor: (chosen) => ({ parameters: { shards: chosen.reduce((sum, nth) => sum + (moreShards[nth] ?? 0), 10) } }),
    evaluate: (_, result) => {
      const { value } = busiest(result)
      const text = `with ${result.input.size.shards} shards, the busiest gets ${value.toFixed(1)} %, and no number of shards gets it under 15 %`
      return { value: value < 18 ? 1 : 0, text }
    },
    par: "bc",
    hints: ["New shards take away only the other keys of the hot key's shard.", "It takes about 35 shards."],
  },
  requirements: [
    { text: "No shard has more requests than it can serve in 100 ms.", invariant: "load-is-within-capacity" },
  ],
  repairs: [
    { text: "give each shard 10× as many virtual nodes, to even out the ring", design: { hot: "more-vnodes" } },
    { text: "split the key's writes over several shards", design: { hot: "split" } },
    { text: "use request coalescing in the routers", design: { hot: "single-flight" } },
  ],
  trials: [{ text: "many users read the hot key", parameters: { shards: 10 } }],
  rule: "Sharding cannot divide a single key, so relieve a hot key before it reaches its shard, with request coalescing or a cache.",
  example:
    "Discord put a service in front of its message database that coalesces concurrent reads of one row, because of hot partitions.",
  read: "Kleppmann, Designing Data-Intensive Applications (2017), chapter 6",
  file: "src/systems/ring/extensions/hot-keys.ts",
  notes: [
    "Ask which key is hot in the audience's systems.",
    "10 new shards take none of the hot key's requests.",
    "The share approaches 15 %, and stops there.",
  ],
}

export const liveResharding: Lesson = {
  name: "live-resharding",
  title: "Live resharding: keys move while they change",
  concepts: {
    resharding: "Keys move to other shards, for example because a shard was added.",
    version: "A number that grows with each write of a key, so that a shard can determine which of 2 values is newer.",
  },
  intro:
    "s3 joins s1 and s2, and clients keep writing. The old shards copy rows to s3 in the background, and also forward each new write to it. s3 stores each value that arrives.",
  scenario: "ring/stale-copy",
  invariant: "acknowledged-writes-are-read",
  questions: [
    {
      prompt: "No message is lost, and s3 receives every row and every write. Can an acknowledged write disappear?",
      at: "1s",
      measure: outcome(
        "acknowledged-writes-are-read",
        "an acknowledged write is lost",
        "no acknowledged write is lost",
      ),
      answers: [
        {
          text: "yes",
          value: 1,
          because: "a row that was copied before a write can reach s3 after that write, and overwrite it",
        },
        {
          text: "no",
          value: 0,
          rightIf: { design: { reshard: "double-write" } },
          because: "if each value has a version, and s3 keeps the newer one",
        },
      ],
    },
  ],
  challenge: {
    goal: "With fewer keys, this resharding happens to succeed. Make a client read an old copy that has overwritten a newer write.",
    on: { parameters: { keys: 12 } },
    moments: {
      "990ms": "s3 joins at 1 s.",
      "1.11s": "The old shards copy rows to s3 now, and also forward new writes.",
      "1.4s": "Clients keep writing and reading.",
    },
    until: "2s",
    reaches: [
      outcome("acknowledged-writes-are-read", "an acknowledged write is lost", "no acknowledged write is lost"),
      1,
    ],
    whyMissed: (result) => {
      const stored = recorded<{ key: string; version: { lsn: number } }>(result, "Stored").filter(
        ({ node }) => node === "s3",
      )
      const late = stored.findLast((row, nth) =>
        stored.slice(0, nth).some(({ key, version }) => key === row.key && version.lsn > row.version.lsn),
      )
      return late === undefined
        ? "each copy reached s3 before the newer writes of its key"
        : `s3 stored an old copy at ${formatDuration(late.at)}, but replaced it before any client read it`
    },
    control: { when: "with versions", design: { reshard: "double-write" } },
    par: "pause:s3@1110+70",
    hints: [
      "A copy must leave its shard before a write, and arrive after it.",
      "Freeze s3 between 1.1 s and 1.12 s, and resume it between 1.3 s and 1.5 s.",
    ],
  },
  requirements: [
    { text: "A read returns the latest acknowledged write.", invariant: "acknowledged-writes-are-read" },
    { text: "Every key stays readable during the move.", invariant: "keys-stay-readable" },
  ],
  repairs: [
    { text: "send all requests to s3 first, and copy the old rows afterwards", design: { reshard: "flip-first" } },
    { text: "version each row, and let s3 ignore older versions", design: { reshard: "double-write" } },
    { text: "block reads and writes of the keys until all are copied", design: { reshard: "offline" } },
  ],
  trials: [{ text: "clients read and write during the move" }],
  rule: "In live resharding, the background copy races with new writes, so the new shard must compare versions.",
  example:
    "Google's F1 backfills an index from a snapshot, and skips each entry that a user's transaction has written since that snapshot.",
  read: "Rae et al., Online, Asynchronous Schema Change in F1 (2013)",
  file: "src/systems/ring/resharding.ts",
  notes: [
    "Both shards get every write. Ask what can still go wrong.",
    "The copy left before the write, and arrives after it.",
    "A delay is enough, and no message is lost.",
  ],
}

export const partitioningChapter: Chapter = {
  title: "Partitioning",
  lessons: [consistentHashing, virtualNodes, hotKey, liveResharding],
  book: "chapter 6",
  lectures: "the lab on a sharded key/value service",
}
