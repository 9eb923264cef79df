/** The terminal's modes while the UI is open, and the two keys that a full-screen program handles for the shell. */
import { useApp, useStdout } from "ink"
import { useEffect, useRef, useState } from "react"
import { askBackground, mouseMode } from "../terminal/input.ts"

/** Line wrap is off, because Ink loses its place if a row wraps, as those of the old frame do after a resize. */
const modes = (isOpen: boolean, hasMouse = isOpen): string => `${mouseMode(hasMouse)}\u001b[?7${isOpen ? "l" : "h"}`
const clearScreen = "\u001b[H\u001b[J"

/** Undoes those modes, and the bracketed paste that Ink turns on. */
export const resetModes = `${modes(false)}\u001b[?2004l`

/** How long to wait for SIGTSTP to take effect, in milliseconds. */
const stopMillis = 50

/** Returns the actions of Ctrl+L and Ctrl+Z. Call it after `useKeys`, whose raw mode keeps the terminal's reports from being echoed. */
export const useTerminal = (process: NodeJS.Process, hasMouse: () => boolean) => {
  const { suspendTerminal, exit } = useApp()
  const { stdout, write } = useStdout()
  const isSuspended = useRef(false)
  useEffect(() => {
    // Ink paints its whole frame again after a write. A resize needs that, because the terminal may have moved or cut rows.
    const redraw = () => write(clearScreen)
    stdout.write(modes(true) + askBackground)
    stdout.on("resize", redraw)
    return () => {
      stdout.off("resize", redraw)
      stdout.write(modes(false))
    }
  }, [stdout, write])
  const stop = async () => {
    // Without a listener, the signal stops the process.
    process.off("SIGTSTP", suspend)
    // Stop the whole process group, as a terminal does. Otherwise the shell waits for npm, which waits for its stopped child.
    process.kill(0, "SIGTSTP")
    await new Promise((resolve) => setTimeout(resolve, stopMillis))
    process.on("SIGTSTP", suspend)
    stdout.write(modes(true, hasMouse()))
    // A stopped job gets no signal when the window is resized.
    process.kill(process.pid, "SIGWINCH")
  }
  const [suspend] = useState(() => (): void => {
    if (isSuspended.current || process.platform === "win32") return
    isSuspended.current = true
    stdout.write(modes(false))
    suspendTerminal(stop).then(() => {
      isSuspended.current = false
    }, exit)
  })
  // In raw mode Ctrl+Z is a key, but another process can still send the signal.
  useEffect(() => {
    process.on("SIGTSTP", suspend)
    return () => void process.off("SIGTSTP", suspend)
  }, [process, suspend])
  return { redraw: () => write(clearScreen), suspend }
}
