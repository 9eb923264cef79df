/** `replay` and `run` under `--inspect-brk`, with a client that sets breakpoints through source maps, as an editor does. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { rmSync } from "node:fs"
import type { Debugger } from "node:inspector"
import { SourceMap } from "node:module"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, it, onTestFinished } from "vitest"
import { awkwardFolder, writeFiles } from "../support/folders.ts"

/**
 * Each program has its breakpoint in line 3, and the system in line 7. A program pauses while it loads, because on a busy machine
 * it could otherwise pass that line before the client has set the breakpoint.
 */
const files = {
  "package.json": '{ "type": "module" }',
  "a.ts":
    'import type { ProgramContext } from "snowglobe/node"; debugger\nexport default ({ record }: ProgramContext) => {\n  record("id", 1)\n}',
  "b.cjs": 'debugger; module.exports = ({ record }) => {\n  // The same id.\n  record("id", 1)\n}',
  "system.ts": `import { Invariant } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"
export const ids = defineNodeSystem({
  name: "ids", description: "Two programs record one id.", nodes: { a: "./a.ts", b: "./b.cjs" },
  invariants: ({ facts }) => ({
    unique: Invariant.atMostOnce("Ids are unique.", facts("id").map((id) => {
      return Number(id)
    })),
  }),
})`,
}
const breakpoints = { "a.ts": 3, "b.cjs": 3, "system.ts": 7 }

/** The debugger counts lines and columns from 0, and the result counts from 1. */
const lineInSource = (map: SourceMap | undefined, line: number, column: number) =>
  (map?.findOrigin(line + 1, column + 1) as { readonly lineNumber?: number } | undefined)?.lineNumber

it("stops at breakpoints in the user's source files in one run only", async () => {
  const folder = awkwardFolder("debugged")
  writeFiles(folder, files)
  const bin = join(import.meta.dirname, "../../src/bin/snowglobe")
  const child = spawn(process.execPath, ["--inspect-brk=0", bin, "run", "ids/storm", "--load", "system.ts"], {
    cwd: folder,
  })
  onTestFinished(() => {
    child.kill()
    rmSync(folder, { recursive: true })
  })
  const socket = new WebSocket(/ws:\S+/.exec(String(await once(child.stderr, "data")))?.[0] ?? "")
  await once(socket, "open")
  let id = 0
  const post = (method: string, params = {}) => socket.send(JSON.stringify({ id: ++id, method, params }))
  /** The file and the source map of each script that has a breakpoint. */
  const scripts = new Map<string, readonly [file: string, map: SourceMap]>()
  const stops: string[] = []
  const onScript = ({ scriptId, sourceMapURL = "", endLine }: Debugger.ScriptParsedEventDataType) => {
    if (!sourceMapURL.startsWith("data:")) return
    const payload = JSON.parse(Buffer.from(sourceMapURL.split(",")[1] ?? "", "base64").toString())
    const isSource = (file: string) =>
      [join(folder, file), pathToFileURL(join(folder, file)).href].includes(payload.sources[0])
    const [file, line] = Object.entries(breakpoints).find(([name]) => isSource(name)) ?? []
    if (file === undefined) return
    const map = new SourceMap(payload)
    scripts.set(scriptId, [file, map])
    for (let lineNumber = 0; lineNumber <= endLine; lineNumber++) {
      for (let columnNumber = 0; columnNumber < 1000; columnNumber++) {
        if (lineInSource(map, lineNumber, columnNumber) !== line) continue
        return post("Debugger.setBreakpoint", { location: { scriptId, lineNumber, columnNumber } })
      }
    }
  }
  socket.addEventListener("message", ({ data }) => {
    const { method, params } = JSON.parse(data)
    if (method === "Debugger.scriptParsed") onScript(params)
    if (method === "NodeRuntime.waitingForDisconnect") socket.close()
    if (method !== "Debugger.paused") return
    const { scriptId, lineNumber, columnNumber } = params.callFrames[0].location
    const [file, map] = scripts.get(scriptId) ?? []
    if (params.hitBreakpoints?.length > 0) stops.push(`${file}:${lineInSource(map, lineNumber, columnNumber)}`)
    post("Debugger.resume")
  })
  post("Debugger.enable")
  post("Debugger.setInstrumentationBreakpoint", { instrumentation: "beforeScriptWithSourceMapExecution" })
  post("NodeRuntime.notifyWhenWaitingForDisconnect", { enabled: true })
  post("Runtime.runIfWaitingForDebugger")
  child.stdout.resume()
  expect(await once(child, "exit")).toEqual([1, null])
  expect(stops.sort()).toEqual(["a.ts:3", "b.cjs:3", "system.ts:7", "system.ts:7"])
})
