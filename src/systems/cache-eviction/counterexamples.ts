/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- cache-eviction` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "pin=unbounded": {
    "hit-counts-are-plausible":
      "sg1.dVNNC8IwDP0rIecV2mYT9eaf8CIeuq64gnRhW_Xkf5fgB-1hIYQkDwLvkXfBk8TZrTvTQum2Ma7KTzmti3JzUHx3eYkf53nnx6DCI_pKwQNpDbaT0moNRjqzl9F8d9hgbztgssBEwNQCUycX__pKlsr28_RcAhZsOCZs8DZPmWuaFWC2ALsFkAjzY4eNFovFhEfMSR58CAO-rm8TJrU",
    "scans-do-not-flush-the-cache":
      "sg1.dVPNCsIwDH6VkHML6bZO8aYXwVeQHbauuoE0Y93cyXeXCEKHLoT8fSGQD74rHsWa0_lxWSBVW3R1iLplHXjSt8ccOz11XrvadXLrk7V_9m7Fos2IwEjISrAERlpLUBDBTmpDhArZAGfAOXABbIFL4L0cNfDjKc1DH1DhfeR5WH-4AswWkG0BeQI0Iy_RYzIRJvDPRqXwSwQqEkX2AQ84B9FD61t8VW8GIrd",
  },
}
