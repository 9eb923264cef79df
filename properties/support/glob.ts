import { globSync } from "node:fs"

/** The files below `cwd` that match the patterns, outside `node_modules`. They are sorted, and use `/` on every platform. */
export const filesMatching = (patterns: string | readonly string[], cwd: string | URL): string[] =>
  globSync(patterns, { cwd, exclude: ["**/node_modules"] })
    .map((file) => file.replaceAll("\\", "/"))
    .toSorted()
