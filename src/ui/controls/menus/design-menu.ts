/** The menu that replays a run with another design or other parameters. It is generated from the system's design choices. */
import { type Design, isCorrect, spellDesign, violatedBy } from "#simulator/kit"
import { differingChoices, sameDesign } from "../../session/design-runs.ts"
import type { Session } from "../../session/session.ts"
import { glyphs } from "../../terminal/glyphs.ts"
import type { Commands } from "../commands.ts"
import { hasDesign } from "../session-state.ts"
import { type Menu, type MenuRow, submenu } from "./overlays.ts"
import { parameterRows } from "./value-editors.ts"

/** A design choice of the system. It `isFlawed` if its value in this run is. */
type Choice = Session["scenario"]["system"]["designs"][string] & { readonly name: string; readonly isFlawed: boolean }

const heading = (label: string, description: string): MenuRow => ({ label, description, isHeading: true })

/** Returns every design choice, the flawed ones first. */
const choicesOf = ({ scenario, design }: Session): readonly Choice[] =>
  Object.entries(scenario.system.designs)
    .map(([name, choice]) => {
      const current = choice.values[design[name] ?? choice.default]
      return { ...choice, name, isFlawed: current !== undefined && !isCorrect(current) }
    })
    .toSorted((a, b) => Number(b.isFlawed) - Number(a.isFlawed))

/** The choices that the run, the scenario or its fix sets, or else those that can violate its invariants, or else all. */
const relevantChoices = ({ session, narrator }: Commands): readonly Choice[] => {
  const { scenario, design } = session
  const all = choicesOf(session)
  const isSetIn = (values: Design, choice: Choice) => choice.name in values && values[choice.name] !== choice.default
  const isInFix = ({ name }: Choice) => narrator.change?.[name] !== undefined
  const set = all.filter((choice) => isSetIn(design, choice) || isSetIn(scenario.design, choice) || isInFix(choice))
  if (set.length > 0) return set

  const endangeredBy = ({ values }: Choice) => Object.values(values).flatMap((value) => violatedBy(value))
  const related = all.filter((choice) => endangeredBy(choice).some((invariant) => scenario.about.includes(invariant)))
  return related.length > 0 ? related : all
}

/** What a value is, after the mark of its verdict if this session has compared it with other values. */
const noteOf = (
  { design, designRuns }: Session,
  choice: string,
  value: string,
  quality: "correct" | "flawed",
): string => {
  const state = design[choice] === value ? "current" : quality
  const wasCompared = differingChoices(designRuns.map((run) => run.design)).includes(choice)
  // Only the design that this row replays counts. Any other run with the value may have failed because of another choice.
  const ownRun = designRuns.find((run) => sameDesign(run.design, { ...design, [choice]: value }))
  return wasCompared && ownRun !== undefined ? `${glyphs[ownRun.verdict]} ${state}` : state
}

/** Returns the values of choices, under the question of each choice. */
export const designRows = (controller: Commands, choices = choicesOf(controller.session)): readonly MenuRow[] =>
  choices.flatMap(({ name, description, values }) => [
    // A choice without a description has only its name as its question.
    heading(name, description === `${name}?` ? "" : description),
    ...Object.entries(values).map(([value, declared]) => ({
      label: `${name}=${value}`,
      description: declared.description,
      note: noteOf(controller.session, name, value, isCorrect(declared) ? "correct" : "flawed"),
      act: () => controller.redesign({ [name]: value }),
    })),
  ])

/** The fix that a card has found, or else the defaults of all flawed choices. */
const fixOf = ({ session, narrator }: Commands): { readonly fix: Design; readonly reason: string } => {
  if (narrator.card?.problem.tone === "bad" && narrator.change !== undefined)
    return { fix: narrator.change, reason: "The same input violates nothing with it." }
  const flawed = choicesOf(session).filter(({ isFlawed }) => isFlawed)
  const fix = Object.fromEntries(flawed.map((choice) => [choice.name, choice.default]))
  return { fix, reason: "Replace each flawed value with the default." }
}

/** The fix under its heading, unless the run already has it. */
const fixSection = (controller: Commands): readonly MenuRow[] => {
  const { fix, reason } = fixOf(controller)
  if (hasDesign(controller.session, fix)) return []
  const fixedValues = choicesOf(controller.session).flatMap(({ name, values }) =>
    Object.entries(values).filter(([value]) => value === fix[name]),
  )
  const description = fixedValues.map(([, declared]) => declared.description).join(" ")
  return [
    heading("fix", reason),
    { label: spellDesign(fix), description, note: "correct", act: () => controller.redesign(fix) },
  ]
}

const parameterSection = (rows: readonly MenuRow[]): readonly MenuRow[] =>
  rows.length === 0 ? [] : [heading("parameters", "Change values with ← and →, or type them."), ...rows]

/** A row that opens the parameters, or nothing if the system has none. */
const parameterLink = (controller: Commands, rows: () => readonly MenuRow[]): readonly MenuRow[] => {
  if (rows().length === 0) return []
  const menu: Menu = {
    title: "parameters",
    hint: "↑↓ select · ←→ change · / filter · enter replay with these values · esc close",
    rows,
  }
  return [{ ...submenu(controller, "parameters", "Change the parameters of the system.", () => menu), key: "p" }]
}

/** The fix, the relevant choices or all of them, and the parameters. A filter searches all choices. */
export const designMenu = (controller: Commands, showsAll = false): Menu => {
  const all = choicesOf(controller.session)
  const relevant = relevantChoices(controller)
  const fix = fixSection(controller)
  const editedParameters = parameterRows(controller)
  const more = submenu(controller, "more", `Show all ${all.length} choices.`, () => designMenu(controller, true))
  const repeatsFix = ({ label }: MenuRow) => label === fix.at(-1)?.label
  return {
    title: "designs",
    hint: "↑↓ select · / filter · enter replay with this design · esc close",
    rows: (_, isFiltered) => {
      const parameters = parameterSection(editedParameters())
      if (isFiltered) return [...designRows(controller, all), ...parameters]
      if (showsAll) return [...fix, ...designRows(controller, all), ...parameters]
      const choices = designRows(controller, relevant).filter((row) => !repeatsFix(row))
      if (relevant.length < all.length) choices.push(more)
      if (!controller.session.isQuiet || all.length === 0) return [...fix, ...choices, ...parameters]
      // A quiet session is about no choice in particular, so its list of them is long. Either list would push the other off the first page.
      return [...fix, ...parameterLink(controller, editedParameters), ...choices]
    },
  }
}
