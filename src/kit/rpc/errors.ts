/** The typed errors that the kit itself knows: each decides how an operation ends, or whom a client asks next. */
import * as Schema from "effect/Schema"

/** This node does not lead and has not carried out the request; `leader` is who does, as far as it knows. */
export class NotLeader extends Schema.TaggedError<NotLeader>()("NotLeader", { leader: Schema.NullOr(Schema.String) }) {}

/** It did not happen and never will. */
export class Refused extends Schema.TaggedError<Refused>()("Refused", { reason: Schema.String }) {}

/** Nobody can say whether it happened. */
export class Unknown extends Schema.TaggedError<Unknown>()("Unknown", { reason: Schema.String }) {}
