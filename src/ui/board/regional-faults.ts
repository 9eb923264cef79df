/** A grid lets the user select a whole region. */
import type { FaultKind } from "#simulator/world"

/** What the keys and clicks for a node do to a region. */
export const regionalFaults: Readonly<Record<string, FaultKind>> = { crash: "power", isolate: "sever" }
