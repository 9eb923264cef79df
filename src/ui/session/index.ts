/** The entry point for benchmarks: a session, which uses neither a terminal nor the wall clock. */
export { Session } from "./session.ts"
