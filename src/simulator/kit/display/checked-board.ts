/** Checks what a user's board draws, so that a mistake is one line that names its place, and not an error in the layout. */

import { callSiteIn, DefinitionError, Is } from "#simulator/world"
import type { BoardSpec } from "./board-model.ts"

/** An object whose listed fields have their shapes. It may have others, because a board often spreads its state into a cell. */
const including = (fields: Readonly<Record<string, Is.Shape>>, ...required: readonly string[]): Is.Shape => ({
  ...Is.object,
  copy: (value: Readonly<Record<string, unknown>>, path) => {
    for (const [name, shape] of Object.entries(fields))
      if ((value[name] ?? undefined) !== undefined || required.includes(name))
        Is.checked(shape, value[name], `${path}.${name}`)
    return value
  },
})

/** JavaScript leaves a part out with `condition && part`. */
const orFalse = (shape: Is.Shape): Is.Shape => ({
  ...Is.either(
    shape,
    Is.shape("false", (value) => value === false),
  ),
  name: shape.name,
})

const isText = (value: unknown): boolean => [value].flat().every((each) => typeof each === "string")
const text = Is.shape("a string, or a list of shorter alternatives", isText)
const span = Is.shape(
  'a list of a text and its colour, such as ["x"] or ["x", "dim"]',
  (value) => Array.isArray(value) && isText(value[0]),
)
const share = Is.shape(
  'a list of a share and its colour, such as [0.5, "ok"]',
  (value) => Array.isArray(value) && typeof value[0] === "number",
)
const [spans, shares] = [Is.list(span), Is.list(share)]
const cells = Is.list(including({ glyph: Is.string }, "glyph"))

const rowFields = { left: spans, right: spans, meter: shares, levels: shares, cells }
const rows = Is.list(orFalse(including({ ...rowFields, list: Is.list(including(rowFields)) })))
const box = including(
  { id: Is.string, nodes: Is.list(Is.string), title: text, note: orFalse(text), rows },
  "id",
  "rows",
)
const dial = including(
  { ranges: cells, dots: cells, centre: Is.list(spans), legend: spans },
  "ranges",
  "dots",
  "centre",
  "legend",
)
const logs = including(
  {
    indexes: Is.list(Is.integer),
    rows: Is.list(
      including(
        { node: Is.string, role: span, epoch: span, entries: Is.list(Is.any) },
        "node",
        "role",
        "epoch",
        "entries",
      ),
    ),
    clients: Is.list(including({ node: Is.string, status: span }, "node", "status")),
  },
  "indexes",
  "rows",
  "clients",
)
const column = including({ title: text, subtitle: text, boxes: Is.list(box), dial, logs }, "title")
/** It may be NaN, as an average is before its first value. */
const count = Is.shape("a number", (value) => typeof value === "number")
const tally = including(
  { of: text, terms: Is.list(including({ count, label: text }, "count", "label")) },
  "of",
  "terms",
)
const majority = including({ of: Is.string, members: Is.list(Is.string) }, "of", "members")
const picture = including(
  { tally, columns: Is.list(column), majorities: Is.list(majority), regions: Is.list(Is.string), legend: spans },
  "tally",
  "columns",
)
const live = including({ draw: Is.callback, flow: Is.callback }, "draw")

/** The board of the system with this name, with checks of its results. An error of its code names the system and the line. */
export const checkedBoard = (system: string, board: BoardSpec): BoardSpec => {
  const blamed =
    <Given extends unknown[], A>(code: (...given: Given) => A) =>
    (...given: Given): A => {
      try {
        return code(...given)
      } catch (error) {
        if (error instanceof DefinitionError) throw new DefinitionError(`the board of ${system}: ${error.message}`)
        const place = callSiteIn(Object(error).stack ?? "")
        throw new DefinitionError(`the board of ${system} throws${place && ` at ${place}`}: ${error}`)
      }
    }
  return blamed((watch) => {
    const own = board({ ...watch, on: (events, handle) => watch.on(events, blamed(handle)) })
    if (!own) return undefined
    Is.checked(live, own, "its result")
    const checked = {
      draw: blamed((followed?: string) => Is.checked(picture, own.draw(followed), "draw()")),
      ...(own.flow && { flow: blamed(own.flow) }),
    }
    // A copy would lose the getters of a class, and freeze those of an object.
    return new Proxy(checked, { get: (_, field) => Reflect.get(field in checked ? checked : own, field) })
  })
}
