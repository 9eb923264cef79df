/** The report that the Express tutorial shows. It comes from the tutorial's own command. */
import { spawnSync } from "node:child_process"
import { cpSync, mkdtempSync, rmSync } from "node:fs"
import { join } from "node:path"
import { realPackage } from "../real-packages.ts"
import { read, withSection } from "./sections.ts"

export const expressTutorial = "demos/guide/express-tutorial.md"

const bin = join(import.meta.dirname, "../../../src/bin/snowglobe")

/** The tutorial with its report regenerated. Throws if its first search finds no violation. */
export const withExpressReport = (): string => {
  const text = read(expressTutorial)
  const [, command = ""] = /^npx snowglobe (shake .*)$/m.exec(text) ?? []
  // The command writes its corpus beside the services.
  const cwd = mkdtempSync(realPackage("tutorial-"))
  try {
    cpSync(realPackage("express"), cwd, { recursive: true })
    const env = { ...process.env, NO_COLOR: "1" }
    // The report is the same with any number of processes, and each would load Express.
    const args = [bin, ...command.split(" "), "--jobs", "1"]
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, env })
    if (status !== 1) throw new Error(`The tutorial's search ends with the exit code ${status}: ${stderr}`)
    const report = String(stdout).replace(/\bsg1\.\S+/g, "sg1.…")
    return withSection(expressTutorial, text, "report", `\`\`\`text\n${report.trimEnd()}\n\`\`\``)
  } finally {
    rmSync(cwd, { recursive: true })
  }
}
