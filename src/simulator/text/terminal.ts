/** The conventions by which the environment says what a terminal can show. */

interface Stream {
  readonly isTTY?: boolean | undefined
}

type Variables = Readonly<Record<string, string | undefined>>

/** Whether a variable that acts as a switch is on, as `CI=true` is and `CI=false` is not. */
export const isSwitchedOn = (value = ""): boolean => !["", "0", "false"].includes(value.toLowerCase())

/** Whether a stream is a terminal that understands escape sequences. */
export const isAnsiTerminal = ({ isTTY }: Stream, env: Variables = process.env): boolean =>
  isTTY === true && env.TERM !== "dumb"

/** Whether a stream gets colours. NO_COLOR and FORCE_COLOR override the detection (no-color.org, force-color.org). */
export const wantsColour = (stream: Stream = process.stdout, env: Variables = process.env): boolean =>
  // As in Node, an empty FORCE_COLOR counts as set.
  !env.NO_COLOR && (env.FORCE_COLOR === undefined ? isAnsiTerminal(stream, env) : isSwitchedOn(env.FORCE_COLOR || "1"))
