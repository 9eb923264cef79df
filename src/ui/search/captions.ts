/** Describes a step of shrinking by comparing two inputs. Shrinking preserves the ids of calls and faults. */

import { isUnresolved } from "#simulator/kit"
import {
  allFaultsOf,
  describeFaultWithTime,
  type Input,
  nameOfFault,
  type Operation,
  resolveSetup,
  type Scenario,
  textSanitizer,
} from "#simulator/run"
import { listed, plural } from "#simulator/text"
import { deepEqual } from "#simulator/util"
import type { Fault } from "#simulator/world"
import { labelOfFault, labelWith } from "#ui/board"

/** The size of an input: `92 calls, 5 faults`. */
export const formatSize = (scenario: Scenario, input: Input): string =>
  `${plural(input.operations.length, "call")}, ${plural(allFaultsOf(scenario, input).length, "fault")}`

/** A call in the words of its system. If it refers to an earlier response, only a run knows its payload. */
export const formatCall = (scenario: Scenario, input: Input, { call }: Operation): string => {
  if (isUnresolved(call)) return textSanitizer(input)(call._tag)
  return textSanitizer(input)(scenario.system.format(call, undefined, resolveSetup(scenario, input).parameters))
}

/** A longer label, such as that of a partition of many nodes, would push the rest of its sentence off the screen. */
const maxLabel = 72

/** A fault in the words of its system's board. */
export const formatFault = ({ system }: Scenario, fault: Fault, describe?: (fault: Fault) => string): string => {
  const label = labelWith(system.namesOnBoard, labelOfFault(fault, describe))
  return label.length > maxLabel ? nameOfFault(fault.kind) : label
}

/** The calls or faults of `list` that `other` does not have. */
export const missingIn = <A extends { readonly id: string }>(other: readonly A[], list: readonly A[]): readonly A[] => {
  const ids = new Set(other.map(({ id }) => id))
  return list.filter(({ id }) => !ids.has(id))
}

/** Names a single item, and counts several. It is empty if there is none. */
const mention = <A>(items: readonly A[], noun: string, describe: (item: A) => string): readonly string[] =>
  items.length > 1 ? [`${items.length} ${noun}s`] : items.map((item) => `“${describe(item)}”`)

/** Omits an item that was replaced by one with the same name, if the step has also removed something else. */
const withoutLookalikes = (removed: readonly string[], added: readonly string[]) => {
  const isReplaced = (text: string) => text.startsWith("“") && removed.includes(text) && added.includes(text)
  const rest = (texts: readonly string[]) => texts.filter((text) => !isReplaced(text))
  return rest(removed).length > 0 ? ([rest(removed), rest(added)] as const) : ([removed, added] as const)
}

/** What a step has changed, as a phrase such as `Without “crash n1”`. Of several changes, it names the most important ones. */
export const describeStep = (scenario: Scenario, before: Input, after: Input): string => {
  const call = (operation: Operation) => formatCall(scenario, after, operation)
  const faults = (list: readonly Fault[], describe?: (fault: Fault) => string) =>
    mention(list, "fault", (fault) => formatFault(scenario, fault, describe))
  const difference = (from: Input, to: Input) => [
    ...faults(missingIn(allFaultsOf(scenario, to), allFaultsOf(scenario, from))),
    ...mention(missingIn(to.operations, from.operations), "call", (each) => formatCall(scenario, from, each)),
  ]
  const [removed, added] = withoutLookalikes(difference(before, after), difference(after, before))
  const resized = Object.entries(after.size).flatMap(([name, n]) => (before.size[name] === n ? [] : `${name}=${n}`))
  if (resized.length > 0) return `With ${listed(resized)}`
  if (added.length > 0) return `With ${listed(added)}${removed.length > 0 ? ` instead of ${listed(removed)}` : ""}`
  if (removed.length > 0) return `Without ${listed(removed).replace(/^\d/, "these $&")}`
  const isNew = <A>(old: readonly A[], ignored: Partial<A> = {}) => {
    return (item: A) => !old.some((each) => deepEqual({ ...each, ...ignored }, { ...item, ...ignored }))
  }
  const simpler = [
    ...faults(after.faults.filter(isNew(before.faults, { at: 0 })), describeFaultWithTime),
    ...mention(after.operations.filter(isNew(before.operations, { at: 0 })), "call", call),
  ]
  if (simpler.length > 0) return `With a simpler form of ${listed(simpler)}`
  const moved = [
    ...faults(after.faults.filter(isNew(before.faults))),
    ...mention(after.operations.filter(isNew(before.operations)), "call", call),
  ]
  if (moved.length > 0) return `With ${listed(moved)} moved in time`
  if (after.strategy !== before.strategy) return "With no preemption of fibers"
  return "With a shorter run"
}
