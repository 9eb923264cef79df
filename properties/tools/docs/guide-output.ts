/** The output that the tutorial shows. It comes from a real run, which takes seconds. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { holds } from "#search/testing"
import type { Scenario } from "#simulator/run"
import { read, withSection } from "./sections.ts"

type System = Scenario["system"]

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

/** The tutorial's fix. */
export const fix: Edit = [", { sync: false }", ""]

export const tutorial = "demos/guide/writing-a-system.md"

/** The tutorial with its report regenerated. */
export const withReport = async (): Promise<string> => {
  const report = await failureAfter()
  if (report === undefined) throw new Error("The tutorial's test passes before the fix.")
  return withSection(tutorial, read(tutorial), "report", fenced(report))
}
