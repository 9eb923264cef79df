/** What the stories of a busy site have in common. */
import { defaultStormOptions, every } from "#run"

interface Call {
  readonly _tag: string
  readonly [field: string]: unknown
}

/** Every half second somebody asks for a page that needs no database. */
export const pages = (times: number) =>
  every<Call>(500, times, (at, nth) => ({ at, client: 1 + (nth % 4), call: { _tag: "page" } }))

/** Its load stays as the story has it. */
export const busy = { ...defaultStormOptions, parameters: [] }
