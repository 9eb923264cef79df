/** The slow counterpart of built-ins.test.ts. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { runs } from "../../support/thorough/scale.ts"
import { observe, onlyTheFirst } from "./built-ins.fixtures.ts"

describe("a change to a built-in object", () => {
  const owners = ["Array.prototype", "BigInt.prototype", "Reflect", "Math", "Date", "JSON", "Buffer", "Error", "crypto"]
  const inModules = ["net.Socket.prototype", "http.ServerResponse.prototype", "events.prototype", "zlib", "crypto"].map(
    (path) => path.replace(/^\w+/, 'require("$&")'),
  )
  const ways = {
    assignment: (owner: string, key: string, value: string) => `${owner}.${key} = ${value}`,
    definition: (owner: string, key: string, value: string) =>
      `Object.defineProperty(${owner}, "${key}", { value: ${value} })`,
    alias: (owner: string, key: string, value: string) => `Object.assign(${owner}, { ["${key}"]: ${value} })`,
  }
  const times = {
    "while the module loads": (code: string) => [code, ""],
    "after an await": (code: string) => [`Promise.resolve().then(() => setImmediate(() => { ${code} }))`, ""],
    "in a request": (code: string) => ["", code],
  }
  const anyOf = <A extends object>(options: A) => fc.constantFrom(...(Object.keys(options) as (keyof A)[]))

  it("belongs to its process, or is refused with its name and file", () =>
    fc.assert(
      fc.asyncProperty(
        fc.constantFrom(...owners, ...inModules),
        anyOf(ways),
        anyOf(times),
        async (owner, way, time) => {
          const [setup = "", handler] = times[time](ways[way](owner, "added", "() => 1"))
          const { first, file } = await observe(`"added" in ${owner}`, setup, handler)
          const mayBeRefused =
            time === "in a request" && (way === "alias" || (way === "assignment" && /\)(\.prototype)?$/.test(owner)))
          if (mayBeRefused && typeof first === "string") expect(first).toContain(`.added at ${file}: `)
          else expect(first).toEqual(onlyTheFirst)
          expect(new Function("require", `return "added" in ${owner}`)(process.getBuiltinModule)).toBe(false)
        },
      ),
      { numRuns: runs(12) },
    ))
})
