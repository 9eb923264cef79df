/** Measures the width of a report. Lines with a command are exempt, because they must not be wrapped. */
export const isToPaste = (line: string): boolean => /^(replay {2}|shrink {2}| {10})npx snowglobe /.test(line)

export const effectiveWidth = (lines: readonly string[]): number =>
  Math.max(...lines.filter((line) => !isToPaste(line)).map((line) => line.length))
