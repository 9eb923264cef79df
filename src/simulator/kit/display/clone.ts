/**
 * A deep copy that keeps prototypes and shared references. A frozen object is shared instead of copied. It uses no recursion, because
 * a history of writes can be a long chain. It adds the number of values that it has visited to `size`.
 */
export const clone = <A>(root: A, size = { values: 0 }): A => {
  const copies = new Map<object, object>()
  const copyOf = (value: unknown): unknown => {
    size.values++
    if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value
    if (value instanceof Date || ArrayBuffer.isView(value)) return structuredClone(value)
    const known = copies.get(value)
    if (known !== undefined) return known
    let collection: Map<unknown, unknown> | Set<unknown> | undefined
    if (value instanceof Map) collection = new Map()
    if (value instanceof Set) collection = new Set()
    const copy = collection ?? (Array.isArray(value) ? [] : Object.create(Object.getPrototypeOf(value)))
    copies.set(value, copy)
    return copy
  }
  const result = copyOf(root)
  // The iteration also visits the objects that it adds.
  for (const [from, to] of copies) {
    if (from instanceof Map) for (const [key, value] of from) (to as typeof from).set(copyOf(key), copyOf(value))
    else if (from instanceof Set) for (const value of from) (to as typeof from).add(copyOf(value))
    else if (Array.isArray(from)) for (const value of from) (to as unknown[]).push(copyOf(value))
    else for (const [key, value] of Object.entries(from)) (to as Record<string, unknown>)[key] = copyOf(value)
  }
  return result as A
}
