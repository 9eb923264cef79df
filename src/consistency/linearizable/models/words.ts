import type { Outcome } from "../../history.ts"

/**
 * Formats a value for display. Ambiguous strings are quoted, and control characters and wide characters are escaped.
 */
export const formatValue = (value: unknown): string => {
  if (value === null) return "nil"
  if (Array.isArray(value)) return `[${value.map(formatValue).join(" ")}]`
  if (typeof value !== "string") return String(value)
  if (/^[a-z_][\w.:-]*$/i.test(value) && !["nil", "true", "false", "empty"].includes(value)) return value
  return JSON.stringify(value).replace(
    /[^\u0020-\u02af]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
  )
}

/** Formats an operation as `words → answer`, `words → refused` or `words → ?`. */
export const formatOutcome = (words: string, outcome: Outcome, answer?: string): string => {
  switch (outcome._tag) {
    case "ok":
      return answer === undefined ? words : `${words} → ${answer}`
    case "refused":
      return `${words} → refused`
    case "unknown":
      return `${words} → ?`
  }
}
