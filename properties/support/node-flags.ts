/**
 * The flags of a process that runs many simulations from the sources. Runs allocate many short-lived objects, so a larger young generation
 * saves collections. The tests keep every core busy, so the collector's threads would only wait for each other.
 */
export const nodeFlags = ["--conditions=snowglobe-source", "--min-semi-space-size=32", "--single-threaded-gc"]
