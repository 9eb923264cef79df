/** How the troubles of a node look. */
import { assert, type Colour, type TextSpan } from "#simulator/kit"

export const colourOf = (trouble: string): Colour => (trouble === "DOWN" ? "bad" : "warn")

/** A trouble in one character. */
export const signOf = (trouble: string): string => {
  if (trouble === "DOWN") return "✗"
  return trouble === "PAUSED" ? "‖" : "!"
}

/** The badge of some troubles, the worst first. Its forms are such as ` DOWN + ISOLATED `, `DOWN+1` and `✗`, each after the `prefix`. */
export const badgeOf = (troubles: readonly string[], prefix = ""): TextSpan => {
  const [worst, ...others] = troubles
  assert(worst !== undefined, "only a node in trouble has a badge")
  const word = worst === "PARTITIONED" ? "SPLIT" : worst
  const short = others.length > 0 ? `${word}+${others.length}` : word
  return [[` ${prefix}${troubles.join(" + ")} `, prefix + short, prefix + signOf(worst)], colourOf(worst), "chip"]
}
