// Models compare values with `===`, so EDN values are converted to primitives.
import type { Value } from "#consistency"
import type { Dialect } from "./dialect.ts"
import { type Edn, formatEdn, Word } from "./edn.ts"
import { Malformed, quote } from "./malformed.ts"

/** Matches strings that could be mistaken for the EDN text of another value. */
const ambiguous = /^(?:[:'"\\[{#]|[-+]?\d{16,}$|\d+\/\d+$)/

/**
 * Converts a form to a value that a register, list or queue can hold. A non-primitive form becomes its EDN text. So
 * does an ambiguous string, so that different forms stay different. Throws `Malformed`.
 */
export const scalarOf = (form: Edn, dialect: Dialect, line: number): Value => {
  if (form === null || typeof form === "boolean" || typeof form === "number") return form
  if (!dialect.anyValue) {
    if (typeof form === "string") return form
    throw new Malformed(line, `${quote(formatEdn(form))} is no value; one is text, a number, true, false or null`)
  }
  if (typeof form === "string") return ambiguous.test(form) ? formatEdn(form) : form
  // Prefix a symbol, because it could be mistaken for a string.
  return form instanceof Word && !ambiguous.test(form.text) ? `'${form.text}` : formatEdn(form)
}

/** Converts a form to a key. */
export const keyOf = (form: Edn): string => (typeof form === "string" ? form : formatEdn(form))
