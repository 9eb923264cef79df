/** The extracted source of the built-in systems. The build replaces this module with its results (see src/setup/compile.js). */
import { fileURLToPath } from "node:url"
import { folderOf } from "#systems"
import { extractSystem, type SystemSource } from "./extract.ts"

/** The overview and the design sources of the built-in system with this name. */
export const sourceOf = (system: string): SystemSource =>
  extractSystem(fileURLToPath(new URL(`../../systems/${folderOf(system)}`, import.meta.url)))
