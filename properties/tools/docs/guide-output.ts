/** The output that the tutorial and the page on property-based testing show. It comes from real runs, which take seconds. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { holds } from "#search/testing"
import type { Input, Scenario } from "#simulator/run"
import { wrap } from "#simulator/text"
import { pageUrl, read, withSection } from "./sections.ts"

type System = Scenario["parts"][string]["system"]

/** An edit of the tutorial's first version: the text to replace, and its replacement. */
export type Edit = readonly [from: string, to: string]

const fenced = (text: string): string => `\`\`\`text\n${text}\n\`\`\``

const testEditedCopy = async (edits: readonly Edit[]): Promise<string | undefined> => {
  const edited = edits.reduce((code, [from, to]) => {
    if (!code.includes(from)) throw new Error(`The tutorial's system does not contain ${from}.`)
    return code.replace(from, to)
  }, read("demos/guide/tutorial/first/invoices.ts"))
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "snowglobe-tutorial-")))
  const file = join(folder, "invoices.ts")
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }')
  writeFileSync(
    file,
    edited.replace(/ from "(.+)"$/gm, (_, name) => ` from "${import.meta.resolve(name)}"`),
  )
  // Freeze the clock, because the report includes the search time, and a different time could change the line breaks.
  const { now } = performance
  performance.now = () => 0
  try {
    const { invoices }: { invoices: System } = await import(pathToFileURL(file).href)
    await holds(invoices, { seed: 1 })
    return undefined
  } catch (error) {
    return (error as Error).message
      .replace(/ \(0 ms\)| after 0 ms/, "")
      .replaceAll(file, "invoices.ts")
      .replace(/sg1\.[\w-]+/g, "sg1.…")
      .replace(/--load \S+/g, "--load invoices.ts")
  } finally {
    performance.now = now
    rmSync(folder, { recursive: true })
  }
}

const failures = new Map<string, Promise<string | undefined>>()

/** Runs the tutorial's test on an edited copy of its system, once. Returns the error message, or undefined if the test passes. */
export const failureAfter = (...edits: readonly Edit[]): Promise<string | undefined> => {
  const key = JSON.stringify(edits)
  const message = failures.get(key) ?? testEditedCopy(edits)
  failures.set(key, message)
  return message
}

const failure = async (...edits: readonly Edit[]): Promise<string> => {
  const message = await failureAfter(...edits)
  if (message === undefined) throw new Error(`The tutorial's test passes after ${JSON.stringify(edits)}.`)
  return message
}

/** The tutorial's fix. */
export const fix: Edit = [", { sync: false }", ""]

/**
 * Returns the error message after introducing a mistake into the tutorial's corrected system. A report is cut after its
 * section WHAT, which names the mistake.
 */
const mistake =
  (...edits: readonly Edit[]) =>
  async (): Promise<string> => {
    const [head = ""] = (await failure(fix, ...edits)).split(/\n(?= (?!WHAT)[A-Z]{3,} |fast-check)/)
    return fenced(head.includes("\n") ? head : wrap(head, 120).join("\n"))
  }

const shrinking = async (): Promise<string> => {
  const demo: { findAndShrink: () => Promise<Record<string, Input>> } = await import(
    pageUrl("demos/guide/property-based/properties.ts").href
  )
  const rows = Object.entries(await demo.findAndShrink()).map(
    ([name, { operations, faults }]) => `| \`${name}\` | ${operations.length} | ${faults.length} |`,
  )
  return ["| Input | Operations | Faults |", "|---|---|---|", ...rows].join("\n")
}

const outputs: Readonly<Record<string, Readonly<Record<string, () => Promise<string>>>>> = {
  "demos/guide/writing-a-system.md": {
    report: async () => fenced(await failure()),
    "async-handler": mistake([
      "next: Effect.fn(function* () {",
      "next: async () => 1, unused: Effect.fn(function* () {",
    ]),
    "missing-handler": mistake(["next: Effect.fn", "nxet: Effect.fn"]),
    "wrong-type": mistake(["return 2 * count + index + 1", "return String(count)"]),
    "module-state": mistake(["const server =", "let total = 0\nconst server ="], ["issued.value", "total++"]),
    "never-checked": mistake(["check(!seen.has(response),", "if (seen.has(response)) check(false,"]),
    "unknown-node": mistake(["client(Invoices, nodes.server)", 'client(Invoices, "server")']),
    "real-io": mistake(["const count =", 'yield* Effect.promise(() => fetch("http://localhost")); const count =']),
  },
  "demos/guide/property-based-testing.md": { shrinking },
}

export const pagesWithOutput = Object.keys(outputs)

/** A page with its output regenerated. */
export const withOutput = async (page: string): Promise<string> => {
  let text = read(page)
  for (const [name, make] of Object.entries(outputs[page] ?? {})) text = withSection(page, text, name, await make())
  return text
}
