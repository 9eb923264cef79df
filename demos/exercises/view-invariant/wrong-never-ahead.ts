/** A wrong attempt: the view is never ahead of the log. */
import { check } from "./system.ts"

export default check(({ moments }) => moments.every(({ log, view }) => view <= log))
