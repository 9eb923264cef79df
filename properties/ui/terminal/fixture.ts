/**
 * A small UI for tests that need a real process. It shows its size, the keys pressed and a frame count, and certain keys make it fail
 * in different ways.
 */
import * as Effect from "effect/Effect"
import { loadUi } from "../../../src/cli/load-ui.ts"
import { exit, ownProcess } from "../../../src/cli/process/ownership.ts"
import type { Size } from "../../../src/ui/terminal/canvas.ts"

// As in the command, this passes uncaught errors on to the UI.
ownProcess({ isWorker: false })

// This sets the variables that React and Ink read when they load.
await Effect.runPromise(loadUi)
const { createElement } = await import("react")
const { runApp } = await import("../../../src/ui/app.tsx")
const { Store } = await import("../../../src/ui/store.ts")
const { Panel } = await import("../../../src/ui/components/panel.tsx")
const { Lines } = await import("../../../src/ui/components/text.tsx")

const [moving = "moving"] = process.argv.slice(2)
const pressed: string[] = []
let frames = 0
let moves = moving === "moving"
let breaks: "paint" | "frame" | undefined

const broken = (where: string): Error => new Error(`broken in ${where}`)

const Screen = ({ width, height }: Size) => {
  if (breaks === "paint") throw broken("paint")
  const lines = [
    { text: `${width}x${height}`, look: "dim" },
    { text: `keys ${pressed.join(" ")}.`, look: "accent" },
    { text: "✔ holds ✗ violated … unknown", look: "bad" },
    { text: `frame ${frames}`, look: "ok" },
  ] as const
  return createElement(Panel, { title: "fixture", width, height }, createElement(Lines, { lines }))
}

const press = (name: string): void => {
  pressed.push(name)
  if (name === "space") moves = !moves
  if (name === "K") throw broken("key")
  if (name === "P") breaks = "paint"
  if (name === "F") breaks = "frame"
  if (name === "T")
    setTimeout(() => {
      throw broken("a timer")
    }, 5)
  if (name === "R") void Promise.reject(broken("an invariant"))
  if (name === "C") console.log("printed %d\nto the console", pressed.length)
  if (name === "W") for (let line = 0; line < 300; line++) console.error(`line ${line}`)
}

const store = new Store({
  press,
  scene: () => undefined,
  get hasQuit() {
    return pressed.includes("q")
  },
  frame: () => {
    if (breaks === "frame") throw broken("frame")
    if (moves) frames++
    return moves
  },
})
const { stdin, stdout, env } = process
const ended = await runApp({ stdin, stdout, process, ascii: env.ASCII !== undefined }, store, Screen)
for (const line of ended.printed) console.log(line)
console.log(`ended by ${ended.by}`, ended.by === "signal" ? ended.signal : "", ended.by === "error" ? ended.error : "")
const codes = { quit: 0, error: 4, signal: 0, SIGINT: 130, SIGTERM: 143, SIGHUP: 129 }
exit(codes[ended.by === "signal" ? ended.signal : ended.by])
