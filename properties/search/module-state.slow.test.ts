/** Tests that mutable module-level state is detected in a system's source, without false positives. */
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { holds } from "#search/testing"
import { scenarioOf } from "#simulator/run"
import { moduleStateIn } from "../../src/search/module-state.ts"
import { runCliInline, runCliJson } from "../cli/run-cli.ts"
import { badge } from "../support/fixtures/badge.ts"

const found = (...lines: readonly string[]) =>
  moduleStateIn(lines.join("\n"), ["shop"]).map(({ name, line }) => `${name}:${line}`)
const shop = (uses: string) =>
  `export const shop = defineSystem({ name: "shop", nodes: { server: () => { ${uses} } } })`

describe("module-level state", () => {
  it.each([
    ["a map", "const seen = new Map<string, { at: Date }>()", "if (!seen.has(id)) seen.set(id, 1)"],
    ["a set with a type", "const seen: Set<() => void> = new Set()", "remember(seen, id)"],
    ["a list", "export const seen: string[] = []", "seen.push(id); return seen.length"],
    ["a record", "const seen: Record<string, number> = {}", "seen[id] ??= 1; return seen[id]"],
    ["a number", "let seen = 0", "const id = seen++"],
    ["a number in a template", "let seen = 0", `return \`o\${seen++}\``],
    ["a number in a template that starts a line", "let seen = 0", `return [\n  \`\${seen++}\`]`],
    ["a set that is spread", "const seen = new Set()", "seen.add(id); return [...seen]"],
    ["a cell", "const seen = Ref.makeUnsafe(0)", "return Ref.get(seen)"],
    ["a cell that an effect made", "const seen = Effect.runSync(Ref.make<number>(0))", "return Ref.get(seen)"],
  ])("is detected: %s", (_, declared, uses) => {
    expect(found("/* let it = 0 */", declared, shop(uses))).toEqual(["seen:2"])
    expect(found(declared, `const use = () => { ${uses} }`, shop("use()"))).toEqual(["seen:1"])
  })

  it.each([
    ["a table", "const known = new Map([[1, 2]])", shop("known.get(1)")],
    [
      "a table that is filled beside it",
      "const known: number[] = []\nfor (const n of all) known.push(n)",
      shop("known[1]"),
    ],
    ["a constant", "const known: readonly string[] = []", shop("use(known)")],
    ["an effect that makes a cell", "const known = Ref.make(0)", shop("yield* known")],
    ["what a text names", "let known = 0", shop('say("known = 1", `known++`); // known = 1')],
    ["the text around an expression", "let known = 0", shop(`say(\`known++ \${id} known = 1\`)`)],
    ["a property with its name", "let known = 0", shop("other.known++; return [...other.known]")],
    ["a variable inside", "const known = 1", shop("let inner = 0; inner++; return inner")],
    [
      "a test that counts its runs",
      "let known = 0",
      `${shop("")}\ntest("shop", () => { known = known + 1; holds(shop) })`,
    ],
    ["a test that listens", "const known = []", `${shop("void known.push(1)")}\ntest("shop", () => expect(known))`],
    ["another system's", `let known = 0\nconst other = defineSystem({ name: "other", x: () => ++known })`, shop("")],
  ])("is not reported for: %s", (_, declared, uses) => {
    expect(found(declared, uses)).toEqual([])
  })

  it("turns a pass into unknown, even if no run differs", async () => {
    const load = ["--load", fileURLToPath(new URL("../support/fixtures/badge.ts", import.meta.url))]
    const warning = /`badges` \(badge\.ts:10\) is defined outside the nodes: it survives crashes/
    const { code, out } = await runCliInline("shake", "badge/storm", "--runs", "40", "--jobs", "1", ...load)
    expect({ code, out: out.replace(/\s+/g, " ") }).toEqual({ code: 2, out: expect.stringMatching(warning) })
    await expect(holds(badge, { numRuns: 20 })).rejects.toThrow(warning)
    await holds(badge, { numRuns: 20, unknown: "allow" })
    expect(scenarioOf(badge).file).toMatch(/badge\.ts$/)
  })

  it("prevents a pass if the script gives a different result after other runs", async () => {
    const load = ["--load", fileURLToPath(new URL("../support/fixtures/badge.ts", import.meta.url))]
    const { code, json, err } = await runCliJson("shake", "visits/storm", "--runs", "20", "--jobs", "2", ...load)
    expect({ code, verdict: json.verdict }).toEqual({ code: 4, verdict: "unknown" })
    expect(err.join()).toMatch(/the same input gives a different result after other runs.*`visits` \(badge\.ts:11\)/)
  })
})
