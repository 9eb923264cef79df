/** Formats the text of an SQL statement for traces and reports. */

/** A string literal or a quoted name, or else a gap: whitespace and `--` comments. */
const quotedOrGap = /('[^']*'|"[^"]*")|(?:\s|--.*)+/g

/** Puts SQL on one line, without its `--` comments. Between quotes, only a line break or a tab changes, with the indentation after it. */
export const onOneLine = (sql: string): string =>
  sql
    .replace(quotedOrGap, (_, quoted?: string) => (quoted === undefined ? " " : quoted.replace(/[^\S ]\s*/g, " ")))
    .trim()
