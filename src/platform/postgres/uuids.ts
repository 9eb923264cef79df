/** The thread of a `setup` function needs only this of a dump, and would otherwise load the whole simulator. */

/** Matches the UUIDs of the versions that come from a clock or from random numbers. */
export const generatedUuids = /\b[\da-f]{8}-[\da-f]{4}-[147][\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}\b/g
