/** The table "The classes of a node" in the README of each main system matches the sources. */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { topics } from "#systems"
import { filesMatching } from "../support/glob.ts"

/** Classes that are values or small utilities, and not parts of a node. */
const unlisted = ["Poison", "Watermark"]

describe.each(topics.slice(0, 2).flatMap(({ entries }) => entries.map(({ system }) => system.name)))("%s", (name) => {
  const folder = new URL(`../../src/systems/${name}/`, import.meta.url)
  const read = (file: string) => readFileSync(new URL(file, folder), "utf8")
  const files = filesMatching("**/*.ts", folder).filter((file) => !/^(invariants|view|cards)\b/.test(file))
  const classes = files.flatMap((file) =>
    [
      ...read(file).matchAll(/^ *(?:export )?class ([A-Z]\w*)(?:<.*>)?(?: extends ([\w.]+))?(?: implements \w+)? \{/gm),
    ].map(([, name = "", base]) => ({ name, base, file })),
  )
  const [, section = ""] = /^## The classes of a node$(.*?)^## /ms.exec(read("README.md")) ?? []
  const cells = section.split("\n").flatMap((row) => row.split("|")[2]?.trim().match(/^\[.*/) ?? [])

  it("lists every class, with its file", () => {
    const links = classes.flatMap(({ name, file }) => (unlisted.includes(name) ? [] : `[${name}](${file})`))
    expect(new Set(cells.flatMap((cell) => cell.split(" → ")))).toEqual(new Set(links))
  })

  it("lists the extensions in the order in which they are applied", () => {
    const combined = files.flatMap((file) =>
      [...read(file).matchAll(/= combine\(([^)]+)\)/g)].map(([, names = ""]) => names.match(/\w+/g)?.join(" → ")),
    )
    // A table does not repeat the classes of another system.
    const isOwn = (base?: string) => classes.some(({ name }) => name === base)
    const inherited = classes.flatMap(({ name, base }) => (isOwn(base) ? `${base} → ${name}` : []))
    const listed = cells.filter((cell) => cell.includes("→")).map((cell) => cell.replace(/\[(\w+)\]\(.*?\)/g, "$1"))
    expect(listed.toSorted()).toEqual([...combined, ...inherited].toSorted())
  })
})
