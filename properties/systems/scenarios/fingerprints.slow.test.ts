/**
 * Tests that runs match fingerprints.tsv in any process, time zone and locale. every-scenario.slow.test.ts compares the scripted run of every
 * scenario.
 */
import { execFileSync } from "node:child_process"
import { expect, it } from "vitest"
import { nodeFlags } from "../../support/node-flags.ts"
import { committed, hint, linesOf } from "./committed-fingerprints.ts"

/** Matches the fingerprints of a storm scenario: those of its script and of its system's designs. */
const ofStorm = /^\S+\/storm\s/

it("a new process in another time zone and locale computes the fingerprints of all designs", () => {
  const tool = ["properties/tools/fingerprints.ts", "--print", "--storms"]
  const printed = execFileSync(process.execPath, [...nodeFlags, ...tool], {
    cwd: new URL("../../..", import.meta.url),
    encoding: "utf8",
    env: { PATH: "", TZ: "Pacific/Kiritimati", LC_ALL: "tr_TR.UTF-8" },
  })
  expect(linesOf(printed), hint).toEqual(committed.filter((line) => ofStorm.test(line)))
})
