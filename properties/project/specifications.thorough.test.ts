/** A blatant bug in a system turns its specification red. */
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import type { Mutant } from "../tools/flaws/mutant.ts"
import { mutantsOf } from "../tools/flaws/mutants.ts"
import { folder, specifications } from "./specifications.fixtures.ts"

/** Runs the tests of a file whose titles match, in a new process that loads the mutant. Returns vitest's output. */
const outputWith = (mutant: Mutant, file: string, title: string): string => {
  // Vitest does not pass `--execArgv` on to the workers of a project.
  const NODE_OPTIONS = `--conditions=snowglobe-source --import=${new URL("tools/flaws/apply.ts", folder)}`
  const vitest = fileURLToPath(new URL("../node_modules/vitest/vitest.mjs", folder))
  const { SNOWGLOBE_THOROUGH: _, ...env } = process.env
  const { stdout, stderr } = spawnSync(process.execPath, [vitest, "run", file, "-t", title], {
    cwd: folder,
    env: { ...env, NODE_OPTIONS, NO_COLOR: "1", SNOWGLOBE_MUTANT: JSON.stringify(mutant) },
    encoding: "utf8",
  })
  return stderr + stdout
}

describe.each(specifications)("$file", ({ file, system, bug, caughtBy }) => {
  const mutant = mutantsOf(system).find(({ kind, description }) => kind === "blatant" && description === bug)

  it(`fails if ${bug}`, () => {
    // An assertion must fail. An error in loading the mutant would also turn the file red.
    const output = outputWith(mutant ?? expect.unreachable(), file, caughtBy)
    expect(output).toMatch(/Counterexample: .*Caused by: AssertionError.*Tests +1 failed/s)
  })
})
