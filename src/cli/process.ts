import { escapeControls } from "#text"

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
