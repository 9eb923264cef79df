/** Checks of every scenario's card and opening that need no run. */

import { expect, it } from "vitest"
import { scenarios } from "#systems"
import { withoutStacks } from "../play.ts"

withoutStacks()

it("every scenario has a card, except the storms and those for use by hand", () => {
  const without = scenarios.filter(({ name, card }) => card === undefined && !/\/(storm|by-hand)$/.test(name))
  expect(without.map(({ name }) => name)).toEqual([])
})

it("no opening describes the effect of a fault as present before any fault has begun", () => {
  const presentEffect = /\b(is|are) (partitioned|isolated|unreachable|down|slow|lost)\b|cannot reach/
  const early = scenarios.filter(({ opening, script }) => {
    // A clause after "while" refers to the time of its main clause.
    if (opening === undefined || !presentEffect.test(opening.question.split(/\. | while /)[0] ?? "")) return false
    const { faults } = script(1)
    return faults.length > 0 && faults.every(({ at }) => at > opening.at * 1000)
  })
  expect(early.map(({ name }) => name)).toEqual([])
})
