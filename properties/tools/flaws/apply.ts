/** Preload this module with `node --import` to run a program with the mutant whose JSON is in `SNOWGLOBE_MUTANT`. */
import { registerHooks } from "node:module"
import { type Mutant, mutatedSource, urlOf } from "./mutant.ts"

const mutant: Mutant = JSON.parse(process.env.SNOWGLOBE_MUTANT ?? "")

registerHooks({
  load: (url, context, next) => {
    const loaded = next(url, context)
    return url === urlOf(mutant).href ? { ...loaded, source: mutatedSource(mutant) } : loaded
  },
})
