/** Assertions: what a method of an algorithm relies on, checked where it relies on it. */

class AssertionError extends Error {
  override readonly name = "AssertionError"
}

/**
 * Throws unless `condition` is true. That is a defect of the node: it ends the run, which violates `no-defects`.
 *
 * Assert only what the node's own code guarantees, under every design and every fault. What depends on the protocol being
 * correct belongs in an invariant, because a flawed design must keep running until its invariant shows the damage.
 *
 * @example
 * assert(entry.lsn === this.last + 1, "a log has no gaps")
 */
export function assert(condition: boolean, reliedOn: string): asserts condition {
  if (!condition) throw new AssertionError(`expected that ${reliedOn}`)
}
