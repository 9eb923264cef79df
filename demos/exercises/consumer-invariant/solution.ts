/** A solution: no acknowledged deposit is missing, and none counts twice. A deposit that is only received may count or not. */
import { check } from "./system.ts"

export default check(({ balance, received, acknowledged }) => acknowledged <= balance && balance <= received)
