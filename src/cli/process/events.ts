/** Waits for a signal that asks the process to end, and takes it upon itself to do so cleanly. */
import * as Effect from "effect/Effect"
import { escapeControls } from "#text"

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const

/** Completes on SIGINT, SIGTERM or SIGHUP. While it waits, these signals do not end the process. */
export const interrupted = Effect.callback<void>((resume) => {
  const forget = () => {
    for (const signal of signals) process.off(signal, stop)
  }
  const stop = () => {
    forget()
    resume(Effect.void)
  }
  for (const signal of signals) process.on(signal, stop)
  return Effect.sync(forget)
})

/** Goes on in a callback of its own. */
export const inCallback: Effect.Effect<void> = Effect.callback((resume) => {
  setImmediate(() => resume(Effect.void))
})

/** A process that is quiet when the reader of a pipe has seen enough, and ends in 4 whatever of ours fails. */
export const guard = (): void => {
  process.on("uncaughtException", (error) => {
    console.error("snowglobe: internal error:", escapeControls(String(error?.stack ?? error)))
    process.exit(4)
  })
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EPIPE") process.exit()
      throw error
    })
  }
}
