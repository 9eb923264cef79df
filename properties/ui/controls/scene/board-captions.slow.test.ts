/** Tests when the board stops showing the opening question of a scenario. */
import { expect, it } from "vitest"
import { scenarios } from "#systems"
import { rotating } from "../../../support/thorough/scale.ts"
import { openScenario, press, settle } from "../../scenes.ts"

/** The scenarios whose question says that a scripted fault is still to come. The cluster would take too long. */
const announcing = scenarios.filter(
  ({ name, opening, script }) =>
    !name.startsWith("cluster/") &&
    opening !== undefined &&
    opening.tourFrom === undefined &&
    /\bwill\b|\babout to\b/.test(opening.question) &&
    script(1).faults.some(({ at }) => at > opening.at * 1000),
)

it.each(rotating(announcing, 6))("$name announces its fault only until that has begun", ({ name, opening, script }) => {
  const controller = openScenario(name, { lasts: 2 * script(1).calmAt })
  const showsQuestion = () => {
    const { question, caption } = controller.scene().board
    return [question, caption?.text].includes(opening?.question)
  }
  const begins = Math.min(...script(1).faults.flatMap(({ at }) => (at > (opening?.at ?? 0) * 1000 ? at : [])))
  expect(showsQuestion()).toBe(true)
  for (let steps = 0; steps < 5 && controller.session.at < begins; steps++) settle(press(controller, "space"))
  expect(controller.session.at).toBeGreaterThanOrEqual(begins)
  expect(showsQuestion()).toBe(false)
  controller.seek(begins - 1)
  expect(showsQuestion()).toBe(true)
})

it("keeps a question that describes its fault in the present tense", () => {
  const controller = settle(press(openScenario("cluster/slow-region"), "space"))
  expect(controller.session.view.activeFaults).not.toEqual([])
  expect(controller.scene().board.question).toMatch(/^The links of us-west get 200 ms slower/)
})
