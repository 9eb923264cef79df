/** Finds the call site in the user's code in a stack trace, skipping the frames of Snowglobe, Node and libraries. */
import { SingleShotGen } from "effect/Utils"

const own = decodeURI(new URL("..", import.meta.url).href).replace("file://", "")

/** Matches the location at the end of a stack frame, with or without a function name. */
const places = /(?:\(|\bat )((?:file:\/\/)?[^\s()]+:\d+:\d+)\)?$/gm

/** Frames below this one belong to the caller of the run, such as a test, and not to a simulated program. */
const glass = "Sandbox.enter"

/** The first location in user code in a stack trace, as `file:line:column`. It is empty if there is none. */
export const placeIn = (trace: string): string => {
  const [inside = ""] = trace.split(glass, 1)
  for (const [, spelled = ""] of inside.matchAll(places)) {
    const place = decodeURI(spelled).replace("file://", "")
    if (!place.startsWith(own) && !place.startsWith("node:") && !place.includes("/node_modules/")) return place
  }
  return ""
}

/** The file of the nearest caller in user code, or undefined if only libraries are on the stack. */
export const callingFile = (): string | undefined =>
  placeIn(traced(() => new Error().stack ?? "")).replace(/:\d+:\d+$/, "") || undefined

/** The maximum number of stack samples. */
const mostAsked = 100

/**
 * Calls `work`, and samples the stack to find the `yield*` in user code that runs most often. The call site is empty if there is
 * none, or if stack traces are disabled.
 */
export const placeDuring = <A>(play: () => A): readonly [done: A, place: string] => {
  const places = new Map<string, number>()
  const { next } = SingleShotGen.prototype
  let asked = 0
  // `yield*` calls this method directly, so the generator is on the stack.
  SingleShotGen.prototype.next = function (given) {
    if (asked++ < mostAsked) {
      const place = placeIn(new Error().stack ?? "")
      if (place !== "") places.set(place, (places.get(place) ?? 0) + 1)
    }
    return next.call(this, given)
  }
  try {
    const done = play()
    const [most] = [...places].sort(([, a], [, b]) => b - a)
    return [done, most?.[0] ?? ""]
  } finally {
    SingleShotGen.prototype.next = next
  }
}

/** Matches stack frames, and the line with which Node collapses duplicates. */
const frames = /\n\s+(?:at [^\n]*(?::\d+:\d+|<anonymous>)\)?|\.\.\. collapsed \d+ duplicate lines[^\n]*)/g

/** Removes the stack frames from an error's text. */
export const withoutStack = (text: string): string => text.replace(frames, "")

/** Replaces the stack frames in an error's text with the call site in user code. */
export const toldWithPlace = (text: string): string => {
  const place = placeIn(text)
  return `${withoutStack(text)}${place === "" ? "" : ` at ${place}`}`
}

const usualLimit = 50

/** Calls `work` with stack traces enabled. Batches of runs disable them, because they are slow. */
export const traced = <A>(play: () => A): A => {
  const limit = Error.stackTraceLimit
  Error.stackTraceLimit = usualLimit
  try {
    return play()
  } finally {
    Error.stackTraceLimit = limit
  }
}
