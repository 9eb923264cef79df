/**
 * Ends a test run that has stopped making progress, and says where it stopped.
 *
 * Vitest's timeouts are timers in the worker, so they cannot interrupt a blocked thread, as in `spawnSync`, and they do not cover the
 * import of a file. A reporter runs in vitest's own process, which is never blocked.
 */
import { spawnSync } from "node:child_process"
import type { ReportedHookContext, Reporter, TestCase, TestModule, Vitest } from "vitest/node"

interface Process {
  readonly pid: number
  readonly parent: number
  /** Its line in the output of `ps`. */
  readonly line: string
}

/** The descendants of this process, each before its children. It is empty on a system without `ps`. */
const descendants = (): readonly Process[] => {
  const ps = spawnSync("ps", ["-A", "-o", "pid=,ppid=,stat=,time=,args="], { encoding: "utf8" })
  const all = [...(ps.stdout ?? "").matchAll(/^ *(\d+) +(\d+) .*/gm)]
    .map(([line, pid, parent]) => ({ pid: Number(pid), parent: Number(parent), line }))
    .filter(({ pid }) => pid !== ps.pid)
  const below = (pid: number): readonly Process[] =>
    all.filter(({ parent }) => parent === pid).flatMap((child) => [child, ...below(child.pid)])
  return below(process.pid)
}

export class Watchdog implements Reporter {
  /** The last step that each unfinished file has reported. */
  readonly #steps = new Map<string, { readonly module: TestModule; readonly step: string }>()
  #defaultTimeout = 0
  #timer: NodeJS.Timeout | undefined

  onInit({ config }: Vitest): void {
    this.#defaultTimeout = Math.max(config.testTimeout, config.hookTimeout)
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

  onTestRunEnd(): void {
    clearTimeout(this.#timer)
  }

  #reached(module: TestModule, step: string): void {
    this.#steps.set(module.moduleId, { module, step })
    this.#restart()
  }

  /** Waits twice the longest timeout, so that vitest itself reports every test that it can interrupt. */
  #restart(): void {
    const tests = [...this.#steps.values()].flatMap(({ module }) => [...module.children.allTests()])
    const millis = 2 * Math.max(this.#defaultTimeout, ...tests.map(({ options }) => options.timeout ?? 0))
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#abort(millis), millis).unref()
  }

  #abort(millis: number): never {
    const processes = descendants()
    console.error(`No test has made progress for ${millis / 1000} s, so the run ends here.`)
    for (const { module, step } of this.#steps.values())
      console.error(`${module.relativeModuleId} is stuck in or after ${step}.`)
    console.error("These processes are killed (id, parent, state, CPU time, command):")
    for (const { pid, line } of processes) {
      console.error(line.slice(0, 300))
      try {
        process.kill(pid, "SIGKILL")
      } catch {
        // It has ended with its parent.
      }
    }
    return process.exit(1)
  }
}
