/**
 * The bank demo is an ordinary service that runs both for real and in simulation. Without idempotency keys, it charges a customer
 * twice.
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { type AddressInfo, createServer } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { holds } from "#search/testing"
import { outsidePromises } from "#simulator/kernel"
import { defineScenario, run } from "#simulator/run"
import { bank } from "../../demos/services/bank/simulation.ts"
import { runs } from "../support/thorough/scale.ts"

const pausedBank = defineScenario({
  system: bank,
  name: "bank/paused",
  summary: "The bank pauses for longer than the client's timeout.",
  script: {
    calls: [
      { at: 1000, client: 1, call: { _tag: "transfer", input: { from: "ann", to: "bob", amount: 7 } } },
      { at: 5000, client: 1, call: { _tag: "list", input: null } },
    ],
    faults: "pause:bank@900+1600",
    calmAt: 6000,
    until: 10_000,
  },
})

it.each([
  ["blind", ["ann has 86, and should have 93"]],
  ["keyed", []],
])("runs a transfer that is retried during a pause, with retries=%s", async (retries, violations) => {
  const { invariants } = await outsidePromises(() => run(pausedBank, { ...pausedBank.script(1), design: { retries } }))
  expect(invariants.flatMap(({ violation }) => violation?.because ?? [])).toEqual(violations)
})

it("charges no customer twice with idempotency keys", async () => {
  await holds(bank, { seed: 1, numRuns: runs(15) })
})

const freePort = async (): Promise<number> => {
  const server = createServer().listen(0)
  await once(server, "listening")
  const { port } = server.address() as AddressInfo
  server.close()
  return port
}

it("runs for real, and an acknowledged transfer survives SIGKILL", async () => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-bank-"))
  const main = fileURLToPath(new URL("../../demos/services/bank/main.ts", import.meta.url))
  const port = await freePort()
  const url = `http://127.0.0.1:${port}`
  const start = async () => {
    const bank = spawn("node", ["--no-warnings", main], {
      cwd: folder,
      env: { ...process.env, PORT: String(port) },
    })
    for await (const line of bank.stdout) if (String(line).includes("Listening")) return bank
    throw new Error("The bank has ended.")
  }
  const first = await start()
  const transfer = { method: "POST", headers: { "content-type": "application/json" } }
  const body = JSON.stringify({ from: "ann", to: "bob", amount: 7, key: "k" })
  for (const _ of [1, 2])
    expect(await (await fetch(`${url}/transfers`, { ...transfer, body })).json()).toEqual({
      id: "ann",
      balance: 93,
    })
  first.kill("SIGKILL")
  await once(first, "exit")
  const second = await start()
  expect(await (await fetch(`${url}/accounts`)).json()).toMatchObject([{ balance: 93 }, { balance: 107 }, {}])
  second.kill("SIGKILL")
  rmSync(folder, { recursive: true, force: true })
})
