/** Writes the few CSS rules whose values come from TypeScript. Most of them only set variables, which the style sheets use. */

export const cssRule = (selector: string, declarations: Readonly<Record<string, string>>): string => {
  const lines = Object.entries(declarations).map(([property, value]) => `  ${property}: ${value};\n`)
  return `${selector} {\n${lines.join("")}}\n`
}

/** Makes `rules` apply only while a media query matches. */
export const mediaRule = (query: string, rules: string): string => `@media ${query} {\n${rules}}\n`
