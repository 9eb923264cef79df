/**
 * A projection: it folds the events of the log into a view on its own disk, and shows what is durable there. A view is built
 * anew beside the live one, which goes on; once both have had the same events, the new one takes its place in one record.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import { client, type Journal, openJournal, type Station, serve, stations, work } from "#kit"
import { Facts, type Network } from "#world"
import { type Place, type ProjectionDesign, timing } from "../design.ts"
import type { Event } from "../events.ts"
import type { Fact, Past } from "../facts.ts"
import { Behind, Busy, EventStore, Feed, Views } from "../protocol.ts"
import { fold } from "./fold.ts"
import { Follower } from "./follower.ts"
import type { Changes, Row } from "./row.ts"
import { View } from "./view.ts"

/** What is on the disk of a projection: how far it has come, changes of the view, or a whole new one. */
interface Line {
  /** Whether it lacks something that it had shown. */
  readonly lost?: boolean
  readonly at?: number
  readonly changes?: { readonly position: number; readonly rows: Changes }
  readonly whole?: { readonly position: number; readonly rows: Readonly<Record<string, Row>> }
}

class Projection {
  readonly #name: string
  readonly #journal: Journal<Line>
  readonly #record: (fact: Fact) => void
  readonly #design: ProjectionDesign
  readonly #store: string | undefined
  readonly #processor: Station
  /** Milliseconds that it needs for an event. */
  readonly #work: number
  #view = new View()
  /** While a new view is built: what the live one has taken in since that began. */
  #tail: Event[] | undefined
  /** It lacks something that it had shown, and shows nothing before it has come as far as the log. */
  #isLost: boolean
  readonly follower: Follower

  constructor(
    { index, nodes, design, parameters, replaced }: Place,
    journal: Journal<Line>,
    record: (fact: Fact) => void,
    processor: Station,
  ) {
    this.#name = `p${index + 1}`
    this.#journal = journal
    this.#record = record
    this.#design = design
    this.#store = nodes.store[0]
    this.#processor = processor
    this.#work = parameters.work * (index + 1)
    const { restored } = journal
    const wasLost = restored.findLast(({ lost }) => lost !== undefined)?.lost === true
    this.#isLost = wasLost || (replaced && restored.length === 0)
    this.#restore(restored)
    this.follower = new Follower({
      store: this.#store,
      live: this.#design.sync === "subscription",
      interval: this.#design.sync === "nightly" ? timing.nightly : undefined,
      order: this.#design.order,
      position: () => this.#view.position,
      take: (event) => this.#take(event),
      caughtUp: Effect.suspend(() => (this.#isLost ? this.#regain() : Effect.void)),
    })
  }

  /** Writes down what it has lost, so that it is known after the next crash too. */
  get begins(): Effect.Effect<void> {
    return this.#isLost ? this.#journal.write({ lost: true }) : Effect.void
  }

  #regain(): Effect.Effect<void> {
    return Effect.map(this.#journal.write({ lost: false }), () => {
      this.#isLost = false
      this.#record({ _tag: "Regained", view: this.#name, position: this.#view.position })
    })
  }

  #restore(lines: readonly Line[]): void {
    const past: Past[] = []
    let position = 0
    for (const { at, changes, whole } of lines) {
      if (whole !== undefined) {
        this.#view = new View(whole.rows, whole.position)
        past.push({ _tag: "Switched", view: this.#name, ...whole, meanwhile: 0 })
      }
      if (changes !== undefined) {
        this.#view.take(changes.position, changes.rows)
        past.push({ _tag: "Folded", view: this.#name, position: changes.position, changes: changes.rows })
      }
      position = at ?? position
    }
    this.#view.position = position
    this.#record({ _tag: "Opened", part: this.#name, past })
    const view = this.#name
    this.#record(this.#isLost ? { _tag: "Lost", view, position } : { _tag: "Resumed", view, position, emptied: false })
  }

  /** The rows that an event changes, with whatever else its design looks at; what cannot be folded is tried again. */
  #fold(view: View, event: Event): Effect.Effect<Changes> {
    const design = this.#design
    const sight =
      design.fold === "clock"
        ? Clock.currentTimeMillis
        : design.fold === "random"
          ? Random.nextIntBetween(1, 1_000_000)
          : Effect.succeed(0)
    return Effect.flatMap(sight, (seen) => {
      const changes = fold(view.rows, event, { design, seen })
      return changes === undefined
        ? Effect.andThen(
            Effect.sleep(timing.job),
            Effect.suspend(() => this.#fold(view, event)),
          )
        : Effect.succeed(changes)
    })
  }

  /** Takes its time for an event. */
  get #works(): Effect.Effect<void> {
    return this.#work === 0 ? Effect.void : Effect.orDie(work(this.#processor, this.#work))
  }

  #take(event: Event): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      yield* this.#works
      const { position } = event
      const rows = yield* this.#fold(this.#view, event)
      yield* this.#save(position, rows)
      this.#view.take(position, rows)
      this.#tail?.push(event)
    })
  }

  /** Makes a change durable, and how far it goes: together, or as the design has it. */
  #save(position: number, rows: Changes): Effect.Effect<void> {
    const journal = this.#journal
    const changes = { position, rows }
    const folded = Effect.sync(() => this.#record({ _tag: "Folded", view: this.#name, position, changes: rows }))
    switch (this.#design.checkpoint) {
      case "with-view":
        return Effect.andThen(journal.write({ at: position, changes }), folded)
      case "before":
        return Effect.andThen(Effect.andThen(journal.write({ at: position }), journal.write({ changes })), folded)
      case "after":
        return Effect.andThen(Effect.andThen(journal.write({ changes }), folded), journal.write({ at: position }))
      case "memory":
        return Effect.andThen(journal.write({ changes }), folded)
    }
  }

  /** A row, once the view has come to a position. */
  row(key: string, after: number) {
    const { position, rows } = this.#view
    if (position < after || this.#isLost) return Effect.fail(new Behind({ position }))
    return Effect.succeed({ position, row: rows.get(key) ?? null })
  }

  // Building it anew

  /** Rebuilds the view, or fails with `Busy` while a new view is already being built. */
  readonly replay: Effect.Effect<void, Busy, Network> = Effect.suspend(() => {
    if (this.#tail !== undefined) return Effect.fail(new Busy())
    if (this.#design.rebuild === "in-place") return this.follower.whileStill(this.#empty())
    // The fiber can yield between two effects. The check above, the new tail and the position where the tail starts must be
    // one synchronous step, or a second request could pass the check too and replace this rebuild's tail.
    this.#tail = []
    return this.#beside(this.#view.position, this.#tail)
  })

  /** Empties the view, which then takes in everything again. */
  #empty(): Effect.Effect<void> {
    return Effect.map(this.#journal.write({ at: 0, whole: { position: 0, rows: {} } }), () => {
      this.#view = new View()
      this.#record({ _tag: "Resumed", view: this.#name, position: 0, emptied: true })
    })
  }

  /** Builds a new view from the log up to position `end`, then from `tail`, which collects the events after `end`. */
  #beside(end: number, tail: readonly Event[]): Effect.Effect<void, never, Network> {
    return Effect.gen({ self: this }, function* () {
      const view = new View()
      while (view.position < end) {
        for (const event of yield* this.#history(view.position, end)) {
          yield* this.#works
          view.take(event.position, yield* this.#fold(view, event))
        }
      }
      yield* this.follower.whileStill(this.#replace(view, tail))
    })
  }

  /** Events after a position up to another, as many as the store tells at a time. */
  #history(after: number, end: number): Effect.Effect<readonly Event[], never, Network> {
    return Effect.gen({ self: this }, function* () {
      const { follow } = client(EventStore, this.#store, { timeout: timing.attempt })
      const { events } = yield* Effect.orElseSucceed(follow({ after, live: false }), () => ({ events: [] }))
      const told = events.filter(({ position }) => position <= end)
      yield* Effect.sleep(1)
      return told
    })
  }

  /** Has the new view catch up with the live one, which stands still, and shows it from then on. */
  #replace(view: View, tail: readonly Event[]): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const { position } = this.#view
      if (this.#design.rebuild === "blue-green") {
        for (const event of tail) view.take(event.position, yield* this.#fold(view, event))
      }
      const rows = view.all
      yield* this.#journal.write({ at: position, whole: { position: view.position, rows } })
      this.#record({ _tag: "Switched", view: this.#name, position: view.position, rows, meanwhile: tail.length })
      this.#view = new View(rows, position)
      this.#tail = undefined
    })
  }
}

export const projection = (place: Place) =>
  Effect.gen(function* () {
    // Where the store writes the views itself, nobody asks for another.
    if (place.design.sync === "trigger") return
    const facts = yield* Facts
    const journal = yield* openJournal<Line>("/view")
    const { processor } = yield* stations({ processor: { workers: 1 } }, timing.attempt)
    const view = new Projection(place, journal, (fact) => facts.record(fact), processor)
    yield* view.begins
    const answers = [
      serve(Feed, { news: (news) => Effect.sync(() => view.follower.hear(news)) }),
      serve(Views, { row: ({ key, after }) => view.row(key, after), replay: () => view.replay }),
    ]
    yield* Effect.all([...answers, view.follower.follows], { concurrency: "unbounded", discard: true })
  })
