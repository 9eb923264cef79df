/** The browser entry point of an exported page. The page's script calls it with the bundled scenarios and lessons. */

import * as Result from "effect/Result"
import { type Lesson, LessonRunner } from "#lessons"
import { markKnownByName, type Scenario, scenarioOfInput } from "#simulator/run"
import { element } from "./dom.ts"
import { type EmbeddedRun, expandInput } from "./embedded-run.ts"
import { LessonPanel } from "./lesson.ts"
import { Viewer } from "./viewer.ts"

const opened = (scenarios: readonly Scenario[]) => {
  const sent: EmbeddedRun = JSON.parse(element("embedded-run").textContent ?? "")
  for (const each of scenarios) markKnownByName(each)
  const scenario = Result.getOrUndefined(scenarioOfInput({ operations: [], ...sent.input }, scenarios))
  if (scenario === undefined) throw new Error(`the page does not include the scenario ${sent.input.scenario}`)
  const line = element("replay").textContent ?? undefined
  const viewer = new Viewer({ ...sent, scenario, input: expandInput(scenario, sent), line }, sent)
  return { sent, viewer }
}

/** Plays the run that is embedded in the page. */
export const open = (scenarios: readonly Scenario[]): void => {
  opened(scenarios)
}

/** Like `open`, but also starts the page's lesson, if it has one. */
export const teach = (scenarios: readonly Scenario[], lessons: readonly Lesson[]): void => {
  const { sent, viewer } = opened(scenarios)
  const { lesson: taught, load } = sent
  const lesson = lessons.find(({ title }) => title === taught?.title)
  if (taught !== undefined && lesson !== undefined)
    new LessonPanel(viewer, { lesson, taught, load, runner: new LessonRunner(scenarios) })
}
