/** The kernel as those see it whom it runs, and they as the kernel sees them. */
import type { Cause } from "./cause.ts"
import type { HardwareClock } from "./hardware-clock.ts"
import type { Timeline } from "./timeline.ts"
import type { Trace } from "./trace.ts"

/** Whoever has tasks and timers: a process of a node. */
export interface Owner {
  /** The node it belongs to, as an index. */
  readonly node: number
  /** What it reads the time from. */
  readonly clock: HardwareClock | undefined
  readonly alive: boolean
  readonly paused: boolean
  /** Its tasks that are ready and have not run; the kernel counts them. */
  waiting: number
  /** So many requests have its RpcClients of Effect numbered. */
  requests: number
  /** Keeps a task for when it resumes. */
  readonly hold: (task: () => void) => void
}

/** What a program under the glass is answered from. */
export interface Kernel {
  readonly seed: number
  /** Microseconds since the start. */
  readonly now: number
  readonly timeline: Timeline
  readonly trace: Trace
  /** On whose account plain code of a program runs, outside of every fiber. */
  account: Cause
  /** Whether a program has waited for a promise. */
  awaitsPromises: boolean
  readonly uncaught: (error: unknown) => void
  /** Called when a program reaches outside the sandbox. */
  readonly escaped: () => void
  readonly hostname: (node: number) => string
  /** On whose behalf it runs just now. */
  runningProcess(): Owner | undefined
  /** Its node as an index, -1 for none. */
  runningNode(): number
  /** The cause that is acted on account of just now. */
  runningCause(): Cause
  /** Makes it stop before the next event. */
  halt(): void
}
