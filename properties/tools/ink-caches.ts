/**
 * Ink splits each text into styled characters, and caches those only within a frame. Most texts of a test's frame were in its previous
 * one too, so this keeps the cache between frames. An entry depends only on its text, so no output changes.
 */

/** The private part of Ink's class `Output` that this file uses. */
interface Output {
  caches: { readonly styledChars: ReadonlyMap<string, unknown> }
  get(this: Output): unknown
}

const prototype: Output = (await import(new URL("output.js", import.meta.resolve("ink")).href)).default.prototype
const { get } = prototype

/** The texts take a few kilobytes each. */
const maxTexts = 3000

let shared: Output["caches"] | undefined

function getWithSharedCaches(this: Output): unknown {
  if (shared === undefined || shared.styledChars.size > maxTexts) shared = this.caches
  this.caches = shared
  return get.call(this)
}

/** It affects only `render`, so that a benchmark in the same process measures Ink as the command uses it. */
export const withSharedCaches = (render: () => string): string => {
  prototype.get = getWithSharedCaches
  try {
    return render()
  } finally {
    prototype.get = get
  }
}
