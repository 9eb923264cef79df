/**
 * Tells apart the declarations that share a name, such as the file `/state` of a shop and that of a bank, or the request `put` of two groups.
 *
 * A trace has only the name. So a run notes which nodes use each declaration, by opening it or by serving it, and a request or a state
 * fact carries its origin in a hidden field. The digest and the reports do not see that field.
 */
import type { Network } from "#simulator/world"

/** The nodes that use each declaration in a run. Uses are numbered, so that a trace reads the same during its run and after it. */
class Uses {
  count = 0
  readonly #numbers = new Map<object, Map<string, number>>()

  add(declaration: object, node: string): void {
    const byNode = this.#numbers.get(declaration) ?? new Map<string, number>()
    if (!byNode.has(node)) this.#numbers.set(declaration, byNode.set(node, this.count++))
  }

  /** Whether the first `count` uses have one of a declaration, by this node or by default by any. */
  has(count: number, declaration: object, node?: string): boolean {
    const byNode = this.#numbers.get(declaration)
    const number = node === undefined ? byNode?.values().next().value : byNode?.get(node)
    return number !== undefined && number < count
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
  if (uses.has(count, declaration, node)) return other === undefined || !uses.has(count, other, node)
  const areBothUsed = uses.has(count, declaration) && (other === undefined || uses.has(count, other))
  return areBothUsed ? false : undefined
}
