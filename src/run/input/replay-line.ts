/** The line that plays a run again. */
import { isDeepStrictEqual } from "node:util"
import * as Result from "effect/Result"
import type { RunResult } from "../result.ts"
import type { Scenario } from "../scenario/scenario.ts"
import { formatFaults, parseFaults } from "./fault-syntax.ts"
import { tokenOfRun } from "./token.ts"

/** A word as a shell takes it. */
export const shellWord = (text: string): string =>
  /^[\w:@=+.,%/-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`

/** The `--param` flags of a scenario with fixed parameters, each after a space. */
export const parameterFlags = ({ fixed = {} }: Pick<Scenario, "fixed">): string =>
  Object.entries(fixed)
    .map(([name, value]) => ` --param ${name}=${value}`)
    .join("")

/** The story's own name while that says it all, else a token; nothing where it is too long for one. */
export const replayCommand = (result: RunResult, invariant?: string): string | undefined => {
  const { scenario, input } = result
  const story = scenario.story(input.seed)
  const { node: _, ...asked } = input
  if (isDeepStrictEqual({ ...story, design: input.design, faults: input.faults }, asked)) {
    const design = Object.entries(input.design).map(([choice, value]) => ` --design ${choice}=${value}`)
    const run = `npx snowglobe run ${scenario.name} --seed ${input.seed}${design.join("")}${parameterFlags(scenario)}`
    if (input.faults.length === 0 && story.faults.length > 0) return `${run} --faults none`
    const added = input.faults.slice(story.faults.length)
    // An id names dice: whoever spells the faults again must get the same ones.
    const again =
      added.length > 0 ? Result.getOrElse(parseFaults(formatFaults(added), story.faults.length + 1), () => []) : []
    if (isDeepStrictEqual(input.faults, [...story.faults, ...again])) {
      const faults = added.length > 0 ? ` --faults ${shellWord(formatFaults(added))}` : ""
      return `${run}${faults}`
    }
  }
  const token = tokenOfRun(result, invariant)
  return token === undefined ? undefined : `npx snowglobe replay ${token}`
}

/** A command that brings the files along which a user had loaded. */
export const withLoaded = (command: string, load: readonly string[]): string =>
  [command, ...load.map((file) => `--load ${shellWord(file)}`)].join(" ")

export const replayLine = (result: RunResult, load: readonly string[]): string => {
  const command = replayCommand(result) ?? "too long for a token: --save FILE, then snowglobe replay FILE"
  return `replay  ${withLoaded(command, load)}`
}
