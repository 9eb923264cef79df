/**
 * The stopgap of article 001 (lines 92 to 98). Events are pushed to the head of a list. Every 5 s, a job reads a
 * range from the head, stores it, and trims that many events from the head. The scale is 1 % of the article's: 100
 * events per second instead of 10,000, and 10 per read instead of 1,000.
 */
import { defaultStormOptions, defineStory, every, partOf } from "#run"
import { list } from "#systems"

export const trimRace = defineStory(
  {
    name: "list/trim-race",
    aliases: ["list/stopgap", "queue/stopgap"],
    summary: "Race condition: events pushed between LRANGE and LTRIM are trimmed before they are stored.",
    parts: partOf(list)({ design: { flush: "lrange-ltrim" }, parameters: { batch: 10, flush: 5000 } }),
    expects: "violated",
    about: ["pushed-is-stored-or-queued"],
    opening: {
      at: 4_900_000,
      question: "list is read, and then trimmed. Is anything lost in between?",
      selects: "list",
    },
  },
  {
    lines: [every(50, 220, (at) => ({ at, client: 1, call: { _tag: "push", count: 5 } }), 20)],
    calmAt: 11_500,
    until: 40_000,
  },
  { ...defaultStormOptions, parameters: ["clients"] },
)
