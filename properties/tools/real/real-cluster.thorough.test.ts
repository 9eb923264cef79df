/** Tests the replicated log as three real processes with real disks and sockets, which are killed in turn with `kill -9`. */
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"

const script = fileURLToPath(new URL("./index.ts", import.meta.url))
const runCluster = (seconds: number, ...more: readonly string[]) => {
  const { status, stdout } = spawnSync(process.execPath, [script, "--seconds", String(seconds), ...more], {
    encoding: "utf8",
  })
  return { status, stdout }
}

it("stays linearizable while its processes are killed", () => {
  const { status, stdout } = runCluster(30)
  expect(stdout).toMatch(/^[1-9]\d* operations completed, and kill -9 ended [1-9]\d* processes\.$/m)
  expect(stdout).toContain("The history is linearizable.")
  expect(status).toBe(0)
})

it("returns stale reads on real hardware too under read=any", () => {
  // A stale read takes about 6 s to occur, and a slower machine makes fewer calls.
  let result = runCluster(30, "--design", "read=any")
  for (let retries = 5; result.status === 0 && retries > 0; retries--) result = runCluster(30, "--design", "read=any")
  const { status, stdout } = result
  expect(stdout).toContain("stale read")
  expect(status).toBe(1)
})
