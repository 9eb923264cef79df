/** `list`: the overview, the page of a system, and whether the verdict shown for each scenario is correct. */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { scenarios, systems } from "#systems"
import { groups } from "../../../src/cli/commands/list.ts"
import { listJson } from "../../../src/cli/output/json.ts"
import { formatOverview, formatSystem, scenariosOf } from "../../../src/cli/output/listing.ts"
import { runCli, runCliJson } from "../run-cli.ts"

const all = listJson(scenarios, systems)
const flat = (text: string): string => text.replace(/\s+/g, " ")

describe("list", () => {
  it("shows every scenario once, with its mark", () => {
    const lines = formatOverview(all, groups, 120)
    const shown = lines.flatMap((line) => line.match(/[✔✗*] \S+\/\S+/g) ?? [])
    expect(shown.map((each) => each.slice(2)).sort()).toEqual(scenarios.map(({ name }) => name).sort())
    expect(shown).toEqual(
      expect.arrayContaining(["* replication/lost-write", "✔ replication/failover", "✗ replication/split-brain"]),
    )
  })

  it("shows a loaded system", async () => {
    const { out } = await runCli(
      "list",
      "--load",
      fileURLToPath(new URL("../../support/fixtures/foreign-text.ts", import.meta.url)),
    )
    expect(out).toMatch(/LOADED SYSTEMS[\s\S]*✔ wide\/storm/)
  })

  it.each([50, 80, 120])("fits %i columns without losing text", (width) => {
    for (const system of all.systems) {
      const own = scenariosOf(all.scenarios, system.name)
      const lines = formatSystem(system, own, width)
      expect([...lines, ...formatOverview(all, groups, width)].filter((line) => line.length > width)).toEqual([])
      const values = system.designs.flatMap((design) => design.values)
      const texts = [system, ...system.invariants, ...system.parameters, ...values].map((each) => each.description)
      const page = flat(lines.join(" "))
      for (const text of [...texts, ...own.map(({ summary }) => summary)]) expect(page).toContain(flat(text))
    }
  })
})

describe("list SYSTEM", () => {
  it("shows what a design violates, and the ranges of parameters", async () => {
    const page = flat((await runCli("list", "replication")).out)
    expect(page).toMatch(/✗ local [^✔✗]* Violates acknowledged-writes-survive/)
    expect(page).toContain("nodes (3 to 5, default 3)")
  })

  it("leaves the further violations of a design, and the invariants that do not apply, to explain", async () => {
    const page = flat((await runCli("list", "ring")).out)
    expect(page).not.toMatch(/Can also break|does not apply/)
    expect(page).toMatch(/✗ doubling [^✔✗]* Can break/)
    expect((await runCli("explain", "ring", "check=cached")).out).toContain("CAN ALSO BREAK")
  })

  it("restricts --json to that system", async () => {
    const { json } = await runCliJson("list", "list")
    expect(json).toMatchObject({
      systems: [{ name: "list" }],
      scenarios: [{ name: "list/trim-race" }, { name: "list/storm" }],
    })
  })
})

// fingerprints.tsv has the verdict of each scripted run. every-scenario.slow.test.ts checks that it is up to date.
const fingerprints = readFileSync(new URL("../../systems/scenarios/fingerprints.tsv", import.meta.url), "utf8").split(
  "\n",
)

it.each(scenarios)("the scripted run of $name ends as its mark says", ({ name, expects, needsFault }) => {
  const [, , verdict] = fingerprints.find((line) => line.startsWith(`${name}\t`))?.split("\t") ?? []
  expect(verdict).toBeDefined()
  expect(verdict === "violated").toBe(expects === "violated" && needsFault !== true)
  if (needsFault) expect(expects).toBe("violated")
})
