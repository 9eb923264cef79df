/** The parts of the command line that the development tools reuse. */

export { parseTalk, tenMinutes } from "./lesson/talk.ts"
