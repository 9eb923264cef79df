/** The program of a page: what its script calls, with the scenarios that are in it, and the lessons. */
import { type Lesson, Played } from "#lessons"
import type { Scenario } from "#run"
import { element } from "./elements.ts"
import { Learner } from "./learner.ts"
import { Reader } from "./reader.ts"
import { inputOf, type Sent } from "./story.ts"

const opened = (scenarios: readonly Scenario[]) => {
  const sent: Sent = JSON.parse(element("story").textContent ?? "")
  const scenario = scenarios.find(({ name }) => name === sent.input.scenario)
  if (scenario === undefined) throw new Error(`the page does not include the scenario ${sent.input.scenario}`)
  const line = element("replay").textContent ?? undefined
  const reader = new Reader({ ...sent, scenario, input: inputOf(scenario, sent), line }, sent.load)
  return { sent, reader }
}

/** Plays the story of the page. */
export const open = (scenarios: readonly Scenario[]): void => {
  opened(scenarios)
}

/** The same, or gives its lesson. */
export const teach = (scenarios: readonly Scenario[], lessons: readonly Lesson[]): void => {
  const { sent, reader } = opened(scenarios)
  const { lesson: taught, load } = sent
  const lesson = lessons.find(({ title }) => title === taught?.title)
  if (taught !== undefined && lesson !== undefined)
    new Learner(reader, { lesson, taught, load, played: new Played(scenarios) })
}
