/** Simulated nodes see UTC and en-US, whatever the host's time zone and locale are. */
import { execFileSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"

const observed = (env: NodeJS.ProcessEnv) => {
  const args = [
    "--conditions=snowglobe-source",
    fileURLToPath(new URL("../../../support/fixtures/locale.ts", import.meta.url)),
  ]
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8", env })) as { host: object; node: object }
}

it("a node in any time zone and locale sees what a real process sees in UTC and en-US", () => {
  const reference = observed({ TZ: "UTC", LC_ALL: "en_US.UTF-8" }).host
  const { host, node } = observed({ TZ: "Asia/Kathmandu", LC_ALL: "tr_TR.UTF-8" })
  expect(node).toEqual(reference)
  const unaffected = Object.entries(host).filter(([key, value]) => `${value}` === `${Reflect.get(reference, key)}`)
  expect(unaffected.map(([key]) => key)).toEqual(["chosen"])
})
