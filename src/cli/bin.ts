/** The command in a Node that is new enough. Nothing is loaded before local times are the same everywhere, and compiled code is kept. */
import { enableCompileCache } from "node:module"

process.env.NODE_ENV ??= "production"
// What a node takes for its local time is the same on every machine.
process.env.TZ = "UTC"
// What was compiled once is loaded in two thirds of the time, also by the processes that shake in parallel.
const { directory } = enableCompileCache()
if (directory !== undefined) process.env.NODE_COMPILE_CACHE ??= directory
const { guard } = await import("./process/events.ts")
guard()
const { main } = await import("./main.ts")
await main(process.argv.slice(2))
