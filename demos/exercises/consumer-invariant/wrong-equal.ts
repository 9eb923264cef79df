/** A wrong attempt: the balance is exactly the sum of the acknowledged deposits. */
import { check } from "./system.ts"

export default check(({ balance, acknowledged }) => balance === acknowledged)
