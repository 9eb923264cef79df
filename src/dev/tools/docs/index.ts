/** `npm run readme` regenerates the sections of the documentation that come from code. */
import { writeFileSync } from "node:fs"
import { pagesWithOutput, withOutput } from "./guide-output.ts"
import { pages, placeOf, renewed } from "./sections.ts"

for (const page of pages) writeFileSync(placeOf(page), renewed(page))
for (const page of pagesWithOutput) writeFileSync(placeOf(page), await withOutput(page))
