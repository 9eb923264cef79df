/** Lets the bundler drop the parts of a user's file that a page does not need. */
import jsTokens from "js-tokens"

/** The functions that only build a value. A bundler must assume that any call has side effects, and so do the calls in its arguments. */
const definers = /^(?:defineSystem|defineScenario|defineCourse|withInvariants)$/

/** Wraps each top-level `= defineSystem(…)` in a function that is marked as pure. The lines keep their numbers. */
export const withPureDefinitions = (source: string): string => {
  const tokens = [...jsTokens(source)]
  const code = tokens.filter(({ type }) => !/Comment|WhiteSpace|LineTerminator/.test(type))
  let [depth, isInDefinition] = [0, false]
  for (const [nth, token] of code.entries()) {
    const { type, value } = token
    if (
      depth === 0 &&
      definers.test(value) &&
      /^(?:=|default)$/.test(code[nth - 1]?.value ?? "") &&
      code[nth + 1]?.value === "("
    ) {
      token.value = `/* @__PURE__ */ (() => ${value}`
      isInDefinition = true
    }
    if (type !== "Punctuator") continue
    if (/^[([{]$/.test(value)) depth++
    if (/^[)\]}]$/.test(value)) depth--
    if (depth === 0 && isInDefinition) {
      token.value = "))()"
      isInDefinition = false
    }
  }
  // The tokenizer only guesses whether a slash starts a regular expression.
  return depth === 0 ? tokens.map(({ value }) => value).join("") : source
}
