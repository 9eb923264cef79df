/** Tests that runs match the digests in properties/scenarios/fingerprints.tsv, in any process, time zone and locale. */
import { execFileSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { scenarios } from "#scenarios"
import { fingerprintFile, scriptedFingerprint } from "../tools/fingerprints.ts"

const linesOf = (text: string): readonly string[] => text.trimEnd().split("\n")
const committed = linesOf(readFileSync(fingerprintFile, "utf8"))
const hint = "A run has changed. If you intended that, run `npm run fingerprints` and give the reason in the commit."

it.each(scenarios.filter(({ name }) => name.endsWith("/storm")))(
  "the script of $name has its fingerprint",
  { tags: "slow" },
  (storm) => {
    const line = committed.find((each) => each.startsWith(`${storm.name}\t`))
    expect(scriptedFingerprint(storm), hint).toBe(line)
  },
)

it("a new process in another time zone and locale computes all fingerprints", { tags: "slow" }, () => {
  const printed = execFileSync(
    process.execPath,
    ["--conditions=snowglobe-source", "--min-semi-space-size=32", "properties/tools/fingerprints.ts", "--print"],
    {
      cwd: new URL("../..", import.meta.url),
      encoding: "utf8",
      env: { PATH: "", TZ: "Pacific/Kiritimati", LC_ALL: "tr_TR.UTF-8" },
    },
  )
  expect(linesOf(printed), hint).toEqual(committed)
})
