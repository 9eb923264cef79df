import { execFileSync, spawn } from "node:child_process"
import { once } from "node:events"
import { Worker } from "node:worker_threads"
import { expect, it, onTestFinished } from "vitest"
import { run } from "#simulator/run"
import { scenarioNamed } from "#systems"
import { startMeter } from "../support/cost/meter.ts"
import { eventually } from "../support/eventually.ts"

it("counts the same events for the same run", () => {
  const scenario = scenarioNamed("table/storm")
  const eventsOfRun = () => {
    const cost = startMeter()
    run(scenario, scenario.script(1))
    return cost().events
  }
  expect(eventsOfRun()).toBeGreaterThan(0)
  expect(eventsOfRun()).toBe(eventsOfRun())
})

it("counts a process however it is started, and a thread", async () => {
  const cost = startMeter()
  execFileSync("true")
  await once(spawn("true"), "exit")
  await once(new Worker("", { eval: true }), "exit")
  expect(cost().processes).toBe(3)
})

it.runIf(process.platform === "linux")("counts the CPU time of a daemon, which no process waits for", async () => {
  const cost = startMeter()
  const ownBefore = process.cpuUsage()
  const daemon = execFileSync("sh", ["-c", "(while :; do :; done) >/dev/null 2>&1 & echo $!"], { encoding: "utf8" })
  onTestFinished(() => void process.kill(Number(daemon), "SIGKILL"))
  await eventually(() => {
    const { user, system } = process.cpuUsage(ownBefore)
    expect(cost().cpuSeconds - (user + system) / 1e6).toBeGreaterThan(0.2)
  })
})
