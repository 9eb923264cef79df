/** The parts of the command line that the development tools reuse. */

export { parseTalk, tenMinutes } from "./lesson/talk.ts"
export { wantsColour } from "./output/console.ts"
export { installErrorHandlers } from "./process/events.ts"
export { invocationOf } from "./process/invocation.ts"
export { accept, parseDuration, refuse, type UsageError } from "./usage.ts"
