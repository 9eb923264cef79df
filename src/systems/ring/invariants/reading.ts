/** What must hold of what clients read: of one key, of many, and while rows come to have a new format. */
import { isBefore, type Outcome, type Version } from "#consistency"
import { type At, always, answers, calls, facts, type InvariantSpec, returns, undisturbed, type Watch } from "#kit"
import { limit, opening } from "../account.ts"
import { timing } from "../design.ts"
import { Holds, Migrated, Published, Served } from "../facts.ts"
import { isPlain } from "../keys.ts"
import { type Pages, Store } from "../protocol.ts"
import { acknowledged, format, learn, type Newest, readCalls, seen } from "./newest.ts"

/** The start of a read, and the newest versions that clients had received by then. */
interface Begun {
  readonly at: At
  readonly known: ReadonlyMap<string, Newest>
}

/** A read returns at least the newest of the `versions` of its key that any client had received before the read began. */
const readsAreAtLeast = (description: string, versions: typeof acknowledged, how: string): InvariantSpec =>
  always(description, ({ on, check }) => {
    const newest = new Map<string, Newest>()
    /** The reads in progress, by operation id. */
    const begun = new Map<string, Begun>()
    let snapshot: ReadonlyMap<string, Newest> | undefined
    on(calls(Store, ...readCalls), ({ id }, at) => {
      snapshot ??= new Map(newest)
      begun.set(id, { at, known: snapshot })
    })
    on(versions, ({ id, key, version }, at) => {
      if (learn(newest, key, { version, id, at })) snapshot = undefined
    })
    on(seen, ({ id, key, version }, at) => {
      const asked = begun.get(id)
      const least = asked?.known.get(key)
      if (least === undefined) return
      check(!isBefore(version, least.version), () => ({
        because: `${least.id} ${how} ${key} as ${format(least.version)}, but the later read ${id} returned ${format(version)}`,
        steps: [
          [least.at, `${least.at.node} ${how} ${key} as ${format(least.version)} (${least.id})`],
          [asked?.at, `${at.node} requests ${key} (${id})`],
          [at, `${at.node} reads ${format(version)}`],
        ],
      }))
    })
    on(returns(Store, ...readCalls), ({ id }) => void begun.delete(id))
  })

/** Answers that saw many keys, each with what had been acknowledged when it was asked for. */
const gathered = (
  { on }: Watch,
  tag: "scan" | "list",
  judge: (id: string, answer: Pages, begun: Begun, at: At, pageSize: number) => void,
): void => {
  const newest = new Map<string, Newest>()
  const begun = new Map<string, Begun>()
  on(calls(Store, tag), ({ id }, at) => void begun.set(id, { at, known: new Map(newest) }))
  on(acknowledged, ({ id, key, version }, at) => void learn(newest, key, { version, id, at }))
  on(answers(Store, tag), ({ id, call, answer }, at) => {
    const asked = begun.get(id)
    if (asked !== undefined) judge(id, answer, asked, at, "size" in call ? call.size : Number.POSITIVE_INFINITY)
  })
}

/** Milliseconds after which a reader would say that a key cannot be read, while nothing is broken. */
const patience = 250

/** Milliseconds without a fault after which nothing is left of it: queues are short, and somebody leads. */
const aftermath = 500

/** Milliseconds after a fault within which the coordinators have a leader, and a reshard that it interrupted has resumed. */
export const recovery = 1000

/** A scan may be late by the question that it is at, by a look at the map, and by a clock that is slow. */
const scanLimit = 3 * timing.gather

/** How long each request of a sort took, in milliseconds, whatever came of it. */
const lasted = (
  { on }: Pick<Watch, "on">,
  tag: "get" | "scan",
  judge: (id: string, millis: number, asked: At, at: At, outcome: Outcome) => void,
): void => {
  const begun = new Map<string, At>()
  on(calls(Store, tag), ({ id }, at) => void begun.set(id, at))
  on(returns(Store, tag), ({ id, outcome }, at) => {
    const asked = begun.get(id)
    begun.delete(id)
    if (asked !== undefined) judge(id, at.time - asked.time, asked, at, outcome)
  })
}

export const reading = {
  "keys-stay-readable": always(
    "Without faults, every key can be read within 250 ms, even during resharding.",
    (watch) => {
      const calm = undisturbed(watch)
      /** When keys began to move, while they do. */
      let moving: At | undefined
      watch.on(facts(Published), ({ step }, at) => {
        moving = step === "settled" ? undefined : (moving ?? at)
      })
      lasted(watch, "get", (id, millis, asked, at, { _tag: ended }) => {
        if (calm() < millis + aftermath) return
        watch.check(millis <= patience && ended === "ok", () => ({
          because: `${id} ${ended === "ok" ? "took" : "failed after"} ${Math.round(millis)} ms, although no fault was active`,
          required: `a response within ${patience} ms`,
          seen: `${Math.round(millis)} ms`,
          steps: [
            [moving, "keys begin to move"],
            [asked, `${asked.node} requests a key (${id})`],
            [at, `${at.node} gets a response after ${Math.round(millis)} ms`],
          ],
        }))
      })
    },
  ),
  "scans-end-in-time": always(
    "A scan returns within 1.2 s, even if a shard is slow or unresponsive. Without faults, no shard is missing from it.",
    (watch) => {
      const calm = undisturbed(watch)
      lasted(watch, "scan", (id, millis, asked, at, outcome) => {
        watch.check(millis <= scanLimit, () => ({
          because: `${id} took ${Math.round(millis)} ms: it waited for the slowest shard`,
          required: `a response within ${scanLimit} ms, partial if necessary`,
          seen: `${Math.round(millis)} ms`,
          steps: [
            [asked, `${asked.node} scans all shards (${id})`],
            [at, `${at.node} gets a response after ${Math.round(millis)} ms`],
          ],
        }))
        const missing = outcome._tag === "ok" ? (outcome.value as Pages).missing : []
        if (missing.length > 0 && calm() >= millis + recovery)
          watch.check(
            false,
            () => `the scan of ${at.node} lacks ${missing.join(", ")}, although no fault was active`,
            asked,
          )
      })
    },
  ),
  "every-audit-finds-the-total": always(
    "Every audit finds the initial total, even during transfers. Except with sagas, each balance is from 0 to 200.",
    ({ on, check, design, parameters: { people = 0 } }) => {
      const asked = new Map<string, At>()
      /** The account that has changed last. */
      let changed: { readonly key: string; readonly balance: number; readonly at: At } | undefined
      on(facts(Holds), ({ key, content }, at) => {
        if (content._tag === "account") changed = { key, balance: content.balance, at }
      })
      on(calls(Store, "audit"), ({ id }, at) => void asked.set(id, at))
      on(answers(Store, "audit"), ({ id, answer: balances }, at) => {
        const total = people * opening
        const answer = balances.reduce((sum, each) => sum + each, 0)
        check(answer === total, () => ({
          because: `${id} finds ${answer} in all accounts, but the initial total was ${total}`,
          required: `${total}`,
          seen: `${answer}`,
          steps: [
            [asked.get(id), `${at.node} begins to add up all accounts (${id})`],
            [changed?.at, `${changed?.key} changes to ${changed?.balance} during a transfer`],
            [at, `${at.node} has found ${answer} of ${total}`],
          ],
        }))
        // Sagas are not isolated: a transfer can spend money that another transfer has not committed yet.
        const account = design.transfer === "saga" ? -1 : balances.findIndex((each) => each < 0 || each > limit)
        if (account >= 0) check(false, () => `${at.node} finds a balance of ${balances[account]} in account ${account}`)
      })
    },
  ),
  "acknowledged-writes-are-read": readsAreAtLeast(
    "A read returns the newest write of its key that was acknowledged before the read began, or a later write.",
    acknowledged,
    "wrote",
  ),
  "reads-do-not-go-back": readsAreAtLeast(
    "After a read returns a version of a key, no later read by any client returns an older version.",
    seen,
    "read",
  ),
  "rows-can-be-read": always(
    "Every row that a shard returns is in the readers' current format or the next one.",
    ({ on, check }) => {
      /** What readers go by, and since when. */
      let known: { readonly format: number; readonly at: At | undefined } = { format: 1, at: undefined }
      /** The first shard that wrote in the latest format. */
      let first: { readonly format: number; readonly at: At } | undefined
      /** The latest format in which any shard writes. */
      let latest = 1
      on(facts(Migrated), ({ format }, at) => {
        if (format > latest) first = { format, at }
        latest = Math.max(latest, format)
      })
      // A coordinator that starts publishes what it reads in its log, from the first map on.
      on(facts(Published), ({ map: { format } }, at) => {
        if (format > known.format) known = { format, at }
      })
      on(facts(Served), ({ format, key, wrote }, at) => {
        if (wrote || latest === 1) return
        check(format === known.format || format === known.format + 1, () => ({
          because: `readers expect format ${known.format}, but ${at.node} returned ${key} in format ${format}`,
          required: `${key} in format ${known.format} or ${known.format + 1}`,
          seen: `format ${format}`,
          steps: [
            [first?.at, `${first?.at.node} is the first to write in format ${first?.format}`],
            [known.at, `the coordinator declares that all rows are in format ${known.format}`],
            [at, `${at.node} returns ${key} in format ${format}`],
          ],
        }))
      })
    },
  ),
  "a-partial-answer-says-so": always(
    "A scan that reports no missing shard has each key once, with every write acknowledged before it began or a later one.",
    (watch) =>
      gathered(watch, "scan", (id, { missing, pages }, { at: asked, known }, answered) => {
        if (missing.length > 0) return
        const rows = pages.flat()
        const seen = new Map<string, Version>(rows.map(({ key, version }) => [key, version]))
        if (seen.size < rows.length) watch.check(false, () => `the scan of ${answered.node} returns a key twice`, asked)
        for (const [key, { version, id: writer, at }] of known) {
          if (!isPlain(key)) continue
          const found = seen.get(key)
          watch.check(found !== undefined && !isBefore(found, version), () => {
            const lacks = found === undefined ? "omits the key" : "has an older version"
            return {
              because: `${writer} wrote ${key}, but the later scan ${id} reports no missing shard and ${lacks}`,
              steps: [
                [at, `${at.node} gets an ack for ${key} (${writer})`],
                [asked, `${asked.node} scans all shards (${id})`],
                [answered, `the scan reports no missing shard and ${lacks}`],
              ],
            }
          })
        }
      }),
  ),
  "pages-neither-skip-nor-repeat": always(
    "Pagination returns full pages of keys, in order and once each, and skips no key that existed when it began.",
    (watch) =>
      gathered(watch, "list", (id, { pages }, { known }, _, size) => {
        const keys = pages.flat().map(({ key }) => key)
        const shown = new Set(keys)
        const repeated = keys.find((key, nth) => nth > 0 && key <= (keys[nth - 1] as string))
        const skipped = [...known].find(([key]) => isPlain(key) && !shown.has(key))
        const wrongSize = pages.find(({ length }, nth) => (nth < pages.length - 1 ? length !== size : length > size))
        const [key, saved] = skipped ?? []
        if (repeated !== undefined) watch.check(false, () => `${id} returns ${repeated} twice or out of order`)
        else if (saved !== undefined) {
          const explain = () => `${saved.id} wrote ${key}, but the later listing ${id} skips it`
          watch.check(false, explain, saved.at)
        } else if (wrongSize !== undefined) {
          watch.check(false, () => `${id} requests pages of ${size} keys, and gets a page of ${wrongSize.length}`)
        } else if (pages.length > 1) watch.check(true)
      }),
  ),
  "posts-once-in-order": always(
    "A feed shows each author's posts once and in order, starting with the first post.",
    ({ on, check }) => {
      const posted = new Map<string, At>()
      on(answers(Store, "post"), ({ answer: { author, nth } }, at) => void posted.set(`${author} ${nth}`, at))
      on(answers(Store, "feed"), ({ id, answer: feed }, at) => {
        const last = new Map<number, number>()
        for (const { author, nth } of feed) {
          const next = (last.get(author) ?? 0) + 1
          check(nth === next, () => ({
            because: `${id} shows post ${nth} of user ${author} where ${next} is next`,
            steps: [
              ...[...new Set([next, nth])].map(
                (each) => [posted.get(`${author} ${each}`), `user ${author} has published post ${each}`] as const,
              ),
              [at, `${at.node} is shown post ${nth} where ${next} is next`],
            ],
          }))
          last.set(author, nth)
        }
      })
    },
  ),
}
