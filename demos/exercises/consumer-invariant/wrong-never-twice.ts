/** A wrong attempt: no deposit counts twice. */
import { check } from "./system.ts"

export default check(({ balance, received }) => balance <= received)
