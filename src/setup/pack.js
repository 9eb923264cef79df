/**
 * Adds the files that only the published package needs: type declarations, and prebuilt scripts for exported pages, because a user may have
 * no bundler.
 */
// `prepack` starts this through `npm run`, which finds the project's own Node even if it was installed a moment ago.
import { execFileSync } from "node:child_process"
import { join } from "node:path"
import { build, root } from "./build.js"

build()
// Emit the declarations without checking types, which `npm run types` does.
const tsc = [
  join(root, "node_modules/typescript/bin/tsc"),
  "-p",
  join(root, "src/setup/declarations.json"),
  "--noCheck",
]
execFileSync(process.execPath, tsc, { stdio: ["ignore", 2, 2] })
const { scenarios } = await import("../../dist/scenarios/index.js")
const { scriptFor } = await import("../../dist/export/page/bundle.js")
for (const scenario of scenarios) await scriptFor(scenario)
