/** Detects cyclic values. Messages, facts and stored values must be acyclic, so that they can be copied, hashed and written as JSON. */

/** Only a value that is nested deeper than this is searched for a cycle, so ordinary values need no bookkeeping. */
export const suspiciousDepth = 64

const hasChildren = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !ArrayBuffer.isView(value)

const isDeeperThan = (value: object, depth: number): boolean => {
  if (depth === 0) return true
  if (Array.isArray(value)) {
    for (const each of value) if (hasChildren(each) && isDeeperThan(each, depth - 1)) return true
    return false
  }
  for (const key in value) {
    const each = (value as Record<string, unknown>)[key]
    if (hasChildren(each) && isDeeperThan(each, depth - 1)) return true
  }
  return false
}

/** Whether a value may have a cycle through arrays and properties. It allocates nothing, so it can run for every message. */
export const mayBeCyclic = (value: unknown): boolean => hasChildren(value) && isDeeperThan(value, suspiciousDepth)

const childrenOf = (value: object): Iterable<readonly [unknown, unknown]> =>
  value instanceof Map ? value : Object.entries(value instanceof Set ? [...value] : value)

/**
 * Describes the first cycle in a value, or returns undefined. An object that is merely used twice is not a cycle.
 *
 * @example cycleIn(tree) // "children.0.parent refers back to the whole value"
 */
export const cycleIn = (root: unknown): string | undefined => {
  const path: unknown[] = []
  /** The depth of each ancestor of the current value. */
  const ancestors = new Map<object, number>()
  const finished = new Set<object>()
  const spell = (depth: number) => (depth === 0 ? "the whole value" : path.slice(0, depth).map(String).join("."))
  const visit = (value: unknown): string | undefined => {
    if (!hasChildren(value) || finished.has(value)) return undefined
    const depth = ancestors.get(value)
    if (depth !== undefined) return `${spell(path.length)} refers back to ${spell(depth)}`
    ancestors.set(value, path.length)
    for (const [key, child] of childrenOf(value)) {
      path.push(key)
      const found = visit(child)
      if (found !== undefined) return found
      path.pop()
    }
    finished.add(value)
    return undefined
  }
  return visit(root)
}

/** Throws an `Error` with the path of the cycle, if the value has one. `what` names the value, such as `the payload of "put"`. */
export const refuseCycle = (what: string, value: unknown): void => {
  const cycle = cycleIn(value)
  if (cycle !== undefined) throw new Error(`${what} is cyclic: ${cycle}`)
}

/** Names a message or a fact by its `_tag`, if it has one. */
export const tagged = (noun: string, value: unknown): string => {
  const { _tag: tag } = Object(value) as { readonly _tag?: unknown }
  return typeof tag === "string" ? `the ${noun} "${tag}"` : `a ${noun}`
}
