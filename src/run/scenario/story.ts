/** Stories: a told workload with its faults, in a few lines, and how it becomes a scenario. */

import * as Result from "effect/Result"
import { ordinaryTopology, type Topology, toId } from "#world"
import { parseFaults } from "../input/fault-syntax.ts"
import { type Input, inputFormat, type Operation } from "../input/input.ts"
import { inPart, resolve } from "../resolve.ts"
import type { Part, Scenario } from "./scenario.ts"
import { type StormOptions, storm } from "./storm.ts"

const thousand = 1000

/** A part of a system, different from the usual one where it is said. */
export const partOf =
  (system: Part["system"]) =>
  (
    more: {
      readonly design?: Part["design"]
      readonly parameters?: Part["parameters"]
      readonly topology?: Partial<Topology>
    } = {},
  ): Part => ({
    system,
    design: more.design ?? {},
    parameters: more.parameters ?? {},
    topology: { ...ordinaryTopology, ...more.topology },
  })

/** One call of a story; times in milliseconds. */
export interface StoryCall<Call> {
  readonly at: number
  readonly client: number
  readonly call: Call
}

/** So many calls, evenly spaced, from an instant on. */
export interface Rhythm<Call> {
  readonly from: number
  readonly millis: number
  readonly times: number
  readonly line: (at: number, nth: number) => StoryCall<Call>
}

export const every = <Call>(millis: number, times: number, line: Rhythm<Call>["line"], from = 0): Rhythm<Call> => ({
  from,
  millis,
  times,
  line,
})

export interface Story<Call> {
  readonly lines: readonly (StoryCall<Call> | Rhythm<Call>)[]
  /** As `--faults` spells them. */
  readonly faults?: string
  /** When faults have stopped and when the story ends at the latest, in milliseconds. */
  readonly calmAt: number
  readonly until: number
}

/** The lines of a story as it is told, rhythm by rhythm. */
export const toldLines = <Call>({ lines }: Story<Call>): readonly StoryCall<Call>[] =>
  lines.flatMap((each) =>
    "call" in each
      ? each
      : Array.from({ length: each.times }, (_, nth) => each.line(each.from + nth * each.millis, nth)),
  )

/**
 * What goes on while a story is held open up to an instant: rhythms keep their pace, and single lines come again each time the
 * story would be over.
 */
const goingOn = <Call>({ lines, calmAt }: Story<Call>, until: number): readonly StoryCall<Call>[] => {
  const more: StoryCall<Call>[] = []
  for (const each of lines) {
    if ("call" in each) {
      for (let at = each.at + calmAt; at < until; at += calmAt) more.push({ ...each, at })
    } else {
      for (let nth = each.times, at = each.from + nth * each.millis; at < until; at = each.from + ++nth * each.millis) {
        const line = each.line(at, nth)
        if (line.at < until) more.push(line)
      }
    }
  }
  return more
}

const faultsOf = (spelled: string | undefined): Input["faults"] => {
  if (spelled === undefined) return []
  const parsed = parseFaults(spelled)
  if (Result.isFailure(parsed)) throw new Error(`A story's faults are misspelled: ${parsed.failure}`)
  return parsed.success
}

/** How a system tells its stories, where that differs. */
export interface Manner<Call> {
  /** The lines of a story, in the order in which they are numbered. */
  readonly told?: (story: Story<Call>) => readonly StoryCall<Call>[]
  /** What goes on while it is held open up to an instant, in milliseconds. */
  readonly goesOn?: (story: Story<Call>, until: number) => readonly StoryCall<Call>[]
}

const isPart = (parts: Part | Scenario["parts"]): parts is Part => "topology" in parts && "system" in parts

/**
 * A scenario that tells a story, and is shaken by storms. Where it has several parts, it is told to the first, and to all others
 * of the same system.
 */
export const defineStory = <Call extends { readonly _tag: string }>(
  about: Omit<Scenario, "story" | "inputs" | "parts"> & { readonly parts: Part | Scenario["parts"] },
  story: Story<Call> | ((seed: number) => Story<Call>),
  options?: StormOptions,
  { told = toldLines, goesOn = goingOn }: Manner<Call> = {},
): Scenario => {
  const parts = isPart(about.parts) ? { "": about.parts } : about.parts
  const [first] = Object.values(parts)
  const listeners = Object.keys(parts).filter((as) => parts[as]?.system === first?.system)
  const keep = first?.system.keep ?? ((call: Call) => call)
  return {
    ...about,
    parts,
    story: (seed, heldUntil) => {
      const tale = typeof story === "function" ? story(seed) : story
      const calmAt = heldUntil ?? tale.calmAt * thousand
      // In the order of their instants, so that holding it open for longer changes nothing that came before.
      const after = heldUntil === undefined ? [] : [...goesOn(tale, heldUntil / thousand)].sort((a, b) => a.at - b.at)
      return {
        format: inputFormat,
        scenario: about.name,
        seed,
        design: {},
        size: {},
        strategy: "fifo",
        operations: [...told(tale), ...after].flatMap(({ at, client, call }, nth) =>
          listeners.map(
            (as): Operation => ({
              id: toId(`${as === "" ? "" : `${as}-`}${call._tag[0]}${nth + 1}`),
              client: inPart(as, `c${client}`),
              at: at * thousand,
              call: keep(call),
            }),
          ),
        ),
        faults: faultsOf(tale.faults).filter(({ at }) => at < calmAt),
        calmAt,
        core: resolve({ parts }, { design: {}, size: {} }).flatMap(({ nodes }) => nodes.map(({ id }) => id)),
        until: calmAt + (tale.until - tale.calmAt) * thousand,
      }
    },
    inputs: storm({ name: about.name, parts }, options),
  }
}
