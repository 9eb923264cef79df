/**
 * `npm run real [-- --seconds 60] [--design read=any]... [--save FILE]` runs the replicated log as three processes on real disks and
 * sockets. Clients write and read while the processes are killed in turn with `kill -9`. `snowglobe check` then checks the history.
 */

import { type ChildProcess, spawn, spawnSync } from "node:child_process"
import { createSocket } from "node:dgram"
import { once } from "node:events"
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import { parseArgs } from "node:util"
import * as Effect from "effect/Effect"
import { applyDesign, resolve, scenarioOf } from "#run"
import { replication } from "#systems/replication"
import { machine, type Ports } from "./machine.ts"

const { values } = parseArgs({
  options: {
    seconds: { type: "string", default: "60" },
    design: { type: "string", multiple: true, default: [] },
    save: { type: "string" },
  },
})

/** In milliseconds: how long a killed process stays down (longer than an election), and the pause before the next kill. */
const downMillis = 700
const healthyMillis = 300

const usageError = (line: string): never => {
  process.stderr.write(`${line}\n`)
  process.exit(3)
}

const seconds = Number(values.seconds)
if (!(seconds > 0)) usageError(`--seconds takes a number above 0, not ${values.seconds}`)
const scenario = scenarioOf(replication)
// Reads that a majority confirms must be linearizable, so any anomaly is a bug.
const chosen = { read: "confirmed", ...Object.fromEntries(values.design.map((each) => each.split("="))) }
const applied = applyDesign(scenario, { ...scenario.script(1), size: { clients: 3 } }, chosen)
const [part] = applied._tag === "bad" ? usageError(applied.line) : resolve(scenario, applied.input)
if (part === undefined) throw new Error("The replicated log has no nodes.")
const { parameters, design, nodes, clients } = part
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
const history = values.save ?? join(folder, "history.jsonl")
writeFileSync(history, `${JSON.stringify({ model: "register" })}\n`)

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

const logEvent = (event: object): void =>
  appendFileSync(history, `${JSON.stringify({ ...event, time: performance.now() })}\n`)

/** Writes and reads until the test ends, and then reads each key a last time. */
const client = (id: string): Promise<void> => {
  const session = replication.session({ id, peers, parameters, design })
  const send = Effect.fnUntraced(function* (f: "write" | "read", key: number, nth: number) {
    const operation = `${id}-${nth}`
    logEvent({ process: id, type: "invoke", f, key, ...(f === "write" && { value: operation }) })
    const call = f === "write" ? { _tag: f, key } : { _tag: f, key, replica: Math.floor(Math.random() * peers.length) }
    const outcome = yield* replication.perform(call, session, operation)
    if (outcome._tag === "ok") completed++
    const response =
      outcome._tag === "ok" ? (outcome.value as { readonly saw?: { readonly value: string | null } }) : {}
    const type = { ok: "ok", refused: "fail", unknown: "info" }[outcome._tag]
    logEvent({ process: id, type, ...(response.saw && { value: response.saw.value }) })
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
process.stdout.write(`${completed} operations answered, ${kills} times kill -9\n`)

const command = fileURLToPath(new URL("../../../src/bin/snowglobe", import.meta.url))
const { status } = spawnSync(process.execPath, [command, "check", history], { stdio: "inherit" })
process.exit(status ?? 4)
