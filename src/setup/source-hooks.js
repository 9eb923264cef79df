/** Lets Node load `src`. Node strips the types itself, and caches the result for each file. */
import { readFileSync } from "node:fs"
import { registerHooks } from "node:module"
import { fileURLToPath } from "node:url"
import { transformSync } from "rolldown/utils"

/** Node cannot load JSX. */
const compileJsx = (path) => {
  const { code, errors } = transformSync(path, readFileSync(path, "utf8"), { tsconfig: false })
  if (errors.length > 0) throw errors[0]
  return { format: "module", source: code, shortCircuit: true }
}

registerHooks({
  resolve: (specifier, context, next) =>
    next(specifier, { ...context, conditions: ["snowglobe-source", ...context.conditions] }),
  load: (url, context, next) => (url.endsWith(".tsx") ? compileJsx(fileURLToPath(url)) : next(url, context)),
})
