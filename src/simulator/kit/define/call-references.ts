/**
 * References: calls that use a value from earlier in the run, such as the id of an order that was created.
 *
 * An input stores such a call with a number for each reference. When the call starts, that number selects one of the values that the
 * reference's event stream has emitted. The trace has only the completed call.
 */
import { isObject } from "effect/Predicate"
import { type Entry, hashPair, hashText } from "#simulator/world"
import { type Events, listen } from "../invariants/events.ts"
import type { ClientCall, RpcCodecs } from "../rpc/codecs.ts"
import { DefinitionError } from "./errors.ts"
import type { CallResolver } from "./system.ts"

/** The fields that replace those of a generated payload, or a function from that payload to the one that is sent. */
type Replacement<Payload> = (Payload extends object ? Partial<Payload> : Payload) | ((generated: Payload) => Payload)

/** The values that a call can refer to. With several streams, the call takes one value from each. */
export type CallReference<Payload> = Events<Replacement<Payload>> | readonly Events<Replacement<Payload>>[]

export type CallReferences = ReadonlyMap<string, readonly Events<unknown>[]>

/** The field of a stored call that has the number for each of its references. */
export const selectorsField = "~earlier"
export type StoredCall = ClientCall & { readonly [selectorsField]?: readonly number[] }

/** Half of the drawn numbers select the latest value, and shrinking moves towards them. A number above these is the key of one value. */
const maxForLatest = 4
export const maxSelector = 2 * maxForLatest + 1

export const isUnresolved = (call: unknown): call is Required<StoredCall> =>
  Array.isArray((call as StoredCall | null)?.[selectorsField])

export const withoutSelectors = ({ [selectorsField]: _, ...call }: StoredCall): ClientCall => call

/** Applies a `Replacement` to a generated payload. */
export const replaceIn = (generated: unknown, replacement: unknown): unknown => {
  if (typeof replacement === "function") return replacement(generated)
  return isObject(generated) && isObject(replacement) ? { ...generated, ...replacement } : replacement
}

/** An emitted value. Its hash depends only on the operation that caused it, so it is the same in every stream. */
interface Candidate {
  readonly hash: number
  readonly value: unknown
}

/** The number that selects exactly this value. */
const keyOf = ({ hash }: Candidate): number => maxSelector + 1 + (hash >>> 0)

/**
 * Selects the value with a key, the latest value, or else one by rendezvous hashing. In each case, the selection stays the same if
 * shrinking removes the operations behind other values, which an index would not.
 */
const select = (candidates: readonly Candidate[], number = 0): Candidate | undefined =>
  number > maxForLatest && number <= maxSelector
    ? candidates.toSorted((a, b) => hashPair(a.hash, number) - hashPair(b.hash, number))[0]
    : (candidates.find((each) => keyOf(each) === number) ?? candidates.at(-1))

/** Creates the resolver of one run. `nameOf` returns the id of a node. */
export const resolverOf =
  (system: string, references: CallReferences, wires: ReadonlyMap<string, RpcCodecs>) =>
  (nameOf: (node: number) => string): CallResolver<ClientCall> => {
    const listeners: ((entry: Entry) => void)[] = []
    /** An error is thrown at the next call, because it would otherwise surface in the node that appends the entry. */
    let failure: DefinitionError | undefined
    const attempt = <A>(tag: string, body: () => A): A | undefined => {
      try {
        return body()
      } catch (error) {
        failure ??= new DefinitionError(`${system}: references.${tag} fails: ${error}`)
        return undefined
      }
    }
    const collect = (tag: string, stream: Events<unknown>): readonly Candidate[] => {
      const candidates: Candidate[] = []
      const counts = new Map<string, number>()
      const see = listen(stream, nameOf, (value, { operation }) => {
        const nth = counts.get(operation) ?? 0
        counts.set(operation, nth + 1)
        candidates.push({ hash: hashPair(hashText(operation), nth), value })
      })
      listeners.push((entry) => attempt(tag, () => see(entry)))
      return candidates
    }
    const emitted = new Map([...references].map(([tag, all]) => [tag, all.map((stream) => collect(tag, stream))]))

    const complete = (call: Required<StoredCall>): ClientCall | undefined => {
      const { _tag: tag, ...stored } = withoutSelectors(call)
      const { payload } = wires.get(tag) as RpcCodecs
      const selected = (emitted.get(tag) ?? []).map((candidates, nth) => select(candidates, call[selectorsField][nth]))
      if (selected.includes(undefined)) return undefined
      const completed = selected.map((each) => each?.value).reduce(replaceIn, payload.in(stored))
      return { _tag: tag, ...(payload.keep(completed) as object) }
    }
    return {
      see: (entry) => {
        for (const see of listeners) see(entry)
      },
      pin: (call, like) => {
        if (!isUnresolved(call)) return call
        const shared = isUnresolved(like) ? like[selectorsField] : []
        const selectors = (emitted.get(call._tag) ?? []).map((candidates, nth) => {
          const own = call[selectorsField][nth] ?? 0
          // A call with two references, such as a transfer, gets the same two values in the same order.
          const isShared = (key: number | undefined) => candidates.some((each) => keyOf(each) === key)
          const selected = select(candidates, [shared[nth], ...shared].find(isShared) ?? own)
          return selected === undefined ? own : keyOf(selected)
        })
        return { ...call, [selectorsField]: selectors }
      },
      resolve: (call) => {
        const resolved = isUnresolved(call) ? attempt(call._tag, () => complete(call)) : call
        if (failure !== undefined) throw failure
        return resolved
      },
    }
  }
