/** Long synchronous work that its caller can interleave with other work. */

/** A computation that yields every few milliseconds, so that its caller can stay responsive or abandon it. */
export type Interruptible<A> = Generator<void, A>

/** Runs all steps at once. */
export const finish = <A>(steps: Interruptible<A>): A => {
  for (;;) {
    const { done, value } = steps.next()
    if (done === true) return value
  }
}
