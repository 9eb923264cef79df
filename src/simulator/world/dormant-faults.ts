/** A fault counts only where it acts. Until then it is dormant, like a disk fault of a node that does no I/O. */
import type { Fault } from "./fault-kinds.ts"

/** The active faults of a node or a disk that have had no effect yet. */
export class DormantFaults {
  readonly #onEffect = new Map<Fault, () => void>()

  add(fault: Fault, onEffect: () => void): void {
    this.#onEffect.set(fault, onEffect)
  }

  delete(fault: Fault): void {
    this.#onEffect.delete(fault)
  }

  count(matches: (fault: Fault) => boolean): number {
    return [...this.#onEffect.keys()].filter(matches).length
  }

  /** Reports that the matching faults have had an effect. */
  fire(matches: (fault: Fault) => boolean): void {
    for (const [fault, onEffect] of this.#onEffect) {
      if (!matches(fault)) continue
      this.#onEffect.delete(fault)
      onEffect()
    }
  }
}
