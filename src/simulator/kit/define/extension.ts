/**
 * Extensions: a feature as a mixin of an algorithm's class. An extension names only what it needs, so unrelated features do not
 * depend on each other. `combine` then builds the class that a node runs.
 */

// biome-ignore lint/suspicious/noExplicitAny: TypeScript requires this signature for a class that a mixin extends
export type Class = abstract new (...args: any[]) => object

/** The members that a feature adds to a class, or overrides in it. Create one with `extension`. @internal */
export interface Extension<C extends Class = Class> {
  /** The class or the other extension that it builds on. */
  readonly of: Class | Extension
  readonly extend: (Base: never) => C
}

/** The type of an object that has this extension. */
export type InstanceOf<E extends Extension> = E extends Extension<infer C> ? InstanceType<C> : never

/**
 * Defines an extension of the class or extension `of`. Its code can use only the members of `of`.
 *
 * @example
 * const ReadRepair = extension(Replica, (Base) => class ReadRepair extends Base { … })
 */
export const extension = <C extends Class, Extended extends Class>(
  of: C | Extension<C>,
  extend: (Base: C) => Extended,
): Extension<Extended> => ({ of, extend })

/** The extension from which `combine` has made a class. */
const origins = new WeakMap<Class, Extension>()

/** Whether a class is `part`, inherits from it, or was combined with it. */
export const isMadeOf = (Whole: Class | null, part: Class | Extension): boolean =>
  Whole !== null && (Whole === part || origins.get(Whole) === part || isMadeOf(Object.getPrototypeOf(Whole), part))

type Members<Extensions> = Extensions extends readonly [infer First extends Extension, ...infer Rest]
  ? InstanceOf<First> & Members<Rest>
  : unknown

type Combined<Extensions> = Extensions extends readonly [...Extension[], Extension<infer Last>]
  ? new (
      ...args: ConstructorParameters<Last>
    ) => Members<Extensions>
  : never

/**
 * Applies extensions to a class, in order. If several override a method, the last one runs first, and `super` calls the one before
 * it. The result takes the constructor arguments of the last extension.
 *
 * @throws If an extension comes before the class or extension that it builds on, or replaces a method of an unrelated one.
 * @example
 * const Node = combine(Replica, ReadRepair, AntiEntropy)
 */
export const combine = <const Extensions extends readonly [Extension, ...Extension[]]>(
  Base: Class,
  ...extensions: Extensions
): Combined<Extensions> => {
  const applied = new Map<Extension, Class>()
  const declares = (part: Class | Extension, name: string): boolean =>
    typeof part === "function"
      ? name in part.prototype
      : Object.hasOwn(applied.get(part)?.prototype, name) || declares(part.of, name)
  let Parent = Base
  for (const each of extensions) {
    const Child = each.extend(Parent as never)
    if (!isMadeOf(Parent, each.of))
      throw new Error(`The extension ${Child.name} must come after the class or extension that it builds on.`)
    // The compiler sees each extension alone, so it cannot notice that two of them have chosen the same name.
    for (const name of Object.getOwnPropertyNames(Child.prototype))
      if (name in Parent.prototype && !declares(each.of, name))
        throw new Error(`The extension ${Child.name} replaces the method ${name} of an unrelated one; rename it.`)
    applied.set(each, Child)
    origins.set(Child, each)
    Parent = Child
  }
  return Parent as Combined<Extensions>
}
