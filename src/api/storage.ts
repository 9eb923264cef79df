/**
 * The state of a node: a value, a table or a log on its disk, or a table in its memory.
 *
 * Declare storage at the top level of the file, so that invariants can refer to it. Open it with `yield*` when the node starts.
 * It is a defect to open a file that is already open.
 */
export { type Durable, durable, type Journal, journal, memory, type Table, table } from "#simulator/kit"
