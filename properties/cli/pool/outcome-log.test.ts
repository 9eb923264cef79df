/** Tests the file through which workers share the outcomes of shrink candidates. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { closeSync, fstatSync, writeSync } from "node:fs"
import { expect, it, onTestFinished } from "vitest"
import { OutcomeLog } from "../../../src/cli/pool/outcome-log.ts"
import { openSharedFile } from "../../../src/cli/pool/shared-file.ts"

const open = (): number => {
  const descriptor = openSharedFile("append") as number
  onTestFinished(() => closeSync(descriptor))
  return descriptor
}

// Windows may keep the name of a deleted file until its last handle is closed.
it.skipIf(process.platform === "win32")("has no name, so a killed command leaves no file", () => {
  expect(fstatSync(open()).nlink).toBe(0)
})

it("passes on an outcome that is longer than one read", () => {
  const descriptor = open()
  const outcome = { events: 7, violated: { reason: "r", because: "→\n".repeat(50_000), at: 1, isEventual: false } }
  new OutcomeLog(descriptor).publish("a", outcome)
  expect(new OutcomeLog(descriptor).get("a")).toEqual(outcome)
})

it("grants a candidate to the first process that claims it, and does not wait for a dead one", async () => {
  const descriptor = open()
  const module = new URL("../../../src/cli/pool/outcome-log.ts", import.meta.url)
  const program = `import { OutcomeLog } from "${module}"; const log = new OutcomeLog(3); log.claim("a"); log.claim("b"); log.publish("a", { events: 1 })`
  const child = spawn(process.execPath, ["--input-type=module", "-e", program], { stdio: [0, 1, 2, descriptor] })
  await once(child, "exit")
  const log = new OutcomeLog(descriptor)
  expect(["a", "b", "c"].map((key) => log.claim(key))).toEqual([false, false, true])
  expect(["a", "b"].map((key) => log.wait(key))).toEqual([{ events: 1 }, undefined])
})

it("skips a damaged line, wherever it was cut, and does not wait forever for its outcome", () => {
  const descriptor = open()
  const log = new OutcomeLog(descriptor)
  const line = JSON.stringify(["id", 1, { events: 7 }])
  log.claim("a")
  for (let cut = 1; cut < line.length; cut++) writeSync(descriptor, `${line.slice(0, cut)}\n${line.slice(cut)}\n`)
  log.publish("b", { events: 1 })
  expect([log.wait("a", 5), log.wait("b")]).toEqual([undefined, { events: 1 }])
})
