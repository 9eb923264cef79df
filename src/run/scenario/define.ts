/** A scenario of one's own, in few lines: what is left out is as most would have it. */
import type { Design, System } from "#kit"
import { callingFile, draw, hashText } from "#sim"
import { ordinaryTopology, type Topology } from "#world"
import { drawValues } from "./draw-values.ts"
import type { Scenario } from "./scenario.ts"
import { ordinaryStorm, type StormOptions } from "./storm.ts"
import { defineStory, type Story } from "./story.ts"

// biome-ignore lint/suspicious/noExplicitAny: existential over a system's Call and Session
export type AnySystem = System<any, any>

/** What is known of a system that was defined, or of a scenario that plays it. */
interface Known {
  readonly design: object
  readonly parameters: string
}
type KnownOf<Subject> = "~of" extends keyof Subject
  ? NonNullable<Subject["~of"]> extends infer Of extends Known
    ? Of
    : never
  : { readonly design: Design; readonly parameters: string }

/** The designs that can be chosen for a system or a scenario: any, where it does not say. */
export type DesignOf<Subject> = KnownOf<Subject>["design"]

export interface ScenarioOutline<S extends AnySystem = AnySystem> {
  readonly system: S
  /** `system/story`. Without it, the system's storm. */
  readonly name?: string
  /** Earlier names of this scenario. Commands and tokens may still use them. */
  readonly aliases?: readonly string[]
  /** Without it, the system's description. */
  readonly summary?: string
  /** What differs from the system's defaults. */
  readonly design?: DesignOf<S>
  readonly parameters?: { readonly [Name in KnownOf<S>["parameters"]]?: number }
  readonly topology?: Partial<Topology>
  /** Without it, `holds`. */
  readonly expects?: Scenario["expects"]
  /** Set it if the scripted run violates nothing until a fault is injected. `list` marks such scenarios. */
  readonly needsFault?: true
  /** The invariants that it is about. Without it, all of the system. */
  readonly about?: Scenario["about"]
  /** What is told, and goes wrong, in the first run. Without it, a dozen calls without a fault. */
  // biome-ignore lint/suspicious/noExplicitAny: a system of one's own has calls of one's own
  readonly story?: Story<any>
  readonly opening?: Scenario["opening"]
  /** What differs from an ordinary storm. */
  readonly storm?: Partial<StormOptions>
}

/** Slow disks and busy clients: something is always under way when something goes wrong. */
const usualTopology: Topology = { ...ordinaryTopology, sync: [1000, 20_000] }
const usualStorm: StormOptions = { ...ordinaryStorm, operations: 200 }

const storyCalls = 12
const usualStoryMillis = 2000
/** What may take only so long after the storm is given a second more, in milliseconds. */
const afterDeadline = 1000

/** A dozen calls, evenly spaced. After them it may take as long as after a storm. */
const dozen =
  (system: AnySystem, size: Readonly<Record<string, number>>, settleMillis: number) =>
  (seed: number): Story<{ readonly _tag: string }> => {
    const calls = drawValues(system.calls(size), { seed: draw(seed, hashText("story"), 0) | 0, numRuns: storyCalls })
    return {
      lines: calls.map((call, nth) => ({
        at: Math.floor((nth * usualStoryMillis) / storyCalls),
        client: 1 + (nth % system.clients(size)),
        call,
      })),
      calmAt: usualStoryMillis,
      until: usualStoryMillis + settleMillis,
    }
  }

/** A scenario of one system: a story that is told in its first run, and storms that `shake` draws. */
export const defineScenario = <S extends AnySystem>(
  outline: ScenarioOutline<S>,
): Scenario & Pick<S, Extract<keyof S, "~of">> =>
  ({ ...scenarioIn(outline), file: callingFile() }) as Scenario & Pick<S, Extract<keyof S, "~of">>

const scenarioIn = (outline: ScenarioOutline): Scenario => {
  const { system, name = `${system.name}/storm`, summary = system.description, expects = "holds", about } = outline
  const size: Readonly<Record<string, number>> = {
    ...Object.fromEntries(
      Object.entries(system.parameters).map(([parameter, { default: usual }]) => [parameter, usual]),
    ),
    ...(outline.parameters as Readonly<Record<string, number>> | undefined),
  }
  const longest = Math.max(0, ...system.invariants.map(({ within = 0 }) => within / 1000))
  const storm = {
    ...usualStorm,
    settleMillis: Math.max(ordinaryStorm.settleMillis, longest + afterDeadline),
    ...outline.storm,
  }
  const part = {
    system,
    design: outline.design ?? {},
    parameters: (outline.parameters ?? {}) as Readonly<Record<string, number>>,
    topology: { ...usualTopology, ...outline.topology },
  }
  return defineStory(
    {
      name,
      ...(outline.aliases !== undefined && { aliases: outline.aliases }),
      summary,
      parts: part,
      expects,
      ...(outline.needsFault && { needsFault: true }),
      about: about ?? system.invariants.map((invariant) => invariant.name),
      ...(outline.opening !== undefined && { opening: outline.opening }),
    },
    outline.story ?? dozen(system, size, storm.settleMillis),
    storm,
  )
}

const isSystem = (subject: Scenario | AnySystem): subject is AnySystem => "boot" in subject

const storms = new WeakMap<AnySystem, Scenario>()

/** A scenario, or the storm of a system. */
export const scenarioOf = (subject: Scenario | AnySystem): Scenario => {
  if (!isSystem(subject)) return subject
  const storm = storms.get(subject) ?? { ...scenarioIn({ system: subject }), file: subject.file }
  storms.set(subject, storm)
  return storm
}
