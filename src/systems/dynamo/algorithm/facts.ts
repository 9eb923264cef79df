/** The facts that nodes and clients record in the trace. The storage helpers report what is on disk. */
import * as Schema from "effect/Schema"
import { Status } from "./messages.ts"

/** A client has read the values `replaces`, and now sends a write in their place. The value null is a delete. */
export const Writing = Schema.TaggedStruct("Writing", {
  key: Schema.String,
  value: Schema.NullOr(Schema.Int),
  replaces: Schema.Array(Schema.Int),
})
/** Under last-write-wins, a coordinator has given a write its wall-clock time, in milliseconds. */
export const Stamped = Schema.TaggedStruct("Stamped", { value: Schema.NullOr(Schema.Int), time: Schema.Number })
/** A node's failure detector has changed its opinion of a member. After a start, it considers all members alive. */
export const Detected = Schema.TaggedStruct("Detected", { member: Schema.String, status: Status })
/** Anti-entropy has changed the siblings of a key, with a row from the node `from`. */
export const Repaired = Schema.TaggedStruct("Repaired", { key: Schema.String, from: Schema.String })
