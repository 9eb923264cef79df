/**
 * Speeds up the start of a process. Node resolves each of the thousands of import statements in Effect and in the sources separately,
 * and that takes longer than compiling the modules.
 */
import { type ResolveFnOutput, type ResolveHookSync, registerHooks } from "node:module"

const ownRoot = new URL("../..", import.meta.url).href

/** The cache key of an import in Snowglobe or in Effect. Imports with the same key resolve to the same file. */
const keyOf = (specifier: string, parent: string): string | undefined => {
  const isOwn = parent.startsWith(ownRoot)
  if (!specifier.startsWith(".")) return isOwn ? specifier : undefined
  return isOwn || parent.includes("/node_modules/effect/") ? new URL(specifier, parent).href : undefined
}

/** Calls `load`, and meanwhile resolves each imported module only once. */
export const withCachedResolution = async <A>(load: () => Promise<A>): Promise<A> => {
  const cache = new Map<string, ResolveFnOutput>()
  const resolve: ResolveHookSync = (specifier, context, next) => {
    const key = context.conditions.includes("import") ? keyOf(specifier, context.parentURL ?? "") : undefined
    if (key === undefined) return next(specifier, context)
    const resolved = cache.get(key) ?? { ...next(specifier, context), shortCircuit: true }
    cache.set(key, resolved)
    return resolved
  }
  const hooks = registerHooks({ resolve })
  try {
    return await load()
  } finally {
    hooks.deregister()
  }
}
