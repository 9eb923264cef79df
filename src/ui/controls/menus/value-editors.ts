/** Menu rows that edit a value, and those of a scenario's parameters. */

import * as Record from "effect/Record"
import { quote } from "#simulator/text"
import { clamp } from "#simulator/util"
import type { Commands } from "../commands.ts"
import type { MenuRow } from "./overlays.ts"

/** A value that ← and → move through a list, and that the user may also type. */
export class Editable<A> {
  value: A
  readonly #values: readonly A[]
  readonly #parse: ((text: string) => A | undefined) | undefined
  /** The text that the user has typed since the last arrow key. */
  #typed = ""

  /** `parse` returns undefined for text that is no value. */
  constructor(value: A, values: readonly A[], parse?: (text: string) => A | undefined) {
    this.value = value
    this.#values = values
    this.#parse = parse
  }

  /** The typed text, if it is no value. It stays, because `1.5` without its dot would be another number. */
  get mistyped(): string | undefined {
    return this.#typed !== "" && this.#parse?.(this.#typed) === undefined ? this.#typed : undefined
  }

  /** Returns whether the key has edited the value. */
  readonly edit = (key: string): boolean => {
    if (key === "left" || key === "right") {
      this.#typed = ""
      this.value = this.#neighbour(key === "left" ? -1 : 1)
      return true
    }
    if (key === "backspace") return this.#accept([...this.#typed].slice(0, -1).join(""))
    if (key === "space") return this.#accept(`${this.#typed} `)
    const isCharacter = [...key].length === 1
    if (!isCharacter) return false
    return this.#accept(this.#typed + key)
  }

  /** Returns false for a key of the menu, such as `q`, with which no value starts. */
  #accept(typed: string): boolean {
    if (this.#parse === undefined) return false
    const value = this.#parse(typed)
    if (value === undefined && /^[\p{L} /]$/u.test(typed)) return false
    this.#typed = typed
    if (value !== undefined) this.value = value
    return true
  }

  #neighbour(direction: 1 | -1): A {
    const { value } = this
    const values = this.#values
    const index = values.findIndex((each) => JSON.stringify(each) === JSON.stringify(value))
    if (index >= 0) return values[clamp(index + direction, 0, values.length - 1)] as A
    // A typed value may lie between the listed ones, or beyond them.
    const nearest = direction > 0 ? values.find((each) => each > value) : values.findLast((each) => each < value)
    return nearest ?? value
  }
}

/** An empty text and a lone minus sign count as 0, because the user is still typing. */
export const parseInteger = (text: string): number | undefined =>
  /^(?:[+-]?|[+-]?\d{1,12} ?)$/.test(text) ? Number(text) || 0 : undefined

/** Calls `act`, or refuses the first text that is no value. */
export const unlessMistyped = (
  controller: Commands,
  editors: readonly { readonly input: Pick<Editable<unknown>, "mistyped"> }[],
  act: () => void,
): void => {
  const [text] = editors.flatMap(({ input }) => input.mistyped ?? [])
  if (text === undefined) act()
  else controller.notify(`${quote(text)} is not a whole number of up to 12 digits.`)
}

/** The numbers that ← and → offer: both ends of a range, each number up to 10, and then 20, 50, 100 and so on. */
export const stepsIn = (
  { min, max }: { readonly min: number; readonly max: number },
  current = min,
): readonly number[] => {
  const round = [10, 100, 1000, 10_000, 100_000].flatMap((power) => [power, 2 * power, 5 * power])
  return [...new Set([min, max, current, ...Array(10).keys(), ...round])]
    .filter((each) => each >= min && each <= max)
    .sort((a, b) => a - b)
}

/** Replays the run with other values of parameters, or says why it cannot. */
const replayWith = (controller: Commands, edited: Readonly<Record<string, number>>): void => {
  const isUnchanged = Object.keys(edited).length === 0
  const refusal = isUnchanged
    ? "Change the value with ← and → before you press enter."
    : controller.session.whyNot(edited)
  if (refusal === undefined) controller.redesign(Record.map(edited, String))
  else controller.notify(refusal)
}

/** Returns a function that lists a row for each parameter. Choosing any of them replays the run with all edited values. */
export const parameterRows = (controller: Commands, isWanted = (_name: string) => true): (() => readonly MenuRow[]) => {
  const { session } = controller
  const { system, parameters } = session.run.setup
  const all = Object.entries(system.parameters)
    .map(([name, range]) => ({ ...range, name, current: parameters[name] ?? range.default }))
    .filter(({ name }) => isWanted(name))
    .map((each) => ({ ...each, input: new Editable(each.current, stepsIn(each, each.current), parseInteger) }))
  const act = () => {
    const edited = all.filter(({ current, input }) => input.value !== current)
    const values = Object.fromEntries(edited.map(({ name, input }) => [name, input.value]))
    unlessMistyped(controller, all, () => replayWith(controller, values))
  }
  return () =>
    all.map(({ name, description, current, input }) => ({
      label: `${name}=${input.mistyped ?? input.value}`,
      description,
      note: input.value === current ? "←→" : `was ${current}`,
      edit: input.edit,
      act,
    }))
}
