/** Compiles what the command runs. Whoever interrupts it finds what was there before: a build takes its place when it is whole. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs"
import { isAbsolute, join } from "node:path"
import { build } from "rolldown"
import { built, isBuiltOf, root, sources, stamp } from "./build.js"

const scratch = join(root, "node_modules/.snowglobe")
/** How long after its last change a build that is not whole is taken for abandoned, in milliseconds. */
const leftAfter = 600_000

/** A package as one finds it: each module by itself, beside the libraries of whoever uses it. */
const modules = {
  input: {
    index: "src/index.ts",
    "cli/bin": "src/cli/bin.ts",
    "cli/worker": "src/cli/worker.ts",
    "cli/watcher": "src/cli/watcher.ts",
    // What the scripts of pages are put together from.
    "export/page/index": "src/export/page/index.ts",
    "export/page/node": "src/export/page/node.ts",
  },
  external: (id) => !/^[.#]/.test(id) && !isAbsolute(id),
  treeshake: false,
  output: { preserveModules: true, preserveModulesRoot: "src" },
}

/** The command with all its libraries in a few files, which load in a fifth of the time. Only a clone uses it: it is not packed. */
const bundle = {
  input: { bin: "src/cli/bin.ts", worker: "src/cli/worker.ts" },
  external: ["react-devtools-core", "rolldown", /^tsx\//],
  output: { minify: { mangle: { keepNames: true } }, chunkFileNames: "[name].js" },
}

const wanted = sources()
mkdirSync(scratch, { recursive: true })
const fresh = mkdtempSync(join(scratch, "build-"))
for (const [folder, { output, ...options }] of [
  ["", modules],
  ["bundle", bundle],
])
  await build({
    ...options,
    cwd: root,
    platform: "node",
    logLevel: "warn",
    resolve: { conditionNames: ["snowglobe-source", "import", "node"] },
    output: { ...output, dir: join(fresh, folder) },
  })
writeFileSync(join(fresh, stamp), wanted)
// Somebody else may have been faster.
if (!isBuiltOf(wanted)) {
  if (existsSync(built)) renameSync(built, join(fresh, "before"))
  renameSync(fresh, built)
}
rmSync(join(built, "before"), { recursive: true, force: true })
// What interrupted builds have left, and nobody is at any more.
for (const name of readdirSync(scratch)) {
  const left = join(scratch, name)
  if (Date.now() - statSync(left).mtimeMs > leftAfter) rmSync(left, { recursive: true, force: true })
}
