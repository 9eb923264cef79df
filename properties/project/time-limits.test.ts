/** Only the watchdog has a time limit, so that a busy machine fails no test. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { filesMatching } from "../support/glob.ts"

/** Vitest's ways to wait, which give up after 1 s, and a timeout in the options of a test or a child process. */
const timeLimit =
  /\b(vi\.wait(For|Until)|expect\.poll)\(|\b(it|test|describe|spawn(Sync)?|exec(File)?(Sync)?)\b.*, \{[^}\n]*\btimeout: [1-9]/

it.each([
  ["await vi.waitFor(check)", true],
  ['it("works", { timeout: 60_000 }, () => {})', true],
  ['spawnSync("ls", [], { cwd, timeout: 500 })', true],
  ['test("works", { timeout: 0 }, () => {})', false],
  ['network.call("n2", letter, { timeout: 100 })', false],
])("%s has a limit in real time: %s", (line, hasLimit) => {
  expect(timeLimit.test(line)).toBe(hasLimit)
})

it("no test or helper has a time limit of its own", () => {
  const root = new URL("../../", import.meta.url)
  const limited = filesMatching(["properties/**/*.{ts,tsx}", "demos/**/*.test.ts"], root).filter((file) =>
    timeLimit.test(readFileSync(new URL(file, root), "utf8")),
  )
  expect(limited).toEqual(["properties/project/time-limits.test.ts"])
})
