/** `npm run readme` regenerates the sections of the documentation that come from code. */
import { writeFileSync } from "node:fs"
import { pagesWithOutput, withOutput } from "./guide-output.ts"
import { pages, pageUrl, regenerated } from "./sections.ts"

for (const page of pages) writeFileSync(pageUrl(page), await regenerated(page))
for (const page of pagesWithOutput) writeFileSync(pageUrl(page), await withOutput(page))
