/** Helpers that run the projection scenarios in tests. */
import { playing } from "../play.ts"

export { faults, figure, violated } from "../play.ts"

export const { named, play } = playing("projection")
