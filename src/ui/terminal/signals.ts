/** Watches for external reasons to exit: signals, uncaught errors, and a closed terminal or input. */

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const

/** Why the UI exited. A closed terminal or input counts as "quit". */
export type ExitReason =
  | { readonly by: "quit" }
  | { readonly by: "signal"; readonly signal: (typeof signals)[number] }
  | { readonly by: "error"; readonly error: unknown }

/** The streams and process to watch. */
export interface ProcessIo {
  readonly stdin: NodeJS.ReadStream
  readonly stdout: NodeJS.WriteStream
  readonly process: NodeJS.Process
}

/** Calls `end` for each reason to exit. Returns a function that stops watching. */
export const watchExits = ({ stdin, stdout, process }: ProcessIo, end: (how: ExitReason) => void): (() => void) => {
  const quit = () => end({ by: "quit" })
  const failed = (error: unknown) => end({ by: "error", error })
  const signalled = signals.map((signal) => [signal, () => end({ by: "signal", signal })] as const)
  for (const [signal, act] of signalled) process.on(signal, act)
  for (const event of ["uncaughtException", "unhandledRejection"] as const) process.on(event, failed)
  for (const event of ["end", "error"] as const) stdin.on(event, quit)
  // This listener is never removed, because restoring a closed terminal raises another error.
  stdout.on("error", quit)
  return () => {
    for (const [signal, act] of signalled) process.off(signal, act)
    for (const event of ["uncaughtException", "unhandledRejection"] as const) process.off(event, failed)
    for (const event of ["end", "error"] as const) stdin.off(event, quit)
  }
}
