/** `npm run readme` writes those parts of the documentation anew that say what code says. */
import { writeFileSync } from "node:fs"
import { pagesWithOutput, withOutput } from "./guide-output.ts"
import { pages, placeOf, renewed } from "./sections.ts"

for (const page of pages) writeFileSync(placeOf(page), renewed(page))
for (const page of pagesWithOutput) writeFileSync(placeOf(page), await withOutput(page))
