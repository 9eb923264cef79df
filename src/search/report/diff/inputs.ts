/** Describes how the inputs of two runs differ. */

import { operationName } from "#simulator/consistency"
import { formatFault, formatTime, type Operation, type RunResult, resolveSetup } from "#simulator/run"
import { maskData, plural } from "#simulator/text"

type Settings = Readonly<Record<string, string | number>>

/** The design and the parameters of a run, including those that its input leaves to the scenario or the system. */
const settingsOf = ({ scenario, input }: RunInput, kind: "design" | "parameters"): Settings =>
  resolveSetup(scenario, input)[kind]

const diffValues = <A>(noun: string, a: A, b: A, format: (value: A) => string = String): readonly string[] =>
  a === b ? [] : [`${noun} ${format(a)} → ${format(b)}`]

/** Describes the settings that both runs have, with different values. */
const diffSettings = (noun: string, a: Settings, b: Settings): readonly string[] =>
  Object.keys(a)
    .sort()
    .filter((key) => Object.hasOwn(b, key) && a[key] !== b[key])
    .map((key) => `${noun} ${key}: ${a[key]} → ${b[key]}`)

/** Describes the differences between two lists, matched by id. More than 2 differences of a kind are only counted. */
const diffLists = <A extends { readonly id: string }>(
  noun: string,
  a: readonly A[],
  b: readonly A[],
  format: (value: A) => string,
): readonly string[] => {
  const inA = new Set(a.map(({ id }) => id))
  const inB = new Map(b.map((each) => [each.id, each]))
  const removed = a.filter(({ id }) => !inB.has(id))
  const added = b.filter(({ id }) => !inA.has(id))
  const changed = a.flatMap((each) => {
    const other = inB.get(each.id)
    return other === undefined || format(each) === format(other) ? [] : [`${noun} ${format(each)} → ${format(other)}`]
  })
  const some = (word: string, all: readonly A[]) => {
    if (all.length === 0) return []
    return all.length > 2
      ? [`${word} ${plural(all.length, noun)}`]
      : all.map((each) => `${word} ${noun} ${format(each)}`)
  }
  return [
    ...(changed.length > 2 ? [`${plural(changed.length, noun)} changed`] : changed),
    ...some("without", removed),
    ...some("with", added),
  ]
}

const formatOperation = ({ id, client, at, call }: Operation): string =>
  `${operationName(id)} (${client} at ${formatTime(at)}: ${JSON.stringify(maskData(call)).replaceAll('"', "")})`

type RunInput = Pick<RunResult, "scenario" | "input">

/** One phrase for each difference between two inputs; empty if they are equal. */
export const inputDifferences = (one: RunInput, other: RunInput): readonly string[] => {
  const [a, b] = [one.input, other.input]
  return [
    ...diffValues("scenario", a.scenario, b.scenario),
    ...diffValues("seed", a.seed, b.seed),
    ...diffSettings("design", settingsOf(one, "design"), settingsOf(other, "design")),
    ...diffSettings("size", settingsOf(one, "parameters"), settingsOf(other, "parameters")),
    ...diffValues("strategy", a.strategy, b.strategy),
    ...diffLists("operation", a.operations, b.operations, formatOperation),
    // Use the fault syntax, because the prose format rounds times.
    ...diffLists("fault", a.faults, b.faults, formatFault),
    ...diffValues("faults stop", a.calmAt, b.calmAt, formatTime),
    ...diffValues("healed nodes", a.core.join(" "), b.core.join(" ")),
    ...diffValues("end", a.until, b.until, formatTime),
    ...diffValues("calls that check recovery", a.declaredCallsOnly, b.declaredCallsOnly, (only) =>
      only ? "off" : "on",
    ),
    ...diffValues("earliest end", a.minEnd, b.minEnd, (time = 0) => formatTime(time)),
  ]
}
