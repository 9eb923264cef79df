/**
 * Reads the style sheets in this folder. A page or an image embeds those that it needs, so that it is one file. Only Node can read
 * them, so no module calls these functions while it loads: a page's script includes some of those modules.
 */
import { readFileSync } from "node:fs"
import { inSources } from "#simulator/files"

const comment = /\/\*.*?\*\//gs
const blankLine = /^\s*\n/gm

/** The rules of a CSS file. Its comments are about the source code, so they are left out. */
export const readCss = (file: URL): string => readFileSync(file, "utf8").replace(comment, "").replace(blankLine, "")

/** The rules of the named files in this folder, in the order given. */
export const readSheets = (...names: readonly string[]): string =>
  names.map((name) => readCss(inSources(`web/styles/${name}`))).join("")
