/**
 * `Date` is one class inside a run and another outside. Copiers and serializers find the handler of a value in a table, by its class, as in
 * `handlers.get(value.constructor)`. A table that was filled on the other side would have no handler, and a date would be copied as `{}`.
 */
import { RealDate, VirtualDate } from "./virtual-globals.ts"

type Table = { has(key: unknown): boolean }
type Lookup = (this: Table, key: unknown) => unknown

const [one, other] = [RealDate, VirtualDate]

/**
 * Lookups with which a `Map`, `Set`, `WeakMap` or `WeakSet` that has only one of the 2 classes as a key finds that entry by the other
 * class too. They are slower than the native ones, so the sandbox removes them after a run.
 */
export let aliasingLookups = [Map, Set, WeakMap, WeakSet].flatMap(({ prototype }) => {
  const has = prototype.has as Lookup
  return ["get", "has"].flatMap((name) => {
    const real: Lookup | undefined = Reflect.get(prototype, name)
    if (real === undefined) return []
    // These are not proxies, as other wrappers are, because they are on every hot path and must be inlined.
    const lookups = {
      [name](this: Table, key: unknown) {
        if ((key !== one && key !== other) || has.call(this, key)) return real.call(this, key)
        return real.call(this, key === one ? other : one)
      },
    }
    return { prototype, name, lookup: lookups[name] }
  })
})

/** Keeps those lookups outside runs too, for a package that a Node program loads first and that the host then uses. */
export const aliasDateKeys = (): void => {
  for (const { prototype, name, lookup } of aliasingLookups) Reflect.set(prototype, name, lookup)
}

/** For a process that runs only built-in systems, before its first run. They never use `Date`, and the lookups would cost 5 % of their time. */
export const keepNativeLookups = (): void => {
  aliasingLookups = []
}
