/** Preload this module with `node --import` to run a program with the mutant whose JSON is in `SNOWGLOBE_MUTANT`. */
import { registerHooks } from "node:module"
import { type Mutant, mutatedSources } from "./mutant.ts"

const mutant: Mutant = JSON.parse(process.env.SNOWGLOBE_MUTANT ?? "")
const sources = mutatedSources(mutant)

registerHooks({
  load: (url, context, next) => {
    const loaded = next(url, context)
    const source = sources.get(url)
    return source === undefined ? loaded : { ...loaded, source }
  },
})
