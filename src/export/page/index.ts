/** The browser entry point of an exported page. The page's script calls it with the bundled scenarios and lessons. */
import { type Lesson, Played } from "#lessons"
import type { Scenario } from "#run"
import { inputOf, type Sent } from "./embedded-run.ts"
import { Learner } from "./lesson.ts"
import { element, Reader } from "./viewer.ts"

const opened = (scenarios: readonly Scenario[]) => {
  const sent: Sent = JSON.parse(element("story").textContent ?? "")
  const scenario = scenarios.find(({ name }) => name === sent.input.scenario)
  if (scenario === undefined) throw new Error(`the page does not include the scenario ${sent.input.scenario}`)
  const line = element("replay").textContent ?? undefined
  const reader = new Reader({ ...sent, scenario, input: inputOf(scenario, sent), line }, sent.load)
  return { sent, reader }
}

/** Plays the run that is embedded in the page. */
export const open = (scenarios: readonly Scenario[]): void => {
  opened(scenarios)
}

/** Like `open`, but also starts the page's lesson, if it has one. */
export const teach = (scenarios: readonly Scenario[], lessons: readonly Lesson[]): void => {
  const { sent, reader } = opened(scenarios)
  const { lesson: taught, load } = sent
  const lesson = lessons.find(({ title }) => title === taught?.title)
  if (taught !== undefined && lesson !== undefined)
    new Learner(reader, { lesson, taught, load, played: new Played(scenarios) })
}
