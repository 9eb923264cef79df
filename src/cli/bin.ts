/** The entry point of the command, after the check of Node's version. It sets the time zone and the compile cache before it loads anything else. */
import { enableCompileCache } from "node:module"
import { withCachedResolution } from "./load/resolution-cache.ts"
import { printPrebuilt } from "./prebuilt.ts"

process.env.NODE_ENV ??= "production"
// Simulated nodes must see the same local time on every machine.
process.env.TZ = "UTC"
// Cached code loads in two thirds of the time. Worker processes inherit the cache through the environment.
const { directory } = enableCompileCache()
if (directory !== undefined) process.env.NODE_COMPILE_CACHE ??= directory
if (await printPrebuilt(process.argv.slice(2))) process.exit(0)
const { exitAfterOutput, ownProcess } = await withCachedResolution(() => import("./process/ownership.ts"))
ownProcess({ isWorker: false })
const { main } = await withCachedResolution(() => import("./main.ts"))
await exitAfterOutput(await main(process.argv.slice(2)))
