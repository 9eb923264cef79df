/** General helpers that several layers use, and that neither JavaScript nor Effect has. */

export { copyPlainData } from "./copy.ts"
export { deepEqual, derived, memoized } from "./equality.ts"
export { finish, type Interruptible } from "./interruptible.ts"
export { clamp, range } from "./numbers.ts"
