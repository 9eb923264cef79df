/** The loop detector's thread, against an inspector that responds in the order of a busy machine. */
import { EventEmitter } from "node:events"
import inspector from "node:inspector"
import { syncBuiltinESMExports } from "node:module"
import threads from "node:worker_threads"
import { expect, it, onTestFinished, vi } from "vitest"

/** A session whose responses wait until the test delivers them. */
class SlowSession extends EventEmitter {
  static readonly all: SlowSession[] = []
  readonly responses: (() => void)[] = []
  readonly posted: string[] = []

  connectToMainThread(): void {
    SlowSession.all.push(this)
  }

  post(method: string, ...rest: readonly unknown[]): void {
    this.posted.push(method)
    const callback = rest.at(-1)
    if (typeof callback === "function") this.responses.push(() => callback(null, { result: { value: ["1,2,3", 4] } }))
  }

  disconnect(): void {
    this.posted.push("disconnect")
  }
}

it("ignores the second pause that a repeated request causes, and posts nothing after it has disconnected", async () => {
  const checkMillis = 100
  const [{ Session }, { workerData }] = [inspector, threads]
  Object.assign(inspector, { Session: SlowSession })
  Object.assign(threads, { workerData: { heartbeats: new Int32Array(1), checkMillis } })
  syncBuiltinESMExports()
  const cpuUsage = vi.spyOn(process, "cpuUsage").mockReturnValue({ user: checkMillis * 1000, system: 0 })
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] })
  onTestFinished(() => {
    vi.useRealTimers()
    cpuUsage.mockRestore()
    Object.assign(inspector, { Session })
    Object.assign(threads, { workerData })
    syncBuiltinESMExports()
  })
  await import("../../../src/cli/process/loop-detector-thread.ts")
  vi.advanceTimersByTime(2 * checkMillis)

  const session = SlowSession.all[0] as SlowSession
  const respond = () => session.responses.shift()?.()
  const frame = { this: { className: "World" }, location: { scriptId: "1" } }
  const pause = () => session.emit("Debugger.paused", { params: { callFrames: [frame] } })
  const url = new URL("../../../src/simulator/world/world.ts", import.meta.url).href
  session.emit("Debugger.scriptParsed", { params: { scriptId: "1", url } })
  respond()
  vi.advanceTimersByTime(10)
  pause()
  respond()
  pause()
  respond()
  respond()
  expect(session.posted.slice(-3)).toEqual(["Debugger.evaluateOnCallFrame", "Debugger.resume", "disconnect"])
})
