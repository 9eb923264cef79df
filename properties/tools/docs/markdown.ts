/** Writes the blocks of Markdown that several generators need. */

export const fenced = (code: string, language = "ts"): string => `\`\`\`${language}\n${code.trimEnd()}\n\`\`\``

export const table = (header: readonly string[], rows: readonly (readonly string[])[]): string =>
  [header, header.map(() => "---"), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`)
    .join("\n")
