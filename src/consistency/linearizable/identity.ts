
/** A key for comparing values: two values with the same identity are equal. */
export type Identity = string | number | boolean | null

/**
 * A primitive is its own identity, and other plain data gets a canonical string. Throws a TypeError for anything else.
 */
export const identityOf = (value: unknown): Identity => {
  switch (typeof value) {
    case "number":
    case "boolean":
      return value
    case "string":
      return value.startsWith(encodedPrefix) ? encodedPrefix + canonical(value) : value
    default:
      return value === null ? null : encodedPrefix + canonical(value)
  }
}

/** Distinguishes encoded values from ordinary strings. */
const encodedPrefix = "\u0000"

const canonical = (value: unknown): string => {
  if (value === null || value === undefined || typeof value === "number" || typeof value === "boolean")
    return `${value}`
  if (typeof value === "string") return JSON.stringify(value)
  if (typeof value === "bigint") return `${value}n`
  if (Array.isArray(value)) return `[${value.map(canonical).join()}]`
  const prototype = typeof value === "object" ? Object.getPrototypeOf(value) : undefined
  if (prototype === Object.prototype || prototype === null) {
    const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))
    return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${canonical(field)}`).join()}}`
  }
  throw new TypeError("a model whose states or operations are more than plain data has to tell them apart itself")
}
