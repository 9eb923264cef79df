/**
 * Distinguishes the declarations that share a name, such as the file `/state` of a shop and that of a bank, or the request `put` of two groups.
 *
 * A trace has only the name. So a run notes which nodes use each declaration, by opening it or by serving it, and a request or a state
 * fact carries its origin in a hidden field. The digest and the reports do not see that field.
 */
import * as Rpc from "effect/rpc/Rpc"
import type { Network } from "#simulator/world"

/** The requests that stem from one `Rpc.make`, by the empty set of middleware that it has created, and that each of them inherits. */
const families = new WeakMap<object, Rpc.AnyWithProps[]>()

/** One object for a request and all that are derived from it with the same name and payload, as by `setError` or `annotate`. */
const identityOf = (declaration: object): object => {
  if (!Rpc.isRpc(declaration)) return declaration
  const request = declaration as unknown as Rpc.AnyWithProps
  const family = families.get(request.middlewares) ?? []
  const known = family.find(
    ({ _tag, payloadSchema }) => _tag === request._tag && payloadSchema === request.payloadSchema,
  )
  if (known === undefined) families.set(request.middlewares, [...family, request])
  return known ?? request
}

/** The nodes that use each declaration in a run. Uses are numbered, so that a trace reads the same during its run and after it. */
class Uses {
  count = 0
  readonly #numbers = new Map<object, Map<string, number>>()

  add(declaration: object, node: string): void {
    const identity = identityOf(declaration)
    const byNode = this.#numbers.get(identity) ?? new Map<string, number>()
    if (!byNode.has(node)) this.#numbers.set(identity, byNode.set(node, this.count++))
  }

  /** Whether the first `count` uses have one of a declaration, by this node or by default by any. */
  has(count: number, declaration: object, node?: string): boolean {
    const byNode = this.#numbers.get(identityOf(declaration))
    const number = node === undefined ? byNode?.values().next().value : byNode?.get(node)
    return number !== undefined && number < count
  }

  /** The declarations of the first `count` uses, by this node or by default by any. */
  declarations(count: number, node?: string): readonly object[] {
    return [...this.#numbers.keys()].filter((each) => this.has(count, each, node))
  }
}

/** The declaration that has made a value, if the value names one, and the uses up to then. */
interface Origin {
  readonly declaration: object | undefined
  readonly uses: Uses
  readonly count: number
}

const originField = Symbol("origin")
const originOf = (value: unknown) => (value as { readonly [originField]?: Origin } | null | undefined)?.[originField]

/** It is undefined outside a simulation. */
type Host = Pick<Network["Service"], "self" | "runMemory"> | undefined

const usesIn = (runMemory: Map<object, unknown>): Uses => {
  if (!runMemory.has(Uses)) runMemory.set(Uses, new Uses())
  return runMemory.get(Uses) as Uses
}

/** Notes that a node opens or serves a declaration. */
export const noteUse = (host: Host, declaration: object): void => {
  if (host?.runMemory !== undefined) usesIn(host.runMemory).add(declaration, host.self)
}

/** Adds its origin to a new request or fact. Without a `declaration`, it belongs to each one that its node uses. */
export const withOrigin = <A extends object>(host: Host, value: A, declaration?: object): A => {
  if (host?.runMemory === undefined) return value
  const uses = usesIn(host.runMemory)
  return Object.defineProperty(value, originField, { value: { declaration, uses, count: uses.count } satisfies Origin })
}

/** The declaration with which a request was sent. */
export const declarationOf = (request: unknown): object | undefined => originOf(request)?.declaration

/** The declarations that were in use when a request or a fact was made, by this node or by default by any. */
export const declarationsAt = (value: unknown, node?: string): readonly object[] => {
  const origin = originOf(value)
  return origin === undefined ? [] : origin.uses.declarations(origin.count, node)
}

/** A `structuredClone` that keeps the origin. */
export const cloneMessage = (message: unknown): unknown => {
  const [copy, origin] = [structuredClone(message), originOf(message)]
  return origin === undefined ? copy : Object.defineProperty(copy, originField, { value: origin })
}

/**
 * Whether a request to `node`, or a fact of `node`, belongs to a declaration that has its name. It is undefined if the uses do not decide
 * that, because a stream or a client may repeat a declaration instead of sharing it.
 */
export const belongsTo = (value: unknown, declaration: object, node: string): boolean | undefined => {
  const origin = originOf(value)
  if (origin === undefined || origin.declaration === declaration) return true
  const { declaration: other, uses, count } = origin
  if (other !== undefined && identityOf(other) === identityOf(declaration)) return true
  if (uses.has(count, declaration, node)) return other === undefined || !uses.has(count, other, node)
  const areBothUsed = uses.has(count, declaration) && (other === undefined || uses.has(count, other))
  return areBothUsed ? false : undefined
}
