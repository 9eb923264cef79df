/** The explanation cards of the `cache` scenarios. */
import { exits, memoryChanges, merge, responses, sentRequests, stored, successes } from "#simulator/kit"
import { type CardSpec, type Label, lanes, mark, prose, type Recording, sequence, spansOf } from "#simulator/run"
import { CachedRows } from "./cache-aside.ts"
import { Rows } from "./database.ts"
import { accesses, staleEntries } from "./invariants.ts"
import { Board, formatStanding } from "./leaderboard.ts"
import { Cache, Database, granted, permissionKey, playerOf, Site, scoreKey, unwritten } from "./messages.ts"

const memcache = "Nishtala et al., Scaling Memcache at Facebook (2013)"
const kleppmann = "Kleppmann, Designing Data-Intensive Applications (2017)"

const writesOf = (key: string) => stored(Rows).map((row) => (row.key === key ? row.value : undefined))
const copiesOf = (key: string) => memoryChanges(CachedRows).filter((row) => row.key === key)
/** Names the value of a row that changes once. It avoids digits, which would look like the number of a step. */
const formatValue = (key: string, value: number) => {
  if (playerOf(key) === undefined) return value === granted ? "allowed" : "revoked"
  return value === unwritten.value ? "old score" : "new score"
}

/** The value of a row in the database over time. `step` is pinned at its change. */
const databaseLane = (run: Recording, key: string, step?: number) =>
  spansOf([
    { at: 0, value: formatValue(key, unwritten.value) },
    ...run.events(writesOf(key).map(({ value }) => mark(formatValue(key, value), "ok", step))),
  ])

/** A copy that is stale for less than this, in seconds, is too brief to draw. */
const brief = 0.1

/** A node's copy of a row that changes once. `step` is pinned where the copy is stale. */
const cacheLane = (run: Recording, node: string, key: string, step?: number) => {
  const write = run.first(writesOf(key))
  const states = run.events(merge(copiesOf(key), exits).filter((_, at) => at.node === node))
  const labelAt = (time: number): Label | null => {
    const state = states.findLast(({ at }) => at <= time)?.value
    if (state !== undefined && "crashed" in state) return mark("down", "warn")
    if (state?.value === undefined) return null
    const text = formatValue(key, state.value.value)
    if (time < write.at) return text
    return state.value.version < write.value.version ? mark(`${text} (stale)`, "bad", step) : mark(text, "ok")
  }
  const times = [write, ...states].map(({ at }) => at).sort((a, b) => a - b)
  return spansOf(times.map((at) => ({ at, value: labelAt(at) }))).filter(({ from, to = from }) => to - from > brief)
}

/** The first cache entry that is still stale at the end of a run. */
const staleEntryOf = (run: Recording) => {
  const [entry] = run.last(staleEntries).value
  if (entry === undefined) throw new Error("No entry is stale.")
  return entry
}

/** The responses of the change feed to a node. */
const feedOf = (node: string) =>
  responses(Database, "changes").map((reply) =>
    reply.isOk && reply.from === node ? { ...reply.request, ...reply.response } : undefined,
  )
const pollRate = (run: Recording, node: string) => Math.round(run.events(feedOf(node)).length / run.end)

/** Labels each change of a row or of its cached copy. A copy is stale only while the database has a newer version. */
const rowChanges = merge(
  stored(Rows).map(({ key, value }) => ({ key, row: value, isCopy: false })),
  memoryChanges(CachedRows).map(({ key, value }) => ({ key, row: value, isCopy: true })),
).mapAccum(
  () => ({ rows: new Map<string, number | undefined>(), copies: new Map<string, number | undefined>() }),
  (versions, { key, row, isCopy }) => {
    versions[isCopy ? "copies" : "rows"].set(key, row?.version)
    const isStale = (versions.copies.get(key) ?? Infinity) < (versions.rows.get(key) ?? unwritten.version)
    const text = row === undefined ? "empty" : `score = ${row.value}`
    return [versions, [isStale ? mark(`${text}: ${isCopy ? "stale" : "cache is stale"}`, "bad") : text]]
  },
)

export const staleFill: CardSpec = {
  concept: "Stale set",
  hook: "a race in cache-aside",
  headings: ["The cache accepts any value", "The cache checks the version"],
  prefer: "fill=versioned",
  views: (run, { subjects }) => [
    sequence(
      run,
      { actors: { c1: "reader", cache1: "cache", db: "database", c2: "writer" }, through: ["web1"], about: subjects },
      sentRequests(Cache, "get").map(() => "get"),
      responses(Cache, "get").map(() => "miss"),
      sentRequests(Database, "query").map(() => mark("read score", "plain", 1)),
      sentRequests(Database, "save").map(({ request }) => `write ${request.value}`),
      sentRequests(Cache, "delete").map(({ request }) =>
        mark(run.uses("fill=versioned") ? `delete, v${request.version}` : "delete", "plain", 2),
      ),
      responses(Database, "query").map((reply) => (reply.isOk ? `score = ${reply.response.value}` : undefined)),
      sentRequests(Cache, "set").map(({ request: { row } }) =>
        mark(`set ${row.value}${run.uses("fill=versioned") ? `, v${row.version}` : ""}`, "plain", 3),
      ),
      rowChanges,
      responses(Cache, "set").map(() => (run.uses("fill=versioned") ? mark("ignored", "ok") : undefined)),
    ),
  ],
  text: (problem, fix) => ({
    answer: "The old one, and it never expires.",
    steps: [
      "The reader misses, and starts a slow query.",
      "The writer stores 7 and invalidates the entry.",
      "The reader caches the old value, 0.",
    ],
    why: "The invalidation arrives before the value that it should have removed.",
    fix: prose`The cache remembers the version of each invalidation, and ignores older values. Stale entries: ${fix.metric("stale entries")} instead of ${problem.metric("stale entries")}.`,
    price: "The cache keeps a version for each deleted key.",
  }),
  read: memcache,
}

export const dualWrite: CardSpec = {
  concept: "Dual write",
  hook: "the cache keeps the older value",
  headings: ["The last set to arrive wins", "The highest version wins"],
  prefer: "fill=versioned",
  views: (run, { problem }) => {
    const isVersioned = run.uses("fill=versioned")
    const { cached, row } = staleEntryOf(problem)
    const [older, newer] = [cached.at.operation, row?.at.operation ?? ""]
    return [
      sequence(
        run,
        {
          actors: { c1: "writer", db: "database", cache1: "cache", c2: "writer" },
          through: ["web1"],
          about: [older, newer],
        },
        sentRequests(Database, "save").map(({ request }) => `write ${request.value}`),
        stored(Rows).map(({ value: { value } }) => `score = ${value}`),
        responses(Database, "save").map((_, { operation }) =>
          operation === older ? mark("ok (slow)", "warn", 1) : undefined,
        ),
        sentRequests(Cache, "set").map(({ request: { row } }, { operation }) =>
          mark(`set ${row.value}${isVersioned ? `, v${row.version}` : ""}`, "plain", operation === older ? 3 : 2),
        ),
        memoryChanges(CachedRows).map(({ value: copy }, { operation }) =>
          operation === older ? mark(`score = ${copy?.value}: stale`, "bad") : `score = ${copy?.value}`,
        ),
        responses(Cache, "set").map((_, { operation }) =>
          isVersioned && operation === older ? mark("ignored", "ok") : undefined,
        ),
      ),
    ]
  },
  text: (problem) => {
    const { cached, row } = staleEntryOf(problem)
    const [older, newer] = [String(cached.value), String(row?.value)]
    return {
      answer: "No. The cache keeps the older score.",
      steps: [
        prose`The database stores ${older}, and its reply is slow.`,
        prose`The other writer stores ${newer} in both places.`,
        prose`The slow writer overwrites the cache with ${older}.`,
      ],
      why: "Nothing makes the two stores apply concurrent writes in the same order.",
      fix: "Send the database's version (v) with each set. The cache ignores a lower version.",
      price: "Versions fix only the order. A lost set still leaves a stale entry.",
    }
  },
  read: kleppmann,
}

const permission = permissionKey(0)

export const revokedPermission: CardSpec = {
  concept: "Cache invalidation",
  hook: "a revoked permission still works",
  headings: ["Entries only expire", "Changes invalidate entries"],
  prefer: "update=change-feed",
  views: (run) => {
    const [revocation, entries] = [
      run.first(writesOf(permission)),
      successes(Site, "enter").filter(({ call }) => call.player === 0),
    ]
    const next = run.first(entries, revocation.at)
    return [
      sequence(
        run,
        { actors: { c1: "user", cache1: "cache", db: "database", c2: "admin" }, through: ["web1"], to: next.at },
        copiesOf(permission).map(({ value: row }) =>
          row ? mark(formatValue(permission, row.value), "plain", 1) : mark("dropped", "ok"),
        ),
        sentRequests(Database, "save").map(() => "revoke"),
        writesOf(permission).map(() => mark("revoked", "plain", 2)),
        feedOf("cache1").map(({ rows }) => (rows.length > 0 ? mark("changed", "ok") : undefined)),
        responses(Cache, "get").map((reply, { operation }) => {
          if (!reply.isOk || operation !== next.operation) return undefined
          return reply.response === null ? "miss" : formatValue(permission, reply.response.value)
        }),
        entries.map(({ id, response }) => {
          if (id !== next.operation) return undefined
          return response.allowed ? mark("gets in", "bad", 3) : mark("denied", "ok")
        }),
      ),
      lanes(
        { title: "the user's permission", to: 400 },
        { database: databaseLane(run, permission).slice(1), cache: cacheLane(run, "cache1", permission).slice(1) },
      ),
    ]
  },
  text: (problem, fix) => {
    const staleFor = (run: Recording) =>
      run.first(copiesOf(permission).filter(({ value }) => value === undefined)).at - run.first(writesOf(permission)).at
    return {
      answer: prose`For ${staleFor(problem)} s.`,
      steps: [
        prose`The cache stores the permission for ${problem.parameter("ttl") / 1000} s.`,
        "An admin revokes it, only in the database.",
        "The user keeps access until the entry expires.",
      ],
      why: "The cache is not notified of writes, so an entry can be wrong for its whole TTL (time to live).",
      fix: prose`The cache follows the database's change feed, and drops the entry after ${1000 * staleFor(fix)} ms.`,
      price: prose`Each cache polls the database ${pollRate(fix, "cache1")} times a second.`,
    }
  },
  read: memcache,
}

export const missedInvalidation: CardSpec = {
  concept: "Cache coherence",
  hook: "the score jumps back and forth",
  headings: ["Broadcast each change once", "Each server polls for changes"],
  prefer: "near=versioned",
  views: (run, { problem, subjects }) => {
    const key = scoreKey(0)
    const user = problem.result.input.operations.findLast(({ id }) => subjects.includes(id))?.client
    const { version } = run.first(writesOf(key)).value
    const seen = accesses
      .filter((_, { node }) => node === user)
      .map(({ read = 0 }) => (read < version ? mark("old", "bad", 3) : mark("new", "ok")))
    return [
      lanes(
        {
          title: "the score in local caches, and on one user's screen",
          from: 1,
          to: 6,
          bands: run.bands("web3 and web7 are isolated"),
        },
        {
          database: databaseLane(run, key, 1),
          web1: cacheLane(run, "web1", key),
          web3: cacheLane(run, "web3", key, 2),
          web7: cacheLane(run, "web7", key),
          "user sees": spansOf(run.events(seen)),
        },
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`Old and new in turn: ${problem.metric("stale reads")} % of reads are stale.`,
    steps: [
      "A server writes, and broadcasts an invalidation.",
      prose`Of ${problem.parameter("servers")} servers, ${problem.metric("stale entries")} miss it and keep the old row.`,
      "A user sees the new score, and then the old one.",
    ],
    why: "A lost broadcast is never repeated, and each request can go to any server.",
    fix: prose`Servers poll the change feed, and skip a copy that is older than the user has seen. ${fix.metric("stale reads")} % of reads are stale.`,
    price: prose`Each server polls the database ${pollRate(fix, "web3")} times a second.`,
  }),
  read: "Terry et al., Session Guarantees for Weakly Consistent Replicated Data (1994)",
}

export const missedWhileDown: CardSpec = {
  concept: "Stale snapshot",
  hook: "a warm restart with old data",
  headings: ["Follow only new changes", "Catch up from the snapshot"],
  prefer: "restart=catch-up",
  views: (run, { isFix, problem }) => {
    const [{ key }, crash] = [staleEntryOf(problem), run.first(exits)]
    const firstPoll = run.first(feedOf("cache1"), crash.at + brief)
    return [
      sequence(
        run,
        { actors: { cache1: "cache", db: "database" }, from: crash.at, to: firstPoll.at + brief / 2 },
        exits.map(() => mark("crashes", "warn")),
        writesOf(key).map(({ value }) => mark(formatValue(key, value), "plain", 1)),
        copiesOf(key).map(({ value: row }) =>
          row ? mark(`restores ${formatValue(key, row.value)}`, isFix ? "plain" : "bad", 2) : mark("drops it", "ok"),
        ),
        sentRequests(Database, "changes").map(() =>
          mark(run.uses("restart=catch-up") ? "changes since snapshot?" : "changes from now on?", "plain", 3),
        ),
        feedOf("cache1").map(({ rows }) => (rows.length > 0 ? mark(`${rows.length} changed rows`, "ok") : "none")),
      ),
      lanes(
        { title: "one of the rows", from: 2, to: 7 },
        { database: databaseLane(run, key), cache: cacheLane(run, "cache1", key) },
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`Yes: ${problem.metric("stale entries")} entries stay stale.`,
    steps: [
      "A row changes while the cache is down.",
      "The cache restores the old row from its disk.",
      "It requests only changes after its restart.",
    ],
    why: "The changes between the snapshot and the restart never reach the cache.",
    fix: prose`Save the position in the change feed with the snapshot, and resume there. Stale entries: ${fix.metric("stale entries")}.`,
    price: "The feed must keep changes for as long as a cache can be down.",
  }),
  read: kleppmann,
}

/** The wrong ranking, the rebuild before it, and a score that changed during that rebuild. */
const rebuildOf = (run: Recording, subjects: readonly string[]) => {
  const shown = run.first(successes(Site, "top").filter(({ id }) => subjects.includes(id)))
  const rebuild = run.last(
    feedOf("leaderboard").filter(({ since }) => since === 0),
    shown.at,
  )
  const { key, value: row } = run.first(stored(Rows).filter(({ value }) => value.version > rebuild.value.asOf)).value
  const old = run.last(writesOf(key), rebuild.at).value.value
  return { shown, from: rebuild.at, key, player: playerOf(key) ?? 0, old, score: row.value, version: row.version }
}

export const replacedLeaderboard: CardSpec = {
  concept: "Lost update",
  hook: "a rebuild overwrites newer data",
  headings: ["Rebuild and swap periodically", "Only apply each change"],
  views: (run, { problem, subjects }) => {
    const { shown, from, key, player, old, score, version } = rebuildOf(problem, subjects)
    const [before, after] = [formatStanding({ player, score: old }), formatStanding({ player, score })]
    const standings = memoryChanges(Board).mapAccum(
      () => before,
      (last, { value }) => (value === last || (value !== before && value !== after) ? [last, []] : [value, [value]]),
    )
    return [
      sequence(
        run,
        {
          actors: { db: "database", leaderboard: "leaderboard", c2: "viewer" },
          from: from - 0.001,
          to: shown.at + 0.005,
        },
        feedOf("leaderboard").map(({ since, asOf }) => {
          if (since === 0) return mark("all scores", "plain", 1)
          return since < version && version <= asOf ? mark("change", "plain", 2) : undefined
        }),
        writesOf(key).map((row) => (row.version === version ? after : undefined)),
        standings.map((text) => (text === before ? mark(`swap: ${text}`, "bad", 3) : text)),
        successes(Site, "top").map(({ id, response: { players } }) =>
          id === shown.operation
            ? mark(`ranked no. ${players.indexOf(player) + 1}`, run === problem ? "bad" : "ok")
            : undefined,
        ),
      ),
    ]
  },
  text: (problem, _, { subjects }) => {
    const { player, old, score } = rebuildOf(problem, subjects)
    return {
      answer: "Yes, and the ranking is wrong.",
      steps: [
        prose`A rebuild reads all scores. Player ${player} has ${old}.`,
        prose`The live board applies the new score ${score}.`,
        prose`The rebuilt board replaces it, with the old ${old}.`,
      ],
      why: "The rebuild starts from a snapshot, and the changes after that snapshot are not replayed.",
      fix: "Let the change feed be the only writer of the board, so that nothing overwrites a newer score.",
      price: "No periodic rebuild repairs the board if a bug corrupts it.",
    }
  },
  read: kleppmann,
}
