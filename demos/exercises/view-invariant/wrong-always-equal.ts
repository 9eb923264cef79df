/** A wrong attempt: the view has every event at every moment. */
import { check } from "./system.ts"

export default check(({ moments }) => moments.every(({ log, view }) => view === log))
