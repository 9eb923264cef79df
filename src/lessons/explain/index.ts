/** Explanations of systems and designs: a system's overview, and a design's code beside the algorithm that it changes. */
import type { SystemSource } from "./extract.ts"

export { exampleOf } from "./example.ts"
export { type ExplainedSystem, formatCode, formatDesign, formatOverview } from "./format.ts"
export { fileListing, type ListingLine, type ListingStyle, textOf } from "./listing.ts"

/** The overview and the design sources of a built-in system. They are loaded on demand, because most commands do not need them. */
export const loadSource = async (system: string): Promise<SystemSource> =>
  (await import("./sources.ts")).sourceOf(system)
