/** The commands. This door is for programs that are talked to in the same way. */

export { parseTalk, tenMinutes } from "./lesson/talk.ts"
export { wantsColour } from "./output/console.ts"
export { guard } from "./process/events.ts"
export { invocationOf } from "./process/invocation.ts"
export { accept, parseSpan, refuse, type UsageError } from "./usage.ts"
