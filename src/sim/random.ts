/** Effect's `Random` for a node. Each draw is keyed by the node and by the cause of the calling fiber. */
import type * as Random from "effect/Random"
import { join, Stream } from "./prng.ts"
import type { Simulation } from "./simulation.ts"

export class NodeRandom implements Random.Random {
  readonly #simulation: Simulation
  readonly #salt: number

  /** `name` is the hash of the node's id. */
  constructor(simulation: Simulation, name: number) {
    this.#simulation = simulation
    this.#salt = join(join(simulation.seed, Stream.random), name)
  }

  #die(): number {
    return join(this.#salt, this.#simulation.runningCause().next()) >>> 0
  }

  nextIntUnsafe(): number {
    const high = this.#die()
    const low = this.#die()
    const magnitude = high * 0x20_0000 + (low >>> 11)
    return (low & 1) === 0 ? magnitude : 0 - magnitude
  }

  nextDoubleUnsafe(): number {
    return this.#die() / 0x1_0000_0000
  }
}
