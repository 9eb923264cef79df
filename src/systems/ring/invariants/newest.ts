/** The newest version of each key that somebody was told of, and who was. */
import { isBefore, type Version } from "#consistency"
import { type At, answers } from "#kit"
import { type Read, Store } from "../protocol.ts"

export interface Newest {
  readonly version: Version
  readonly id: string
  readonly at: At
}

/** Takes in a version if it is newer, and says so. */
export const learn = (all: Map<string, Newest>, key: string, told: Newest): boolean => {
  const known = all.get(key)
  if (known !== undefined && !isBefore(known.version, told.version)) return false
  all.set(key, told)
  return true
}

/** What clients were told of a key: that it is saved, or what it is. */
export const acknowledged = answers(Store, "put").map(({ id, answer: { key, wrote } }) => ({ id, key, version: wrote }))

/** The calls that return keys with their values. */
export const readCalls = ["get", "scan", "list", "crowd"] as const

/** Every key that a response returns, with its value and version. */
export const seen = answers(Store, ...readCalls).mapAccum<null, Read & { readonly id: string }>(
  () => null,
  (_, { id, answer }) => {
    if ("saw" in answer) return [null, [{ id, key: answer.key, version: answer.saw, text: answer.text }]]
    return [null, ("pages" in answer ? answer.pages.flat() : answer.reads).map((read) => ({ id, ...read }))]
  },
)

export const format = ({ epoch, lsn }: Version): string => (lsn === 0 ? "nothing" : `version ${epoch}.${lsn}`)
