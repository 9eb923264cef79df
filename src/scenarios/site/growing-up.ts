/** The site starts on one server with no scaling techniques, and its load doubles every day (000:14–116). */
import { defineStory, partOf } from "#run"
import { site } from "#systems"

const unbuilt = {
  index: "no",
  servers: "no",
  rolling: "no",
  cdn: "no",
  queue: "no",
  cache: "no",
  replicas: "no",
  pooler: "no",
  shards: "no",
  regions: "no",
}

export const growingUp = defineStory(
  {
    name: "site/growing-up",
    summary: "Scaling a site: a shop starts on one server, and its traffic doubles every day.",
    parts: partOf(site)({ design: unbuilt, parameters: { day: 1 } }),
    expects: "violated",
    about: ["searches-are-fast"],
    opening: { at: 48_000_000, question: "Requests double every day. When is east too slow?", selects: "east" },
  },
  // The power fails at 18:00 on day 11.
  { lines: [], faults: "power:east@258s+6s", calmAt: 290_000, until: 291_000 },
)
