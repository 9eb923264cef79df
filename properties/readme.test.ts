/** The documentation is true: what it says that code says too is made from the code, and what it names exists. */
import { existsSync, globSync } from "node:fs"
import { posix } from "node:path"
import { describe, expect, it } from "vitest"
import { parseFaults, scenarioOf } from "#run"
import { scenarios } from "#scenarios"
import { type FaultKind, faultKinds, strikesOneMessage } from "#world"
import { oneNode } from "../demos/register.ts"
import * as snowglobe from "../src/index.ts"
import { pages, placeOf, read, renewed } from "../src/tools/parts.ts"

const { scripts } = JSON.parse(read("package.json"))
const readme = read("README.md")
const manual = read("demos/README.md")

const linesOf = (text: string): number => text.trimEnd().split("\n").length
const found = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, each = ""]) => each)

/** The headings of a page, as links spell them. */
const anchorsOf = (page: string): readonly string[] =>
  found(read(page), /^#+ (.+)$/gm).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  )

const known = [...scenarios, scenarioOf(oneNode)].map(({ name }) => name)

describe.each([
  ...pages,
  "src/README.md",
  "src/cli/queue/README.md",
  ".github/CONTRIBUTING.md",
  ".github/CHANGELOG.md",
])("%s", (page) => {
  const text = read(page)

  it("is what `npm run readme` makes of it", () => {
    expect(renewed(page)).toBe(text)
  })

  it("links to files and headings that there are", () => {
    const links = found(text, /\]\((?!https?:)([^)]+)\)/g)
    const broken = links.filter((link) => {
      const [file = "", anchor] = link.split("#")
      const to = file === "" ? page : posix.join(posix.dirname(page), file)
      return !existsSync(placeOf(to)) || (anchor !== undefined && !anchorsOf(to).includes(anchor))
    })
    expect(broken).toEqual([])
  })

  it("names scenarios and npm scripts that there are", () => {
    expect(known).toEqual(expect.arrayContaining([...found(text, /npx snowglobe (?:run|shake) ([a-z][\w/-]*)/g)]))
    expect(Object.keys(scripts)).toEqual(expect.arrayContaining([...found(text, /npm run ([a-z:]+)/g)]))
  })
})

describe("the README", () => {
  it("is a page that one reads: 300 lines at most, and its example 40", () => {
    expect(linesOf(readme)).toBeLessThanOrEqual(300)
    expect(linesOf(read("demos/register.ts"))).toBeLessThanOrEqual(40)
  })

  it("names every kind of fault, and what it spells can be parsed", () => {
    const table = readme.slice(readme.indexOf("| network |"), readme.indexOf("## Read a failure"))
    const kinds = (Object.keys(faultKinds) as FaultKind[]).filter((kind) => !strikesOneMessage(kind))
    expect(kinds.filter((kind) => !table.includes(`\`${kind}`))).toEqual([])
    const spelled = found(table, /`(\w+:[^`]+@[^`]+)`/g).map((fault) => fault.replace("\\|", "|"))
    expect(spelled.length).toBeGreaterThan(15)
    for (const fault of spelled) expect(parseFaults(fault), fault).toMatchObject({ _tag: "Success" })
  })
})

describe("the reference", () => {
  it("names every example", () => {
    const examples = globSync("*.ts", { cwd: placeOf("demos/") })
    expect(examples.filter((file) => !manual.includes(`(${file})`))).toEqual([])
  })

  it("names functions that the library has", () => {
    const readyMade = manual.slice(manual.indexOf("### Built-in invariants"), manual.indexOf("### Custom invariants"))
    const events = found(manual, /^\| (`starts`[^|]*)/gm).flatMap((row) => found(row, /`(\w+)`/g))
    const load = manual.slice(manual.indexOf("## Load"), manual.indexOf("## Faults"))
    const underLoad = found(load, /`([a-z]\w+(?:Load|Budget|Figures))`/g)
    const named = [...found(manual, /`([a-z]\w+)\(/g), ...found(readyMade, /^\| `(\w+)`/gm), ...events, ...underLoad]
    expect(named.length).toBeGreaterThan(25)
    const given = ["set", "check", "on"]
    expect(named.filter((name) => !(name in snowglobe || given.includes(name)))).toEqual([])
  })
})
