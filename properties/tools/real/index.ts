/**
 * `npm run real [-- --seconds 60] [--design read=any]...` runs the replicated log as three processes on real disks and
 * sockets. Clients write and read while the processes are killed in turn with `kill -9`. Their history must be linearizable.
 */

import { type ChildProcess, spawn } from "node:child_process"
import { createSocket } from "node:dgram"
import { once } from "node:events"
import { mkdirSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import * as Effect from "effect/Effect"
import { checkLinearizable, type HistoryEntry, ok, type RegisterInput, register } from "#simulator/consistency"
import { applyDesign, defineScenario, resolveSetup } from "#simulator/run"
import { replication } from "#systems/replication"
import { exit } from "../../../src/cli/process/ownership.ts"
import type { Response } from "../../../src/systems/replication/algorithm/messages.ts"
import { parseArguments, usageError } from "../arguments.ts"
import { machine, type Ports } from "./machine.ts"

const { values } = parseArguments({
  options: {
    seconds: { type: "string", default: "60" },
    design: { type: "string", multiple: true, default: [] },
  },
})

/** In milliseconds: how long a killed process stays down (longer than an election), and the pause before the next kill. */
const downMillis = 700
const healthyMillis = 300

const seconds = Number(values.seconds)
if (!(seconds > 0)) usageError(`--seconds takes a number above 0, not ${values.seconds}`)
const scenario = defineScenario({ system: replication })
// Reads that a majority confirms must be linearizable, so any anomaly is a bug.
const chosen = { read: "confirmed", ...Object.fromEntries(values.design.map((each) => each.split("="))) }
const applied = applyDesign(scenario, { ...scenario.script(1), size: { clients: 3 } }, chosen)
const { parameters, design, nodes, clients } =
  applied._tag === "bad" ? usageError(applied.line) : resolveSetup(scenario, applied.input)
const peers = nodes.map(({ id }) => id)

const freePort = async (): Promise<number> => {
  const socket = createSocket("udp4").bind(0, "127.0.0.1")
  await once(socket, "listening")
  const { port } = socket.address()
  socket.close()
  return port
}
const ports: Ports = Object.fromEntries(
  await Promise.all([...peers, ...clients.map(({ id }) => id)].map(async (id) => [id, await freePort()] as const)),
)

const folder = mkdtempSync(join(tmpdir(), "snowglobe-real-"))

const running = new Map<string, ChildProcess>()
const start = async (id: string, bootstrap: boolean): Promise<void> => {
  const disk = join(folder, id)
  mkdirSync(disk, { recursive: true })
  const boot = { id, peers, bootstrap, replaced: false, parameters, design }
  const given = [boot, ports].map((each) => JSON.stringify(each))
  const program = fileURLToPath(new URL("node.ts", import.meta.url))
  const child = spawn(process.execPath, [...process.execArgv, program, ...given, disk], {
    stdio: ["ignore", "pipe", "inherit"],
  })
  child.once("exit", (code, signal) => {
    if (signal !== "SIGKILL") throw new Error(`${id} has ended by itself, with ${signal ?? code}.`)
  })
  running.set(id, child)
  await once(child.stdout, "data")
}
const kill = async (id: string): Promise<void> => {
  const process = running.get(id)
  process?.kill("SIGKILL")
  if (process?.exitCode === null && process.signalCode === null) await once(process, "exit")
}
process.on("exit", () => {
  for (const process of running.values()) process.kill("SIGKILL")
  rmSync(folder, { recursive: true, force: true })
})

let isOver = false
let completed = 0
const history: HistoryEntry<RegisterInput>[] = []

/** Writes and reads until the test ends, and then reads each key a last time. */
const client = (id: string): Promise<void> => {
  const session = replication.session({ id, peers, parameters, design })
  const send = Effect.fnUntraced(function* (_tag: "write" | "read", key: number, nth: number) {
    const operation = `${id}-${nth}`
    const call = _tag === "write" ? { _tag, key } : { _tag, key, replica: Math.floor(Math.random() * peers.length) }
    const calledAt = performance.now()
    const outcome = yield* replication.perform(call, session, operation)
    if (outcome._tag === "ok") completed++
    history.push({
      id: operation,
      process: id,
      calledAt,
      returnedAt: performance.now(),
      input: _tag === "write" ? { _tag, key: `${key}`, value: operation } : { _tag, key: `${key}` },
      outcome: outcome._tag === "ok" ? ok((outcome.value as Response).saw?.value) : outcome,
    })
  })
  const keys = parameters.keys ?? 1
  const program = Effect.gen(function* () {
    let nth = 0
    for (; !isOver; nth++) yield* send(Math.random() < 0.5 ? "write" : "read", nth % keys, nth)
    for (let key = 0; key < keys; key++) yield* send("read", key, nth++)
  })
  return Effect.runPromise(Effect.provide(program, machine(id, ports, folder)))
}

await Promise.all(peers.map((id) => start(id, true)))
const clientRuns = clients.map(({ id }) => client(id))
while (completed === 0) await sleep(50)
const until = performance.now() + seconds * 1000
let kills = 0
for (; performance.now() < until; kills++) {
  await sleep(healthyMillis)
  const victim = peers[kills % peers.length] as string
  await kill(victim)
  await sleep(downMillis)
  await start(victim, false)
}
await sleep(healthyMillis)
isOver = true
await Promise.all(clientRuns)
console.log(`${completed} operations completed, and kill -9 ended ${kills} processes.`)

const model = register()
const result = checkLinearizable(model, history)
if (result.verdict === "holds") console.log("The history is linearizable.")
else if (result.verdict === "unknown") console.log(`The verdict is unknown: ${result.reason}.`)
else {
  console.log(`Key ${result.key} is not linearizable (${result.anomaly}):`)
  for (const { process, calledAt, returnedAt, input, outcome } of result.evidence)
    console.log(
      `  ${process} from ${calledAt.toFixed(1)} to ${returnedAt.toFixed(1)} ms: ${model.format(input, outcome)}`,
    )
}
exit({ holds: 0, violated: 1, unknown: 2 }[result.verdict])
