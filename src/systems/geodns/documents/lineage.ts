/** Which change took the place of which, as the regions that made them say; and whether a change lives on in what can be seen. */
import { facts, type Watch } from "#kit"
import { Made } from "../protocol.ts"
import type { Shown } from "./model.ts"

/** The changes that a document shows. */
export const seenIn = ({ ops }: Shown): ReadonlySet<string> => new Set(Object.values(ops).flat())

export class Lineage {
  readonly #made = new Map<string, Made>()
  readonly #successors = new Map<string, string[]>()

  constructor(on: Watch["on"]) {
    on(facts(Made), (made) => {
      // A region that starts again says so again.
      if (this.#made.has(made.op)) return
      this.#made.set(made.op, made)
      for (const before of made.replaces) {
        const successors = this.#successors.get(before)
        if (successors === undefined) this.#successors.set(before, [made.op])
        else successors.push(made.op)
      }
    })
  }

  of(op: string): Made | undefined {
    return this.#made.get(op)
  }

  /** Whether a change can be seen among these, or one that took its place; what was taken out must not be seen. */
  livesOn(op: string, seen: ReadonlySet<string>): boolean {
    const made = this.#made.get(op)
    if (made?.undo === true) return !made.replaces.some((before) => seen.has(before))
    if (seen.has(op)) return true
    return (this.#successors.get(op) ?? []).some(
      (next) => this.#made.get(next)?.undo === true || this.livesOn(next, seen),
    )
  }
}
