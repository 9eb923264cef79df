/** The scenario menu lists every system with its scenarios, followed by recent sessions. */
import * as Result from "effect/Result"
import { decodeToken, type Input, type Scenario } from "#run"
import { type Choice, headingOf } from "./controls/menus.ts"

/** An earlier session: its replay token and a summary of its result. */
export interface Recent {
  readonly token: string
  readonly words: string
}

/** What a session starts from: a scenario's script, or a complete input. */
export interface Start {
  readonly scenario: Scenario
  readonly input?: Input
}

/** Returns the part of a scenario's name before the slash. */
const familyOf = ({ name }: Scenario): string => name.split("/")[0] ?? name

/** Describes a family of scenarios, using the system of the same name if there is one. */
const descriptionOf = (family: string, scenarios: readonly Scenario[]): string =>
  scenarios
    .flatMap(({ parts }) => Object.values(parts))
    .map(({ system }) => system)
    .find(({ name }) => name === family)?.description ?? "Several systems run together."

/** Decodes a token. Returns undefined if its format or scenario is unknown. */
const startOf = (token: string, scenarios: readonly Scenario[]): Start | undefined => {
  const decoded = decodeToken(token, scenarios)
  if (Result.isFailure(decoded)) return undefined
  const { input } = decoded.success
  const scenario = scenarios.find(({ name }) => name === input.scenario)
  return scenario === undefined ? undefined : { scenario, input }
}

/** Returns the earlier sessions that can still be replayed. */
export const playable = (recent: readonly Recent[], scenarios: readonly Scenario[]): readonly Choice<Start>[] =>
  recent.flatMap(({ token, words }) => {
    const value = startOf(token, scenarios)
    return value === undefined ? [] : [{ label: value.scenario.name, words, note: "again", value }]
  })

export const picker = (
  scenarios: readonly Scenario[],
  now: Scenario,
  before: readonly Choice<Start>[],
): readonly Choice<Start>[] => {
  const listed = scenarios.filter(({ isListed = true }) => isListed)
  const families = Map.groupBy(listed, familyOf)
  return [
    ...[...families].flatMap(([family, members]) => [
      headingOf(family, descriptionOf(family, members)),
      ...members.map((scenario) => ({
        label: scenario.name,
        words: scenario.summary,
        note: scenario.name === now.name ? "now" : scenario.expects,
        value: { scenario },
      })),
    ]),
    ...(before.length === 0 ? [] : [headingOf("recent", "Replay an earlier session."), ...before]),
  ]
}
