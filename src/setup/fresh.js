/** The build copies this file to `dist`, where every entry point imports it. In a clone, it refuses to load an old build. */
const { existsSync } = globalThis.process?.getBuiltinModule?.("node:fs") ?? {}
const builder = "../src/setup/build.js"

if (existsSync?.(`${import.meta.dirname}/${builder}`)) {
  const { isUpToDate, isWritable, root } = process.getBuiltinModule("node:module").createRequire(import.meta.url)(
    builder,
  )
  if (!isUpToDate() && isWritable()) {
    const line = `snowglobe: src has changed since the last build; run npm run prepare in ${root}`
    // Vitest reports an exit as a crash of its worker.
    if (globalThis.__vitest_worker__) throw Object.assign(new Error(line), { stack: line })
    console.error(line)
    process.exit(3)
  }
}
