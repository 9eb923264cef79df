/** What shards and coordinators have done, for the trace, besides what they did to their logs. */
import * as Schema from "effect/Schema"
import { designs, type RingDesign } from "./design.ts"
import { ShardMap } from "./map.ts"
import { Content, Version as RowVersion } from "./row.ts"

const Keys = Schema.Array(Schema.String)
const placements = Object.keys(designs.placement.values) as readonly RingDesign["placement"][]

/** The coordinators' log has it that the map is this, and the work has come to this step. */
export const Published = Schema.TaggedStruct("Published", {
  map: ShardMap,
  placement: Schema.Literals(placements),
  step: Schema.String,
})
/** A shard goes by this map from now on. */
export const Adopted = Schema.TaggedStruct("Adopted", { map: ShardMap })
/** A shard writes in this format from now on, and so many of its rows are still in an older one. */
export const Migrated = Schema.TaggedStruct("Migrated", { format: Schema.Int, left: Schema.Int })
/** A row came to a shard, from a client or from another shard, and this is the version it has there now. */
export const Holds = Schema.TaggedStruct("Holds", { key: Schema.String, version: RowVersion, content: Content })
/** A shard answered for a key, as its owner in an epoch, with a row in this format. */
export const Served = Schema.TaggedStruct("Served", {
  key: Schema.String,
  epoch: Schema.Int,
  wrote: Schema.Boolean,
  format: Schema.Int,
})
/** A shard had so much to do that it did not take on a request. */
export const SentAway = Schema.TaggedStruct("SentAway", {})
/** A shard sent rows to the one that will own them, and that one has them on disk. */
export const Moved = Schema.TaggedStruct("Moved", {
  epoch: Schema.Int,
  to: Schema.String,
  keys: Keys,
  by: Schema.Literals(["copy", "mirror"]),
})
/** A shard let go of what it no longer owns. */
export const Dropped = Schema.TaggedStruct("Dropped", { epoch: Schema.Int, keys: Keys })
/** The log of a shard was replaced, and its rows with it. */
export const Reset = Schema.TaggedStruct("Reset", { lsn: Schema.Int })
