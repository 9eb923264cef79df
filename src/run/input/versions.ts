/** The versions that a run depends on: the same input may give another trace under other versions. */
import { getCurrentVersion } from "effect/Version"

export interface Versions {
  readonly snowglobe: string
  readonly effect: string
}

/** The versions in this process. A saved page has no package.json to read, so Snowglobe's is repeated here, and a test compares them. */
export const versions: Versions = { snowglobe: "0.1.0", effect: getCurrentVersion() }

/** Such as "recorded with Effect 4.1.2, replayed with Effect 4.2.1"; undefined if the versions are the same or were not recorded. */
export const describeVersionChange = (recorded: Versions | undefined): string | undefined => {
  if (recorded === undefined) return undefined
  const names = { snowglobe: "Snowglobe", effect: "Effect" }
  const changed = (["snowglobe", "effect"] as const).filter((key) => recorded[key] !== versions[key])
  const list = (of: Versions) => changed.map((key) => `${names[key]} ${of[key]}`).join(" and ")
  return changed.length === 0 ? undefined : `recorded with ${list(recorded)}, replayed with ${list(versions)}`
}
