/** A mistake in a user's board is one line that names its place. */
import { Effect } from "effect"
import { defineSystem, Events, Invariant, scenarioOf, type View } from "snowglobe"
import { expect, it } from "vitest"
import { DefinitionError } from "#simulator/kit"
import { Session } from "../../../src/ui/session/session.ts"

const tally = { of: "jobs", terms: [] }
const withRow = (row: unknown) => () => ({
  draw: () => ({ tally, columns: [{ title: "Nodes", boxes: [{ id: "n", rows: [{}, row] }] }] }),
})

const boardOf = (board: unknown) => {
  const invariants = { starts: Invariant.never("It holds.", Events.starts, () => false) }
  const system = defineSystem({
    name: "drawn",
    description: "A node.",
    nodes: { n: Effect.never },
    invariants,
    board: board as never,
  })
  const session = new Session(scenarioOf(system), { lasts: 1_000_000 })
  session.pass(1000)
  return session.view.board
}
const draw = (board: unknown) => boardOf(board).model

const failing = () => {
  throw new TypeError("no luck")
}

it.each([
  [
    withRow({ left: [{ text: "x" }] }),
    /^the board of drawn: draw\(\)\.columns\[0]\.boxes\[0]\.rows\[1]\.left\[0] is an object; expected .*\["x"]/,
  ],
  [withRow({ right: "x" }), /rows\[1]\.right is "x"; expected a list$/],
  [withRow({ left: ["x"] }), /rows\[1]\.left\[0] is "x"/],
  [withRow({ cells: [{ colour: "ok" }] }), /rows\[1]\.cells\[0]\.glyph is undefined/],
  [withRow("x"), /rows\[1] is "x"; expected an object$/],
  [() => ({ draw: () => ({ columns: [] }) }), /draw\(\)\.tally is undefined/],
  [() => ({ tally }), /its result\.draw is undefined; expected a function$/],
  [() => ({ draw: failing }), /^the board of drawn throws at .*mistakes\.test\.ts:\d+.*: TypeError: no luck$/],
  [({ on }: Parameters<View.BoardSpec>[0]) => on(Events.starts, failing), /throws at .*no luck$/],
])("%#: %s", (board, line) => {
  expect(() => draw(board)).toThrow(DefinitionError)
  expect(() => draw(board)).toThrow(line)
})

it("accepts a cell with further fields, and a field that is undefined", () => {
  const row = { left: [["x"]], right: undefined, cells: [{ glyph: "a", colour: "ok", key: 1 }] }
  expect(draw(withRow(row)).columns[0]?.boxes?.[0]?.rows[1]).toEqual(row)
})

it("shows the tally of servers while a count has no value yet, such as an average", () => {
  const terms = [{ count: 0 / 0, label: "per node", colour: "ok" }]
  const shown = draw(() => ({ draw: () => ({ tally: { of: "jobs", terms }, columns: [] }) })).tally
  expect(shown.terms.map(({ count, label }) => `${count} ${label}`)).toEqual(["1 up", "0 down"])
})

it("reads the getters of a board that is an instance of a class", () => {
  class Drawn {
    readonly #label = "jobs"
    get strip() {
      return { label: this.#label }
    }
    draw() {
      return { tally, columns: [] }
    }
  }
  expect(boardOf(() => new Drawn()).strip.label).toBe("jobs")
})

it("accepts a row that a condition has left out", () => {
  expect(draw(withRow(false)).columns[0]?.boxes?.[0]?.rows).toHaveLength(2)
})
