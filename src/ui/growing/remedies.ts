/** The remedies that the player can build, in display order, and their mapping to a site design. */
import type { SiteDesign } from "#systems/site"

export const remedies = [
  "index",
  "cores",
  "servers",
  "rolling",
  "cdn",
  "queue",
  "cache",
  "replicas",
  "pooler",
  "shards",
  "regions",
] as const satisfies readonly (keyof SiteDesign)[]
export type Remedy = (typeof remedies)[number]

/** A larger machine can be built 3 times, and doubles the cores each time. Other remedies can be built once. */
const maxBuilds = (remedy: Remedy): number => (remedy === "cores" ? 3 : 1)

export const canBuild = (built: readonly Remedy[], remedy: Remedy): boolean =>
  built.filter((each) => each === remedy).length < maxBuilds(remedy)

/** Returns the remedies that a design includes. */
export const remediesOf = (design: Partial<SiteDesign>): readonly Remedy[] =>
  remedies.flatMap((each): readonly Remedy[] => {
    if (each !== "cores") return design[each] === "yes" ? [each] : []
    return Array.from({ length: Math.log2(Number(design.cores ?? 4) / 4) }, () => each)
  })

const coresOf = ["4", "8", "16", "32"] as const

/** Returns the design that includes the given remedies. */
export const designOf = (built: readonly Remedy[]): SiteDesign => {
  const cores = coresOf[built.filter((each) => each === "cores").length] ?? "32"
  const choices = remedies.map((remedy) => [remedy, built.includes(remedy) ? "yes" : "no"])
  return { ...Object.fromEntries(choices), cores }
}
