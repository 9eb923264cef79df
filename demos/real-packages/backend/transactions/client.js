/** An instance of the ledger service, with its own pool. */
import { ledgerOn } from "./ledger.js"
import { connect } from "./libraries.js"

export default ({ design }) => {
  let db
  const write = (name) => async (_, id) => {
    try {
      db ??= await connect(design.library, design.timeout, "postgres://app@db/ledger")
      await ledgerOn(db)[name](id)
    } catch (error) {
      // Drizzle wraps the driver's error, which says what happened.
      throw error.cause instanceof Error ? error.cause : error
    }
  }
  return { deposit: write("deposit"), transfer: write("transfer") }
}
