import { globSync, readFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { defaultExclude, defineConfig } from "vitest/config"

/** The files that contain only slow tests. Vitest would import them just to skip their tests, so the fast tier excludes them. */
const slowFiles = (): string[] =>
  globSync("**/*.test.ts", { cwd: import.meta.dirname }).filter((file) =>
    readFileSync(join(import.meta.dirname, file), "utf8").startsWith("// @module-tag slow"),
  )

export default defineConfig({
  root: import.meta.dirname,
  ssr: { resolve: { conditions: ["snowglobe-source"] } }, // subpath imports resolve to src, here and in worker threads
  test: {
    include: ["**/*.test.{ts,tsx}", "../demos/*.test.ts", "../demos/{tutorial/final,property-based}/*.test.ts"],
    exclude: [...defaultExclude, ...(process.argv.includes("!slow") ? slowFiles() : [])],
    tags: [{ name: "slow", description: "Runs in `npm run test:slow`, and not in `npm test`." }],
    globalSetup: "build.ts",
    setupFiles: "setup.ts",
    reporters: ["default", "./cpu-reporter.ts"],
    // Child processes of the command-line tests share a compile cache.
    env: { TZ: "UTC", NODE_COMPILE_CACHE: join(tmpdir(), "node-compile-cache") },
    // Node loads the sources directly, which runs a third faster than Vite's transformed code. Runs allocate many
    // short-lived objects, so a larger young generation saves collections.
    execArgv: ["--conditions=snowglobe-source", "--min-semi-space-size=32"],
    // Effect's examples are TypeScript inside a package, which Node refuses to load, so Vite inlines them.
    server: { deps: { external: [/\/src\/.*\.ts$/], inline: [/\/ai-docs\//] } },
    maxWorkers: "100%",
    // Workers are reused between files, because loading and compiling is most of the cost of a small file.
    isolate: false,
    testTimeout: 300_000,
    hookTimeout: 300_000,
  },
})
