/** The slow counterpart of files.test.ts. */
import fs from "node:fs"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { runProgram } from "../../support/fixtures/node/file-programs.ts"
import { program } from "../../support/fixtures/node/file-steps.ts"
import { runs, seed } from "../../support/thorough/scale.ts"
import { callOnce, responseOf, systemOf } from "./files.fixtures.ts"

// The simulator follows Linux with the usual umask. Other systems have other error numbers.
it.runIf(process.platform === "linux" && process.umask() === 0o22)(
  "random programs give the same results, errors and files as on the real disk",
  async () => {
    const system = systemOf({ client: "../../support/fixtures/node/file-programs.ts" })
    const matches = fc.asyncProperty(program, async (steps) => {
      expect(responseOf(await callOnce(system, JSON.stringify(steps)))).toEqual(await runProgram(steps))
    })
    await fc.assert(matches, { seed, numRuns: runs(100) })
  },
)

describe.skipIf(process.platform === "win32")("the files of the project", () => {
  it("are under /app, which is also the working directory", async () => {
    const textOf = (path: string) => fs.readFileSync(new URL(path, import.meta.url), "utf8")
    const client = "../../support/fixtures/node/own-files.ts"
    expect(responseOf(await callOnce(systemOf({ client })))).toEqual({
      cwd: ["/app", "/app", "/app"],
      byUrl: textOf(client),
      byDirectory: textOf(client),
      relative: textOf("../../../package.json"),
      root: ["app", "tmp"],
    })
  })
})
