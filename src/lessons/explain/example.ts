/** Chooses the command that shows what a design does. */

import { type Design, declarationOf, parseDesign, type System, violatedBy } from "#simulator/kit"
import { type Scenario, tokenCommand } from "#simulator/run"
import { commandLine, settingFlags } from "#simulator/text"

/** A command line, and the scenario that it runs if that was written for the design. */
export interface Example {
  readonly command: string
  readonly scenario?: Scenario
}

/** Whether a scenario's other choices violate its invariants by themselves, so that its report may be about them. */
const blamesAnotherFlaw = ({ system, about, card, needsFault, design: all }: Scenario, design: Design): boolean => {
  // The card of a script may name its fix. A search can end on any flaw.
  if (card?.prefer !== undefined && !needsFault)
    return !Object.keys(parseDesign(card.prefer)).some((name) => name in design)
  const others = Object.fromEntries(Object.entries(all).filter(([choice]) => !(choice in design)))
  return declarationOf(system, others).breaks.some((name) => about.includes(name))
}

/**
 * A command that demonstrates a design value. For a flawed design it ends in a violation, and is a scripted scenario if possible,
 * otherwise a random search or a stored counterexample. For a correct design it runs `SYSTEM/storm`.
 */
export const exampleOf = (scenarios: readonly Scenario[], system: System, design: Design): Example => {
  const declared = declarationOf(system, design)
  const pairs = Object.entries(design)
  const own = scenarios.filter((each) => each.system === system)
  const otherChoices = (each: Scenario) => Object.keys(each.design).length
  const [scenario] = own
    .filter((each) => pairs.every(([choice, value]) => each.design[choice] === value))
    .filter(({ expects, about }) =>
      expects === "holds"
        ? violatedBy(declared).length === 0
        : about.some((name) => violatedBy(declared).includes(name)),
    )
    .filter((each) => !blamesAnotherFlaw(each, design))
    .toSorted((a, b) => otherChoices(a) - otherChoices(b))
  if (scenario) return { command: commandLine([scenario.needsFault ? "shake" : "run", scenario.name]), scenario }
  const [token] = Object.values(declared.canBreak)
  if (declared.breaks.length === 0 && token !== undefined) return { command: tokenCommand(token) }
  const storm = own.find(({ name }) => name.endsWith("/storm")) ?? own[0]
  return { command: commandLine(["shake", storm?.name ?? `${system.name}/storm`, ...settingFlags("design", design)]) }
}
