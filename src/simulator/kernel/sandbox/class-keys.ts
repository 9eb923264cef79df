/**
 * `Date` is one class inside a run and another outside. Copiers and serializers find the handler of a value in a table, by its class, as in
 * `handlers.get(value.constructor)`. A table that was filled on the other side would have no handler, and a date would be copied as `{}`.
 */
import { type Swap, swap } from "./swap.ts"
import { RealDate, VirtualDate } from "./virtual-globals.ts"

type Table = { has(key: unknown): boolean }
type Lookup = (this: Table, key: unknown) => unknown

const [one, other] = [RealDate, VirtualDate]

/**
 * Lookups with which a `Map`, `Set`, `WeakMap` or `WeakSet` that has only one of the 2 classes as a key finds that entry by the other
 * class too. They are slower than the native ones, so the sandbox removes them after a run.
 */
const aliasingLookups = [Map, Set, WeakMap, WeakSet].flatMap(({ prototype }) => {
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

const withLookups: readonly Swap[] = [
  swap(globalThis, "Date", VirtualDate),
  // Packages that copy or compare values recognize a date by `value.constructor === Date`.
  swap(RealDate.prototype, "constructor", VirtualDate),
  ...aliasingLookups.map(({ prototype, name, lookup }) => swap(prototype, name, lookup)),
]

/** Whether any code has had the virtual class. Until then no table can have it as a key, and the native lookups are right. */
let isExposed = false

const expose = (): void => {
  isExposed = true
  for (const { on, name, virtual } of withLookups) Object.defineProperty(on, name, virtual)
}

/** Stands for the virtual class until its first use. An empty descriptor changes no lookup, but the sandbox still restores it. */
const untilExposed = ({ on, name, virtual }: Swap): Swap => {
  if (virtual.value !== VirtualDate) return { on, name, virtual: {} }
  const accessors: PropertyDescriptor = {
    get: () => {
      expose()
      return VirtualDate
    },
    set(value) {
      expose()
      Reflect.set(on, name, value, this)
    },
  }
  return { on, name, virtual: { ...accessors, configurable: true, enumerable: false } }
}

const withoutLookups = withLookups.map(untilExposed)

/** What the sandbox replaces for `Date`. Most systems never use that class, and the lookups would cost them 5 % of their time. */
export const dateSwaps = (): readonly Swap[] => (isExposed ? withLookups : withoutLookups)

/** Keeps the lookups outside runs too, for a package that a Node program loads first and that the host then uses. */
export const aliasDateKeys = (): void => {
  isExposed = true
  for (const { prototype, name, lookup } of aliasingLookups) Reflect.set(prototype, name, lookup)
}
