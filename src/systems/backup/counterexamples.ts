/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- backup` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {}
