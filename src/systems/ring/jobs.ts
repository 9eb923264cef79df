/**
 * What a shard does of its own accord: it drives the transfers whose decision lies with it, and carries posts to followers.
 *
 * There is no list of jobs to lose: they follow from the rows. Whoever owns the row of a transfer, or of an author's posts, does
 * what is left to be done about it; after a crash or a reshard somebody begins anew, and no step minds. What matters is read back
 * from the row each time, never remembered.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type { Network } from "#world"
import type { Transfer } from "./account.ts"
import { type Place, timing } from "./design.ts"
import { inboxName, personOf } from "./keys.ts"
import type { KeyMigrator } from "./migrator.ts"
import { Router } from "./router.ts"
import type { ShardState } from "./state.ts"
import { entriesOf, followersOf, isPushed, type Posts } from "./timeline.ts"

/** The numbers under which a transfer asks and settles: an account that has settled hears no late request. */
const asking = 1
const settling = 2

/** A step that is left to be done, by a name of its own. What does not succeed is tried again. */
type Job = readonly [name: string, step: Effect.Effect<unknown, unknown, Network>]

export class BackgroundJobs {
  readonly #router: Router
  readonly #design: Place["design"]
  readonly #people: number
  readonly #state: ShardState
  readonly #migrator: KeyMigrator
  readonly #leads: () => boolean
  readonly #news = Latch.makeUnsafe(false)
  readonly #underWay = new Set<string>()
  /** How many posts of an author a follower is known to have; forgotten in a crash, and then found out again. */
  readonly #delivered = new Map<string, number>()

  constructor(
    place: Pick<Place, "nodes" | "design" | "parameters">,
    state: ShardState,
    migrator: KeyMigrator,
    leads: () => boolean,
  ) {
    this.#design = place.design
    this.#router = new Router(place)
    this.#people = place.parameters.people
    this.#state = state
    this.#migrator = migrator
    this.#leads = leads
  }

  /** Something changed that there may be something to do about. */
  wake(): void {
    this.#news.openUnsafe()
  }

  /** Does every job there is, for ever. */
  readonly works: Effect.Effect<never, never, Network> = Effect.gen({ self: this }, function* () {
    for (;;) {
      yield* this.#news.await
      const jobs = this.#leads() ? this.#jobs() : []
      if (this.#leads() && jobs.length === 0 && this.#underWay.size === 0) {
        this.#news.closeUnsafe()
        continue
      }
      for (const [name, step] of jobs) {
        this.#underWay.add(name)
        const done = Effect.sync(() => this.#underWay.delete(name))
        yield* Effect.forkDetach(Effect.ensuring(Effect.ignore(step), done))
      }
      yield* Effect.sleep(timing.job)
    }
  })

  /** What is to be done about the rows that are this shard's own, and not being done. */
  #jobs(): readonly Job[] {
    this.#router.learn(this.#state.map)
    const jobs: Job[] = []
    for (const [key, { content }] of this.#state.rows) {
      if (this.#underWay.has(key) || !this.#state.owns(key)) continue
      if (content._tag === "transfer" && content.stage !== "done") jobs.push([key, this.#transfer(key)])
      else if (content._tag === "posts") jobs.push(...this.#deliveries(key, content))
    }
    return jobs
  }

  // Transfers

  /** One step of a transfer, from the stage that its row is at. The decision is the row's, whoever drives it. */
  #transfer(key: string) {
    return Effect.gen({ self: this }, function* () {
      const { content } = yield* this.#router.get(key)
      if (content?._tag !== "transfer" || content.stage === "done") return
      const stage = yield* content.stage === "begun" ? this.#ask(key, content) : this.#settle(key, content)
      yield* this.#router.update(key, `stage of ${key}`, stage === "done" ? 2 : 1, { _tag: "stage", stage })
    })
  }

  /** Asks both accounts, the giver first. */
  #ask(key: string, { from, to, amount }: Transfer) {
    const moved = this.#design.transfer === "saga"
    const ask = (account: string, signed: number) =>
      this.#router.update(account, key, asking, { _tag: "ask", transfer: key, amount: signed, moved })
    return Effect.andThen(ask(from, -amount), ask(to, amount)).pipe(
      Effect.as("committed" as const),
      Effect.catchTag("Refused", () => Effect.succeed("aborted" as const)),
    )
  }

  #settle(key: string, { from, to, stage }: Transfer) {
    const change = { _tag: "settle", transfer: key, commit: stage === "committed" } as const
    const settled = Effect.forEach([from, to], (account) => this.#router.update(account, key, settling, change))
    return Effect.as(settled, "done" as const)
  }

  // Posts

  /** The followers of an author who do not have all posts, one job each. */
  #deliveries(key: string, written: Posts): readonly Job[] {
    const author = personOf(key, this.#people)
    if (!isPushed(this.#design.fanout, author, this.#people)) return []
    // A worker that keeps its place in memory tries once, goes on, and believes when it wakes that all was done before.
    const isForgetful = this.#design.fanout === "memory-cursor"
    const all = entriesOf(author, written)
    return followersOf(author, this.#people).flatMap((follower) => {
      const name = `${key} to ${follower}`
      const known = this.#delivered.get(name) ?? (isForgetful ? all.length - 1 : 0)
      if (this.#underWay.has(name) || known >= all.length) return []
      const posts = all.slice(known).map(({ nth, text }) => ({ nth, text }))
      const change = { _tag: "deliver", author, posts } as const
      const millis = isForgetful ? timing.attempt : timing.writeDeadline
      const inbox = inboxName(follower, this.#people)
      const remembered = Effect.sync(() => this.#delivered.set(name, all.length))
      // A post that the author's next shard does not have yet could be lost when the map flips, and its number used again.
      const delivery = this.#migrator
        .mirror(key, this.#state.map.epoch)
        .pipe(Effect.andThen(this.#router.update(inbox, name, all.length, change, millis)), Effect.andThen(remembered))
      return [[name, isForgetful ? Effect.ensuring(delivery, remembered) : delivery] as const]
    })
  }
}
