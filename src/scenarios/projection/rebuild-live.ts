/**
 * "Rebuild analytics views on demand" (001:132). While a view is rebuilt from the first event, the old view keeps
 * serving reads and applying events. The new view replaces it after catching up, with no visible effect on clients.
 */
import { add, ask, defineStory, every, part, storms } from "./stories.ts"

export const rebuildLive = defineStory(
  {
    name: "projection/rebuild-live",
    summary: "Projection rebuild: the live view serves reads until the new view has caught up.",
    parts: part({ parameters: { views: 2, work: 6, clients: 3 } }),
    expects: "holds",
    about: ["rebuild-equals-live", "each-event-once", "positions-never-go-back", "rebuilt-under-load"],
    opening: { at: 2_100_000, question: "p1 is being built anew. Press x on it. Does anybody notice?", selects: "p1" },
  },
  {
    lines: [
      every(40, 80, (at, nth) => add(at, 1 + (nth % 2), nth % 6), 200),
      every(60, 50, (at, nth) => ask(at, 3, { _tag: "show", payment: nth % 6, view: nth % 2 }), 300),
      ask(2000, 3, { _tag: "rebuild", view: 0 }),
      ask(2900, 3, { _tag: "rebuild", view: 1 }),
    ],
    calmAt: 3600,
    until: 20_000,
  },
  storms,
)
