/** What the stories of the queue are made of. */
import * as shared from "#run"
import { defaultStormOptions, type StormOptions } from "#run"
import { queue } from "#systems"

export { every } from "#run"

/** Storms leave alone how long work takes: what needs ten seconds a message is not done when faults have stopped, whatever the design. */
const stormOptions: StormOptions = { ...defaultStormOptions, parameters: ["clients", "lease", "tries"] }

/** A scenario that tells a story, and is shaken by storms. */
export const tell = (
  about: Parameters<typeof shared.defineStory>[0],
  story: Parameters<typeof shared.defineStory>[1],
  options: StormOptions = stormOptions,
) => shared.defineStory(about, story, options)

/** A queue, different from the usual one where it is said. */
export const part = shared.partOf(queue)

type Asked = shared.StoryCall<{ readonly _tag: string; readonly poison: boolean; readonly delay: number }>

export const publish = (at: number, client: number, more: { poison?: boolean; delay?: number } = {}): Asked => ({
  at,
  client,
  call: { _tag: "publish", poison: more.poison ?? false, delay: more.delay ?? 0 },
})
