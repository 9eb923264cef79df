/** The dashboard's state for the terminal UI. */
import { held, listen, type NodePicture, type Picture, type PictureContext, pictureOf } from "#kit"
import type { Entry } from "#world"
import { Dashboard, told } from "./collector.ts"
import type { ServerRow } from "./protocol.ts"

const urgency = { silent: 2, busy: 1, well: 0 }
/** Sorts servers by urgency, the worst first. */
const worstFirst = (one: ServerRow, other: ServerRow): number =>
  urgency[other.is] - urgency[one.is] || other.processor - one.processor || other.own - one.own

export class DashboardPicture implements Picture {
  readonly #context: PictureContext
  readonly #usual: Picture
  readonly #listens: (entry: Entry) => void
  #rows: ReadonlyMap<string, ServerRow>

  constructor(
    context: PictureContext,
    usual = pictureOf(() => undefined, {}, undefined, [])(context),
    rows: ReadonlyMap<string, ServerRow> = new Map(),
  ) {
    this.#context = context
    this.#usual = usual
    this.#rows = rows
    this.#listens = listen(held(Dashboard), context.name, ({ key, value }) => {
      if (value !== undefined) this.#rows = new Map(this.#rows).set(key, value)
    })
  }

  rows(): readonly ServerRow[] {
    return [...this.#rows.values()].sort(worstFirst)
  }

  see(entry: Entry): void {
    this.#usual.see(entry)
    this.#listens(entry)
  }

  node(index: number): NodePicture | undefined {
    const usual = this.#usual.node(index)
    const isShown = usual?.holds?.some(({ name }) => name === Dashboard.shows.name) === true
    const things = this.rows().map((row) => {
      return { key: row.server, words: told(row), is: row.is === "well" ? "kept" : "wrong", since: 0 } as const
    })
    return isShown ? { ...usual, holds: [{ name: Dashboard.shows.name, as: "list", things }] } : usual
  }

  lag(): number {
    return 0
  }

  headline(): string {
    const ill = this.rows().filter(({ is }) => is !== "well")
    return ill.length === 0 ? "" : `${ill.map(({ server, is }) => `${server} is ${is}`).join(", ")}.`
  }

  copy(): Picture {
    return new DashboardPicture(this.#context, this.#usual.copy(), this.#rows)
  }
}
