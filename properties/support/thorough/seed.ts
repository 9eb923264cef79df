/** The seed of a thorough test, as a user gives it. */
import { randomInt } from "node:crypto"

const seeds = 2 ** 31

export const validSeeds = `"random" or an integer from 0 to ${seeds - 1}`

/** Returns undefined if the text is not one of the `validSeeds`. */
export const parseSeed = (text: string): number | undefined => {
  if (text === "random") return randomInt(seeds)
  return /^\d+$/.test(text) && Number(text) < seeds ? Number(text) : undefined
}
