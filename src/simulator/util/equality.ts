/** Structural equality and memoization. Effect's `Equal` does not fit: it also looks into class instances, and caches its results. */

type Fields = Readonly<Record<string, unknown>>

const isPlainObject = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype

const sameItems = (one: readonly unknown[], other: readonly unknown[]): boolean => {
  if (one.length !== other.length) return false
  for (let nth = 0; nth < one.length; nth++) if (!deepEqual(one[nth], other[nth])) return false
  return true
}

const sameFields = (one: Fields, other: Fields): boolean => {
  let more = 0
  for (const field in one) {
    const value = other[field]
    if (!deepEqual(one[field], value) || (value === undefined && !(field in other))) return false
    more--
  }
  for (const _ in other) more++
  return more === 0
}

/** Compares arrays and plain objects structurally, and all other values with `Object.is`. */
export const deepEqual = (one: unknown, other: unknown): boolean => {
  if (typeof one !== "object") return Object.is(one, other)
  if (one === other) return true
  if (Array.isArray(one)) return Array.isArray(other) && sameItems(one, other)
  return isPlainObject(one) && isPlainObject(other) && sameFields(one, other)
}

/** Caches the last result of `make`, which must be pure. Its argument must not be mutated afterwards. */
export const memoized = <Of, Made>(make: (of: Of) => Made): ((of: Of) => Made) => {
  let last: { readonly of: Of; readonly made: Made } | undefined
  return (of) => {
    last = { of, made: last !== undefined && deepEqual(last.of, of) ? last.made : make(of) }
    return last.made
  }
}

/** Returns a function that computes its result again only if an item of `keyOf()` has changed, by identity. */
export const derived = <A>(keyOf: () => readonly unknown[], compute: () => A): (() => A) => {
  let last: { readonly key: readonly unknown[]; readonly value: A } | undefined
  return () => {
    const key = keyOf()
    if (last === undefined || last.key.some((each, nth) => each !== key[nth])) last = { key, value: compute() }
    return last.value
  }
}
