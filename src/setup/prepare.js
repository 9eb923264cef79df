/** Runs after an install, and compiles the command. */
import { relative } from "node:path"
import { build, root } from "./build.js"

build()
// For an install from a git URL npm runs `prepare` but not `prepack`. INIT_CWD is then the user's project.
if (process.env.npm_lifecycle_event === "prepare" && relative(root, process.env.INIT_CWD ?? root).startsWith(".."))
  await import("./pack.js")
