/** Only an answer's own behaviour ends its check, and no process outlives the check. */
import { spawn } from "node:child_process"
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest"
import { eventually } from "../../support/eventually.ts"
import { processes } from "../../support/processes.ts"
import { read } from "../../tools/docs/sections.ts"
import { allowFastClock } from "../fast-clock.ts"
import { runCli } from "../run-cli.ts"

const project = mkdtempSync(join(tmpdir(), "snowglobe-limits-"))
const inRepository = (path: string) => fileURLToPath(new URL(`../../../${path}`, import.meta.url))
const tutorial = new Map(
  Array.from(read("demos/guide/teaching.md").matchAll(/```ts\n\/\/ (\S+)\n(.*?)```/gs), ([, path, code]) => [
    path,
    code,
  ]),
)

beforeAll(() => {
  writeFileSync(join(project, "replica.ts"), tutorial.get("replica.ts") ?? expect.fail())
  mkdirSync(join(project, "node_modules"))
  symlinkSync(inRepository("node_modules/fast-check"), join(project, "node_modules/fast-check"))
})
afterAll(() => rmSync(project, { recursive: true }))

let exercises = 0

/** Writes an exercise whose answer is right, apart from `topLevel` and `body`. Each worker that loads it notes its process id. */
const exerciseWith = (topLevel: string, body = "") => {
  const folder = join(project, `accept-${exercises++}`)
  const [log, gate] = [join(folder, "pids"), join(folder, "gate")]
  const answer = `
    import { spawn } from "node:child_process"
    import { appendFileSync, existsSync } from "node:fs"
    const note = (pid) => appendFileSync(${JSON.stringify(log)}, pid + "\\n")
    const sleep = (millis) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, millis)
    const awaitGate = () => { while (!existsSync(${JSON.stringify(gate)})) sleep(100) }
    const startChild = (detached) => note(spawn("sleep", ["86400"], { stdio: "inherit", detached }).pid)
    note(process.pid)
    ${topLevel}
    export const accepts = (stored: number, incoming: number) => { ${body}; return incoming > stored }`
  mkdirSync(folder)
  writeFileSync(join(folder, "check.ts"), tutorial.get("accept/check.ts") ?? expect.fail())
  writeFileSync(join(folder, "exercise.ts"), answer)
  const pids = () => (existsSync(log) ? readFileSync(log, "utf8").split("\n").slice(0, -1).map(Number) : [])
  return {
    folder,
    pids,
    check: (...flags: readonly string[]) => runCli("check", folder, "--runs", "5", ...flags),
    openGate: () => writeFileSync(gate, ""),
    nthPid: async (nth: number) => {
      await eventually(() => expect(pids().length).toBeGreaterThan(nth))
      return pids()[nth] ?? expect.fail()
    },
  }
}

const runningOf = (pids: readonly number[]) => processes().filter(({ pid }) => pids.includes(pid))

const allEnd = (pids: readonly number[]) => eventually(() => expect(runningOf(pids)).toEqual([]))

it("a right answer passes although its worker gets no CPU for longer than the limits", async () => {
  const { check, nthPid, openGate, pids } = exerciseWith("awaitGate()")
  const checked = check("--watchdog", "10s", "--time", "12s")
  const pid = await nthPid(0)
  process.kill(pid, "SIGSTOP")
  openGate()
  await setTimeout(13_000)
  process.kill(pid, "SIGCONT")
  expect(await checked).toMatchObject({ code: 0 })
  expect(pids()).toEqual([pid])
})

it.each(["SIGKILL", "SIGSEGV"])("a right answer passes although its first worker gets %s", async (signal) => {
  const { check, nthPid, openGate } = exerciseWith("awaitGate()")
  const checked = check()
  process.kill(await nthPid(0), signal)
  openGate()
  expect(await checked).toMatchObject({ code: 0 })
})

it("there is no verdict if every worker is killed from outside, and their children end too", async () => {
  const { check, nthPid, pids } = exerciseWith("startChild(false); awaitGate()")
  const checked = check()
  for (const nth of [0, 2, 4]) {
    await nthPid(nth + 1)
    process.kill(await nthPid(nth), "SIGKILL")
  }
  expect(await checked).toMatchObject({
    code: 2,
    out: "this machine could not finish the check in 3 attempts: its process exited with SIGKILL",
  })
  await allEnd(pids())
})

it.each([
  ["Node is missing", join(project, "node")],
  ["Node fails", "false"],
  ["the system refuses at once", "n".repeat(5000)],
])("there is no verdict if no worker starts, because %s", async (_, node) => {
  const { execPath } = process
  onTestFinished(() => void Object.assign(process, { execPath }))
  process.execPath = node
  expect(await exerciseWith("").check()).toMatchObject({
    code: 2,
    out: expect.stringContaining("this machine could not"),
  })
})

const loop = "speedUpClock(); for (;;);"
/** The fast clock would reach the default limits before the loop detector has inspected a slow machine twice. */
const noLimits = ["--watchdog", "1h", "--time", "1h"]

it.each([
  ["loops at its top level", loop, "", ["--watchdog", "1s"], "1 s of CPU time (--watchdog)"],
  ["loops in a run", "", loop, noLimits, /is stuck in an infinite loop at \S+exercise\.ts:\d+/],
  ["needs too long in all", loop, "", ["--time", "10s"], "10 s of CPU time (--time)"],
  // On a slow machine, loading can use up the CPU time first.
  ["only waits", "awaitGate()", "", ["--watchdog", "1s"], /it timed out after .* \(--watchdog\)/],
  ["kills itself", 'process.kill(process.pid, "SIGKILL")', "", [], "it kills its own process"],
  ["aborts", "process.abort()", "", [], "it calls process.abort"],
  [
    "fills the heap",
    "const kept = []; for (;;) kept.push({ kept })",
    "",
    ["--max-memory", "500MB"],
    "500 MB of memory",
  ],
  [
    "exits after it has printed the words of other failures",
    'console.error("heap out of memory\\nsnowglobe: n1 is stuck in an infinite loop"); process.reallyExit(0)',
    "",
    [],
    "its process exited with code 0",
  ],
])("an answer that %s does not end", async (_, topLevel, body, flags, why) => {
  allowFastClock()
  const { code, out } = await exerciseWith(topLevel, body).check(...flags)
  expect(out).toMatch(/^the check ended without a verdict: /)
  expect(out).toMatch(why)
  expect(code).toBe(1)
})

it("the children of an answer end with its check, even detached ones", async () => {
  const { check, pids } = exerciseWith("startChild(false); startChild(true)")
  expect(await check()).toMatchObject({ code: 0 })
  expect(pids()).toHaveLength(3)
  await allEnd(pids())
})

it("a worker that loops and its children stop with the command, and end when it gets SIGKILL", async () => {
  const { folder, nthPid, pids } = exerciseWith("startChild(false); startChild(true); for (;;);")
  const args = [inRepository("src/bin/snowglobe"), "check", folder]
  const command = spawn(process.execPath, [...args, "--watchdog", "1h", "--time", "1h"], { stdio: "ignore" })
  onTestFinished(() => void command.kill("SIGKILL"))
  await nthPid(2)
  const stopped = () => runningOf([command.pid ?? 0, ...pids()]).filter(({ state }) => state === "T")
  command.kill("SIGTSTP")
  await eventually(() => expect(stopped()).toHaveLength(4))
  command.kill("SIGCONT")
  await eventually(() => expect(stopped()).toEqual([]))
  command.kill("SIGKILL")
  await allEnd(pids())
})
