/**
 * Gives operations names that a reader can follow: “o29zar overwrites o1k3f” becomes “#2 overwrites #1”.
 *
 * The ids themselves cannot change, because tokens and random draws depend on them. Systems and invariants also put them into sentences
 * of their own. So `operationNamesOf` chooses the names, and `withOperationNames` replaces the ids in the finished text.
 *
 * | The ids of an input, in order of time | Their names   | Why                                      |
 * | ------------------------------------- | ------------- | ---------------------------------------- |
 * | `o29zar`, `o1k3f`                     | `#1`, `#2`    | A search has drawn them.                 |
 * | `w1`, `r2`                            | `w1`, `r2`    | A reader can look them up in the script. |
 * | `w3`, `r41`, in a storm               | `#1`, `#2`    | They remain of a longer, random script.  |
 * | `o1`, `o2`                            | `o1`, `o2`    | They fit the numbering of a script.      |
 * | `o1`, `o29zar`                        | `#1`, `#2`    | Beside a random id, `o1` is random too.  |
 * | `first`, `o29zar`                     | `first`, `#2` | A person has chosen `first`.             |
 */
import { maskData } from "#simulator/text"
import type { Input, Operation } from "../input/input.ts"

/** The display name of each renamed operation, by id. */
export type OperationNames = Readonly<Record<string, string>>

type Workload = Pick<Input, "operations"> & Partial<Pick<Input, "scenario">>

/** Where an id comes from. An input does not record that, so `originOf` reads it from the spelling. */
type Origin =
  /** A search draws `o` and a number in base 36, such as `o29zar`. */
  | { readonly _tag: "Random" }
  /** A script numbers its operations from 1, after the first letter of their calls, such as `w3` for a write. */
  | { readonly _tag: "Script"; readonly number: number }
  /** An id such as `o17` has both spellings. */
  | { readonly _tag: "Ambiguous"; readonly number: number; readonly fitsScript: boolean }
  /** Any other id was chosen by a person, and is never replaced. */
  | { readonly _tag: "Chosen" }

/** `position` is the operation's place in its input, from 1. */
const originOf = ({ id, call }: Operation, position: number): Origin => {
  // Replacing an id such as `of` or `one` would damage the sentences that have that word.
  const mayBeWord = /^[a-z]{1,3}$/.test(id)
  const looksRandom = /^o[0-9a-z]{1,5}$/.test(id) && !mayBeWord
  const looksNumbered = /^[a-z]\d+$/.test(id)
  if (!looksNumbered) return { _tag: looksRandom ? "Random" : "Chosen" }

  const number = Number(id.slice(1))
  if (!looksRandom) return { _tag: "Script", number }

  // A script gives `o17` to its 17th operation, or to a call such as `order`. It writes no leading zero.
  const callStartsWithO = /^o/i.test(Object(call)._tag)
  const fitsScript = (number === position || callStartsWithO) && !id.startsWith("o0")
  return { _tag: "Ambiguous", number, fitsScript }
}

const isSurelyRandom = (origin: Origin): boolean =>
  origin._tag === "Random" || (origin._tag === "Ambiguous" && !origin.fitsScript)

const mayBeRandom = ({ _tag }: Origin): boolean => _tag === "Random" || _tag === "Ambiguous"

type ParsedOperation = Operation & { readonly origin: Origin }

/** The numbered ids, if one is too high for so few operations: `w3` and `r41` read better as `#1` and `#2`. */
const idsOfShrunkScript = (operations: readonly ParsedOperation[]): readonly string[] => {
  const numbered = operations.flatMap(({ id, origin }) => ("number" in origin ? { id, number: origin.number } : []))
  const isShrunk = numbered.some(({ number }) => number > operations.length)
  if (!isShrunk) return []
  // A call may have a key or a value that is spelled like an id, and that must stay as it is.
  const wordsInCalls = new Set(JSON.stringify(operations.map(({ call }) => call)).split(/\W+/))
  return numbered.map(({ id }) => id).filter((id) => !wordsInCalls.has(id))
}

const idsToReplace = ({ operations, scenario }: Workload): ReadonlySet<string> => {
  const parsed = operations.map((operation, nth) => ({ ...operation, origin: originOf(operation, nth + 1) }))
  // The script of a `*/storm` scenario is arbitrary. Any other script keeps its numbers, by which a reader can look its operations up.
  const shrunk = scenario?.endsWith("/storm") ? idsOfShrunkScript(parsed) : []
  const comesFromSearch = shrunk.length > 0 || parsed.some(({ origin }) => isSurelyRandom(origin))
  if (!comesFromSearch) return new Set()
  // In the input of a search, the ambiguous ids count as random too.
  const random = parsed.filter(({ origin }) => mayBeRandom(origin)).map(({ id }) => id)
  return new Set([...random, ...shrunk])
}

/** Names generated operations `#1`, `#2` and so on, in order of time. The operations of a script keep their ids, unless it was shrunk. */
export const operationNamesOf = (workload: Workload): OperationNames => {
  const replaced = idsToReplace(workload)
  const inTime = workload.operations.toSorted((a, b) => a.at - b.at)
  const names: Record<string, string> = {}
  for (const [nth, { id }] of inTime.entries()) {
    if (replaced.has(id)) names[id] = `#${nth + 1}`
  }
  return names
}

const nameOf = (id: string, names: OperationNames): string | undefined =>
  Object.hasOwn(names, id) ? names[id] : undefined

/** As a word, `c2` means the client, even if an operation has that id too. */
const isClientId = (word: string): boolean => /^c\d/.test(word)

const renameWord = (word: string, names: OperationNames): string =>
  isClientId(word) ? word : (nameOf(word, names) ?? word)

/** A text refers to the operation `c2` as `call 2` (see `operationName`), and to what it wrote as `change 2`. */
const renamePhrase = (phrase: string, names: OperationNames): string => {
  const [noun, number] = phrase.split(" ")
  const name = nameOf(`c${number}`, names)
  if (name === undefined) return phrase
  return noun === "change" ? `change ${name}` : name
}

const phraseOrWord = /(?:call|change) \d+\b|\w[\w-]*/g

const renameInText = (text: string, names: OperationNames): string =>
  text.replace(phraseOrWord, (match) => (match.includes(" ") ? renamePhrase(match, names) : renameWord(match, names)))

/** The fields of a report that hold shell commands, which work only with the real ids. */
const commandFields = new Set(["replay", "shrink"])

const renameInData = (data: unknown, names: OperationNames): unknown => {
  if (typeof data === "string") return renameInText(data, names)
  if (Array.isArray(data)) return data.map((item) => renameInData(item, names))
  if (data?.constructor !== Object) return data
  const fields = Object.entries(data).map(([field, value]) => [
    field,
    commandFields.has(field) ? value : renameInData(value, names),
  ])
  return Object.fromEntries(fields)
}

/** Renames the operations in every string of plain data, except in the commands `replay` and `shrink`. */
export const withOperationNames = <A>(data: A, names: OperationNames): A =>
  Object.keys(names).length === 0 ? data : (renameInData(data, names) as A)

/** The terminal UI renames text in every frame, so the names of a list of operations are computed once. */
const cachedNames = new WeakMap<Workload["operations"], OperationNames>()

/** Gives the operations of an input the names that its report has for them, and secrets the names of their variables. */
export const withNamesOf = <A>(workload: Workload, data: A): A => {
  const names = cachedNames.get(workload.operations) ?? operationNamesOf(workload)
  cachedNames.set(workload.operations, names)
  return withOperationNames(maskData(data), names)
}
