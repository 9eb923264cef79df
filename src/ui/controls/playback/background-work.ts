/** A long computation that runs in slices between frames, so that the UI stays responsive. */
import type { Interruptible } from "#simulator/util"

/** The length of a slice in milliseconds, which is how long a key may have to wait. */
const sliceMillis = 8

/** The number of steps in one frame if there is no clock. */
const sliceSteps = 10

export class SlicedComputation<A> {
  /** Undefined until the computation has finished. */
  result: A | undefined
  /** The wall time at which its first slice ended, in milliseconds. */
  startedAt: number | undefined
  #steps: Interruptible<A> | undefined

  constructor(steps: Interruptible<A>) {
    this.#steps = steps
  }

  get isWorking(): boolean {
    return this.#steps !== undefined
  }

  step(): void {
    const next = this.#steps?.next()
    if (next?.done !== true) return
    this.result = next.value
    this.#steps = undefined
  }

  /** Computes one slice. `now` is the wall clock in milliseconds. */
  work(now: (() => number) | undefined): void {
    if (now === undefined) {
      for (let steps = 0; this.isWorking && steps < sliceSteps; steps++) this.step()
      return
    }
    const deadline = now() + sliceMillis
    while (this.isWorking && now() < deadline) this.step()
    this.startedAt ??= now()
  }
}
