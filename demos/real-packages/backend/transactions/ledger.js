/** The two writes of a ledger. An id goes into the SQL as it is, so it must not come from a user. */
const insert = (id, kind) => `INSERT INTO entries VALUES ('${id}', '${kind}')`

export const schema = "CREATE TABLE entries (id text, kind text)"

export const ledgerOn = (db) => ({
  deposit: (id) => db.query(insert(id, "deposit")),
  transfer: (id) =>
    db.transaction(async (query) => {
      await query(insert(id, "debit"))
      await query(insert(id, "credit"))
    }),
})
