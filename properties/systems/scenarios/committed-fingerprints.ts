/** The contents of fingerprints.tsv. */
import { readFileSync } from "node:fs"
import { fingerprintFile } from "../../tools/fingerprints.ts"

export const linesOf = (text: string): readonly string[] => text.trimEnd().split("\n")
export const committed = linesOf(readFileSync(fingerprintFile, "utf8"))
export const hint =
  "A run has changed. If you intended that, run `npm run generate -- fingerprints` and give the reason in the commit."
