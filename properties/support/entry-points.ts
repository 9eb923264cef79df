/** The entry points of the package. */
import { createRequire } from "node:module"

const require = createRequire(import.meta.url)

/** Each import specifier, with its source file relative to the repository. */
export const entryPoints: readonly { readonly name: string; readonly file: string }[] =
  require("../../src/bin/entry-points.cjs").entryPoints("snowglobe-source")
