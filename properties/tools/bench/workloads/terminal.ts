/**
 * Measures the terminal UI in a real pseudo-terminal of 120 columns and 40 rows. CPU time and memory come from Linux's /proc, and are
 * reported as 0 on other systems.
 */
import { existsSync, readFileSync } from "node:fs"
import { scenarios } from "#scenarios"
import { Session } from "#ui/headless"
import { openPty, type Pty } from "../../pty.ts"

const bin = new URL("../../../../src/bin/snowglobe", import.meta.url).pathname

/** The unit of CPU time in /proc. */
const ticksPerSecond = 100
const pageBytes = 4096

const wait = (millis: number) => new Promise((resolve) => setTimeout(resolve, millis))

/** The id of the process under test, which is the child of the terminal's shell. */
const processIn = ({ pid }: Pty): number | undefined => {
  const children = `/proc/${pid}/task/${pid}/children`
  return existsSync(children) ? Number(readFileSync(children, "utf8").trim().split(" ")[0]) : undefined
}

/** CPU time so far in milliseconds, and resident memory in megabytes. */
const usageOf = (pid: number | undefined): { readonly millis: number; readonly megabytes: number } => {
  if (pid === undefined) return { millis: 0, megabytes: 0 }
  // Skip the process name, which may contain spaces and parentheses.
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8")
    .replace(/^.*\) /s, "")
    .split(" ")
  const millis = ((Number(fields[11]) + Number(fields[12])) * 1000) / ticksPerSecond
  return { millis, megabytes: (Number(fields[21]) * pageBytes) / 1e6 }
}

const frames = (output: string): number => output.split("\u001b[?2026h").length - 1

export interface TerminalMetrics {
  readonly cpu: readonly { readonly speed: number; readonly percent: number }[]
  readonly bytesPerFrame: number
  readonly framesPerSecond: number
  readonly keyMillis: number
  readonly bytesWhilePaused: number
  readonly megabytes: number
  readonly megabytesGrown: number
}

/** The p95 latency from a key press to the first output, in milliseconds. */
const keyLatency = async (screen: Pty, presses: number): Promise<number> => {
  const latencies: number[] = []
  for (let press = 0; press < presses; press++) {
    const before = screen.output().length
    const start = performance.now()
    screen.press("\t")
    while (screen.output().length === before) await new Promise((resolve) => setImmediate(resolve))
    latencies.push(performance.now() - start)
    await wait(20)
  }
  return latencies.sort((a, b) => a - b)[Math.ceil(presses * 0.95) - 1] as number
}

/** Samples the CPU use and the output of a running UI for `millis` milliseconds. */
const watch = async (screen: Pty, millis: number) => {
  const pid = processIn(screen)
  const before = { ...usageOf(pid), at: performance.now(), bytes: screen.bytes(), frames: frames(screen.output()) }
  await wait(millis)
  const took = performance.now() - before.at
  const drawn = frames(screen.output()) - before.frames
  return {
    percent: ((usageOf(pid).millis - before.millis) * 100) / took,
    bytesPerFrame: (screen.bytes() - before.bytes) / Math.max(1, drawn),
    framesPerSecond: (drawn * 1000) / took,
  }
}

/** The warm-up time as a multiple of the sample time. V8 needs most of a minute to optimise code that runs 24 times per second. */
const warmUpFactor = 6

const open = async (args: readonly string[], millis: number): Promise<Pty> => {
  const screen = openPty([process.execPath, bin, ...args], { columns: 120, rows: 40 })
  // A scenario opens paused.
  await screen.until("PAUSED")
  screen.press(" ")
  await screen.until("LIVE")
  await wait(warmUpFactor * millis)
  return screen
}

/** The CPU use of the UI for a scenario at 1× speed, in percent of a core. */
export const terminalCpu = async (name: string, millis: number): Promise<number> => {
  using screen = await open(["run", name, "--tui"], millis)
  const { percent } = await watch(screen, millis)
  screen.press("q")
  await screen.ended
  return percent
}

/** Samples the UI for `millis` milliseconds per speed, then measures its memory after `virtualSeconds`, and its cost while paused. */
export const measureTerminal = async (millis: number, virtualSeconds: number): Promise<TerminalMetrics> => {
  using screen = await open([], millis)
  const pid = processIn(screen)
  const atFirst = usageOf(pid)
  const slow = await watch(screen, millis)
  screen.press("++++")
  await screen.until("16×")
  const fast = await watch(screen, millis)
  screen.press("++")
  await screen.until("64×")
  await screen.until(() => {
    const [, minutes = "0", seconds = "0"] = /(\d\d):(\d\d)\.\d{3}/.exec(screen.text()) ?? []
    return Number(minutes) * 60 + Number(seconds) >= virtualSeconds
  }, 600_000)
  const { megabytes } = usageOf(pid)
  screen.press(" ")
  await screen.until("PAUSED")
  const keyMillis = await keyLatency(screen, Math.max(5, Math.round(millis / 80)))
  await wait(500)
  const quiet = screen.bytes()
  await wait(millis / 2)
  const bytesWhilePaused = screen.bytes() - quiet
  screen.press("q")
  await screen.ended
  return {
    cpu: [
      { speed: 1, percent: slow.percent },
      { speed: 16, percent: fast.percent },
    ],
    bytesPerFrame: slow.bytesPerFrame,
    framesPerSecond: slow.framesPerSecond,
    keyMillis,
    bytesWhilePaused,
    megabytes,
    megabytesGrown: Math.max(0, megabytes - atFirst.megabytes),
  }
}

export interface RewindTimes {
  /** The p95 time of a seek, in wall-clock milliseconds. `branch` is the time to inject a fault 1 s in the past. */
  readonly look: number
  readonly branch: number
}

/** How far back a session can seek without running again, in virtual microseconds. */
const retainedMicros = 120_000_000

/** Runs a scenario for `virtualSeconds`, seeks to 200 recent times, and then injects a fault in the past. */
export const measureRewind = (name: string, virtualSeconds: number): RewindTimes => {
  const scenario = scenarios.find((each) => each.name === name)
  if (scenario === undefined) throw new Error(`There is no ${name}.`)
  const session = new Session(scenario)
  const head = virtualSeconds * 1_000_000
  while (session.head < head) {
    session.playing = true
    session.pass(head - session.head)
  }
  const millis: number[] = []
  for (let nth = 0; nth < 200; nth++) {
    const start = performance.now()
    // Multiples of the golden ratio cover the range evenly, in a scattered order.
    session.seek(head - Math.floor(((nth * 0.618_034) % 1) * Math.min(head, retainedMicros)))
    if (session.view.index !== session.index) throw new Error("It looks somewhere else.")
    millis.push(performance.now() - start)
  }
  session.seek(head - 1_000_000)
  const start = performance.now()
  session.inject({ kind: "crash", target: session.view.nodes[0]?.id ?? "" })
  while (session.mode === "working") session.pass(0)
  return { look: millis.sort((a, b) => a - b)[189] as number, branch: performance.now() - start }
}
