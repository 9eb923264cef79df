/**
 * The thread that looks after the one that plays runs. When that has not been free for a while, its debugger says which event it is at; if
 * that is still the same one some seconds later, a program is in a loop, and the debugger knows the line.
 */
import { closeSync, writeSync } from "node:fs"
import { type Debugger, Session } from "node:inspector"
import { SourceMap, type SourceMapping } from "node:module"
import { workerData } from "node:worker_threads"
import { printable } from "#text"

/** How often it looks, in milliseconds. An event takes microseconds. */
const lookEvery = 3000
/** A loop leads through libraries, too: so often it is stopped at most until it is in a line of its author. */
const mostStops = 100
/** How long it goes on in between, in milliseconds: it takes a moment to let go, and is not stopped before. */
const betweenStops = 2
/** How long the main thread takes to end, in milliseconds. */
const ending = 100

/** How often the main thread has been free. */
const free = workerData as Int32Array
let heard = -1
/** The run and the event that were under way at the last look. */
let seen: unknown
let looks = 0

/** An expression that identifies an event. Many short runs may spend their time in the same event, so the first look at a world marks it. */
const eventOfRun = (): string => `(this.firstLook ??= ${++looks}) + ":" + this.simulation.events`

/** The line and column in the user's source, from 1. The debugger counts from 0, in the code that tsx has compiled. */
const originOf = ({ lineNumber, columnNumber = 0 }: Debugger.Location, sourceMapUrl = ""): string => {
  const [, inline] = /^data:application\/json;.*?base64,(.*)/.exec(sourceMapUrl) ?? []
  const map = inline === undefined ? undefined : new SourceMap(JSON.parse(Buffer.from(inline, "base64").toString()))
  const entry: Partial<SourceMapping> = map?.findEntry(lineNumber, columnNumber) ?? {}
  return `${(entry.originalLine ?? lineNumber) + 1}:${(entry.originalColumn ?? columnNumber) + 1}`
}

/** Back to the ordinary screen, with its cursor. */
const leaveScreen = "\u001b[?1049l\u001b[?25h\u001b[?2004l"

const own = new URL("../..", import.meta.url).href
const isOwn = (url: string): boolean =>
  url === "" || url.startsWith(own) || url.startsWith("node:") || url.includes("/node_modules/")

/** Stops the main thread for a moment, to see where it is. */
class Look {
  readonly #session = new Session()
  readonly #scripts = new Map<string, Debugger.ScriptParsedEventDataType>()
  readonly #then: () => void
  #stops = 0

  /** `then` is called unless the process ends. */
  constructor(then: () => void) {
    this.#then = then
    const session = this.#session
    session.connectToMainThread()
    session.on("Debugger.scriptParsed", ({ params }) => this.#scripts.set(params.scriptId, params))
    session.on("Debugger.paused", ({ params: { callFrames } }) => this.#see(callFrames))
    session.post("Debugger.enable", () => session.post("Debugger.pause"))
  }

  #see(frames: readonly Debugger.CallFrame[]): void {
    // Whoever set it going, a method of the world lies below.
    const world = frames.findLast((each) => /\/world\/world\.[jt]s$/.test(this.#urlOf(each)))
    if (world === undefined) this.#leave()
    else
      this.#ask(world, eventOfRun(), (event) => {
        const isSame = event !== undefined && event === seen
        seen = event
        if (isSame) this.#end(world, frames)
        else this.#leave()
      })
  }

  #leave(): void {
    this.#session.post("Debugger.resume", () => {
      this.#session.disconnect()
      this.#then()
    })
  }

  #urlOf({ location }: Debugger.CallFrame): string {
    return this.#scripts.get(location.scriptId)?.url ?? ""
  }

  #placeOf(frame: Debugger.CallFrame): string {
    const file = decodeURI(this.#urlOf(frame)).replace("file://", "")
    return `${file}:${originOf(frame.location, this.#scripts.get(frame.location.scriptId)?.sourceMapURL)}`
  }

  #ask({ callFrameId }: Debugger.CallFrame, expression: string, then: (answer: unknown) => void): void {
    const question = { callFrameId, expression, returnByValue: true }
    this.#session.post("Debugger.evaluateOnCallFrame", question, (_, answer) =>
      then((answer as Debugger.EvaluateOnCallFrameReturnType | undefined)?.result.value),
    )
  }

  /** Says where the program is that does not come back, and has the process end. */
  #end(world: Debugger.CallFrame, frames: readonly Debugger.CallFrame[]): void {
    const frame = frames.find((each) => !isOwn(this.#urlOf(each)))
    if (frame === undefined && this.#stops++ < mostStops) {
      this.#session.post("Debugger.resume", () => setTimeout(() => this.#session.post("Debugger.pause"), betweenStops))
      return
    }
    this.#ask(world, "this.nodes[this.simulation.runningNode()]?.id", (node) => {
      const place = frame === undefined ? "" : ` at ${this.#placeOf(frame)}`
      this.#ask(world, "process.stdin.isRaw === true", (hasScreen) => {
        if (hasScreen === true) writeSync(1, leaveScreen)
        const line = printable(`snowglobe: ${node} is stuck in an infinite loop${place}`)
        writeSync(2, `${line}${hasScreen === true ? "\r\n" : "\n"}`)
        // Node would say that it waits for the debugger.
        closeSync(2)
        this.#session.post("Debugger.evaluateOnCallFrame", {
          callFrameId: world.callFrameId,
          expression: "process.reallyExit(1)",
        })
        setTimeout(() => this.#session.disconnect(), ending)
      })
    })
  }
}

let isLooking = false
setInterval(() => {
  const beat = Atomics.load(free, 0)
  if (beat !== heard) seen = undefined
  else if (!isLooking) {
    isLooking = true
    new Look(() => {
      isLooking = false
    })
  }
  heard = beat
}, lookEvery)
