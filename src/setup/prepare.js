/** Runs after an install: compiles the command, and links it so that `npx snowglobe` works in a clone (see .npmrc). */
import { rmSync, symlinkSync } from "node:fs"
import { relative } from "node:path"
import { build, root } from "./build.js"

const link = new URL("../../node_modules/.bin/snowglobe", import.meta.url)
rmSync(link, { force: true })
symlinkSync("../../src/bin/snowglobe", link)
build()
// For an install from a git URL npm runs `prepare` but not `prepack`. INIT_CWD is then the user's project.
if (process.env.npm_lifecycle_event === "prepare" && relative(root, process.env.INIT_CWD ?? root).startsWith(".."))
  await import("./pack.js")
