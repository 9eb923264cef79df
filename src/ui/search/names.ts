/** The first minute has introduced cities, regions and shards, and no ids of nodes. Its search therefore uses those names. */
import type { Scenario } from "#simulator/run"

/** Replaces each id in a text for which the scenario's opening has a name. */
export const withIntroducedNames = ({ opening }: Scenario, text: string): string => {
  const names = new Map(Object.entries(opening?.names ?? {}))
  return text.replace(/\w[\w-]*/g, (word) => names.get(word) ?? word)
}
