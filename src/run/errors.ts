/** Errors that an assertion hands to a test runner, which prints them as they are. */
import { escapeControls } from "#text"

/** Escapes the control characters in the message and stack of an error and of its causes. */
export const escapeMessages = (error: unknown): void => {
  const seen = new Set<Error>()
  for (let each = error; each instanceof Error && !seen.has(each); each = each.cause) {
    seen.add(each)
    // `Reflect.set` does not throw if an error class has made these properties read-only.
    Reflect.set(each, "message", escapeControls(String(each.message)))
    if (each.stack !== undefined) Reflect.set(each, "stack", escapeControls(each.stack))
  }
}
