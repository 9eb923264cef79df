/** The built package exports what the reference documents, and its main entry point loads only what a user's test needs. */
import { execFileSync } from "node:child_process"
import { describe, expect, it } from "vitest"
import { publicModules } from "../tools/docs/api.ts"

const root = new URL("../..", import.meta.url)
const modules = publicModules()
const entryPoints = modules.filter(({ name }) => name.startsWith("snowglobe"))
const namespaces = modules.filter((module) => !entryPoints.includes(module))

/** Runs an ES module in a new process, in which `snowglobe` is the built package. Returns the JSON that it prints. */
const evaluate = (code: string) =>
  JSON.parse(execFileSync(process.execPath, ["--input-type=module", "--eval", code], { cwd: root, encoding: "utf8" }))

describe("the built package", () => {
  it("exports exactly the documented values", () => {
    const built = evaluate(`
      const names = {}
      for (const name of ${JSON.stringify(modules.map(({ name }) => name))})
        names[name] = Object.keys((await import("snowglobe"))[name] ?? (await import(name)))
      console.log(JSON.stringify(names))`)
    for (const { name, exports } of modules) {
      const values = exports.filter(({ isType }) => !isType).map((each) => each.name.replace(`${name}.`, ""))
      const nested = name === "snowglobe" ? namespaces.map((each) => each.name) : []
      expect(built[name].toSorted(), name).toEqual([...values, ...nested].toSorted())
    }
  })

  it("loads no built-in system, scenario, lesson, history checker or UI for `defineSystem` and `holds`", () => {
    const loaded: readonly string[] = evaluate(`
      const urls = []
      const { registerHooks } = await import("node:module")
      registerHooks({ load: (url, context, next) => (urls.push(url), next(url, context)) })
      const { defineSystem, holds } = await import("snowglobe")
      console.log(JSON.stringify(urls))`)
    const dist = new URL("dist/", root).href
    const folders = loaded.flatMap((url) =>
      url.startsWith(dist)
        ? (/^(?:simulator\/\w+|search\/(?:report|testing)|\w+)(?=\/)/.exec(url.slice(dist.length)) ?? [])
        : [],
    )
    const simulator = ["consistency", "kernel", "kit", "run", "text", "util", "world"].map(
      (layer) => `simulator/${layer}`,
    )
    const needed = ["api", "search", "search/report", "search/testing", ...simulator]
    expect([...new Set(folders)].filter((folder) => folder !== "_virtual").toSorted()).toEqual(needed)
    expect(loaded.filter((url) => /\/node_modules\/(ink|react)\//.test(url))).toEqual([])
  })

  it.each(["snowglobe", "snowglobe/node", "snowglobe/lessons", "snowglobe/systems"])(
    "wraps the timers when %s is imported, before later modules can copy them",
    (name) => {
      const code = `const real = setTimeout; await import("${name}"); console.log(setTimeout !== real)`
      expect(evaluate(code)).toBe(true)
    },
  )
})
