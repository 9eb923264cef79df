/**
 * "Extract one domain at a time, maintaining dual-write and dual-read during transition" (002:91). Two writers write
 * to two stores with no shared order. In 2 of the 6 interleavings, the stores diverge permanently.
 */
import { ask, defineStory, every, part, storms } from "./stories.ts"

export const dualWrite = defineStory(
  {
    name: "projection/dual-write",
    summary: "Dual write: concurrent writes reach the old and the new store in different orders.",
    parts: part({
      design: { extract: "dual-write" },
      // Reads stay with the old store, so the difference shows only when the two stores are compared.
      parameters: { views: 0, catalogue: 1, clients: 3, shadow: 100 },
      // The new store is in another region, so reaching it takes longer than a disk write in the old store.
      topology: { clients: ["east"], sync: [100, 300] },
    }),
    expects: "violated",
    about: ["two-stores-agree"],
    opening: {
      at: 850_000,
      question: "Labels are written to store and to products. Are they the same?",
      selects: "products",
    },
  },
  {
    lines: [
      every(60, 30, (at, nth) => ask(at, 1, { _tag: "label", product: nth }), 300),
      every(60, 30, (at, nth) => ask(at, 2, { _tag: "label", product: nth }), 300),
      every(90, 18, (at, nth) => ask(at, 3, { _tag: "look", product: nth }), 500),
    ],
    calmAt: 2200,
    until: 6000,
  },
  storms,
)
