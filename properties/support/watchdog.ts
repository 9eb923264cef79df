/**
 * Ends a test run that has stopped making progress, and says where it stopped.
 *
 * The tests have no timeouts, which would depend on the machine's speed. Vitest's timeouts also could not interrupt a blocked thread, as
 * in `spawnSync`, and do not cover the import of a file. After the last test, vitest waits without a limit for every process that has
 * inherited a worker's output. A reporter runs in vitest's own process, which is never blocked.
 */
import { spawnSync } from "node:child_process"
import type { ReportedHookContext, Reporter, TestCase, TestModule, Vitest } from "vitest/node"

interface Process {
  readonly pid: number
  readonly parent: number
  readonly group: number
  /** Its line in the output of `ps`. */
  readonly line: string
}

/** All processes of the machine. It is empty on a system without `ps`. */
const processes = (): readonly Process[] => {
  const ps = spawnSync("ps", ["-A", "-o", "pid=,ppid=,pgid=,stat=,time=,args="], { encoding: "utf8" })
  return [...(ps.stdout ?? "").matchAll(/^ *(\d+) +(\d+) +(\d+) .*/gm)]
    .map(([line, pid, parent, group]) => ({ pid: Number(pid), parent: Number(parent), group: Number(group), line }))
    .filter(({ pid }) => pid !== ps.pid)
}

/** Lists the processes that may be stuck, and kills the descendants of this one. */
const reportProcesses = (): void => {
  const all = processes()
  const below = (pid: number): readonly Process[] =>
    all.filter(({ parent }) => parent === pid).flatMap((child) => [child, ...below(child.pid)])
  const descendants = below(process.pid)
  // A process that has outlived its parent is no longer a descendant, but it is still in the process group.
  const ownGroup = all.find(({ pid }) => pid === process.pid)?.group
  console.error("These processes are still there (id, parent, group, state, CPU time, command):")
  for (const { line } of all.filter((each) => each.group === ownGroup || descendants.includes(each)))
    console.error(line.slice(0, 300))
  for (const { pid } of descendants) {
    try {
      process.kill(pid, "SIGKILL")
    } catch {
      // It has ended with its parent.
    }
  }
}

export class Watchdog implements Reporter {
  /** The last step that each unfinished file has reported. */
  readonly #steps = new Map<string, { readonly module: TestModule; readonly step: string }>()
  readonly #limitMillis: number
  /** How long vitest may take to close, in milliseconds. In watch mode it does not close after a run. */
  #closeTimeout: number | undefined
  #timer: NodeJS.Timeout | undefined

  /** `limitMillis` is the longest time without progress in any file. The default leaves room for the longest test on a busy machine. */
  constructor(limitMillis = 20 * 60_000) {
    this.#limitMillis = limitMillis
  }

  onInit({ config }: Vitest): void {
    this.#closeTimeout = config.watch ? undefined : 3 * config.teardownTimeout
  }

  onTestModuleQueued(module: TestModule): void {
    this.#reached(module, "its import")
  }

  onHookStart({ name, entity }: ReportedHookContext): void {
    if (entity.type !== "test") this.#reached(entity.type === "module" ? entity : entity.module, `a hook (${name})`)
  }

  onTestCaseReady({ module, fullName }: TestCase): void {
    this.#reached(module, `the test "${fullName}"`)
  }

  onTestModuleEnd({ moduleId }: TestModule): void {
    this.#steps.delete(moduleId)
    this.#restart()
  }

  /** All results are known now, so the exit code stays the one that vitest has set. */
  onTestRunEnd(): void {
    const millis = this.#closeTimeout
    if (millis === undefined) clearTimeout(this.#timer)
    else
      this.#after(millis, () => console.error(`The tests ended ${millis / 1000} s ago, but a process delays the exit.`))
  }

  #reached(module: TestModule, step: string): void {
    this.#steps.set(module.moduleId, { module, step })
    this.#restart()
  }

  #restart(): void {
    this.#after(this.#limitMillis, () => {
      console.error(`No test has made progress for ${this.#limitMillis / 1000} s, so the run ends here.`)
      for (const { module, step } of this.#steps.values())
        console.error(`${module.relativeModuleId} is stuck in or after ${step}.`)
      process.exitCode = 1
    })
  }

  /** Calls `explain` and ends the process after this time, unless another call replaces this one. */
  #after(millis: number, explain: () => void): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => {
      explain()
      reportProcesses()
      process.exit()
    }, millis).unref()
  }
}
