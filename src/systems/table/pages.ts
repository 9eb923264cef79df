/** A pure cost model of reads and writes, in pages. A table and its indexes are B-trees (Bayer and McCreight 1972). */

/** Rows in a page of the table, and keys in a page of an index. */
const rowsInPage = 100
const keysInPage = 200

/** The time for a sequential and for a random page access, in milliseconds. */
export const pageTime = { next: 0.04, any: 0.5 } as const

/** The height of an index over `rows` rows, in pages. */
const levels = (rows: number): number => {
  let count = 1
  for (let reach = keysInPage; reach < rows; reach *= keysInPage) count++
  return count
}

interface Effort {
  readonly pages: number
  readonly millis: number
}

const anywhere = (pages: number): Effort => ({ pages, millis: pages * pageTime.any })

/** The cost of a full table scan. */
export const scan = (rows: number): Effort => {
  const pages = Math.ceil(rows / rowsInPage)
  return { pages, millis: pages * pageTime.next }
}

/** The cost of an index lookup, including the table page that it points to. */
export const search = (rows: number): Effort => anywhere(levels(rows) + 1)

/** The cost of writing `rows` rows to the table and to each index. */
export const write = (rows: number, indexes: number): Effort => anywhere(rows * (1 + indexes))
