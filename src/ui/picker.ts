/** The picker: every system with its scenarios, and the sessions that ended last. */
import * as Result from "effect/Result"
import { decodeToken, type Input, type Scenario } from "#run"
import { type Choice, headingOf } from "./menus.ts"

/** A session that ended: the token that plays it again, and what came of it. */
export interface Recent {
  readonly token: string
  readonly words: string
}

/** What a session is begun with: a scenario's story, or a whole input. */
export interface Start {
  readonly scenario: Scenario
  readonly input?: Input
}

/** The first half of a scenario's name. */
const familyOf = ({ name }: Scenario): string => name.split("/")[0] ?? name

/** What a family of scenarios is about: the description of the system that bears its name, if one does. */
const descriptionOf = (family: string, scenarios: readonly Scenario[]): string =>
  scenarios
    .flatMap(({ parts }) => Object.values(parts))
    .map(({ system }) => system)
    .find(({ name }) => name === family)?.description ?? "Several systems run together."

/** What a token plays, where its scenario is known and its format read. */
const startOf = (token: string, scenarios: readonly Scenario[]): Start | undefined => {
  const decoded = decodeToken(token, scenarios)
  if (Result.isFailure(decoded)) return undefined
  const { input } = decoded.success
  const scenario = scenarios.find(({ name }) => name === input.scenario)
  return scenario === undefined ? undefined : { scenario, input }
}

/** The sessions that can still be played. */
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
