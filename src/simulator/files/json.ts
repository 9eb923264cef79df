/** Reads JSON within limits. Its size alone bounds neither the memory of its values nor the stack of the code that walks them. */
import { ContentError } from "./errors.ts"
import { readText } from "./text.ts"

const maxJsonDepth = 1100
const maxJsonValues = 10_000_000
/** A value of a saved call takes a longer line than this, so a saved run is never too dense. */
const bytesPerValue = 12

/** Counts before anything is allocated. Each array or object has one value more than it has commas. */
const checkLimits = (json: string): void => {
  const maxValues = Math.max(maxJsonValues, Math.floor(json.length / bytesPerValue))
  let [depth, values, isInString] = [0, 0, false]
  for (let at = 0; at < json.length; at++) {
    const char = json[at]
    if (char === "\\") at++
    else if (char === '"') isInString = !isInString
    else if (isInString) continue
    else if (char === "]" || char === "}") depth--
    else if (char === "[" || char === "{" || char === ",") {
      if (char !== "," && ++depth > maxJsonDepth)
        throw new ContentError(`it is nested deeper than the limit of ${maxJsonDepth} levels`)
      if (++values > maxValues) throw new ContentError(`it has more than the limit of ${maxValues} values`)
    }
  }
}

export const readJson = (path: string): unknown => {
  const text = readText(path)
  checkLimits(text)
  try {
    return JSON.parse(text)
  } catch {
    throw new ContentError(/^\s*[[{]/.test(text) ? "it is not valid JSON, and may be truncated" : "it is not JSON")
  }
}
