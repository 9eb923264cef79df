/** Loads the UI's components from their sources. Node strips types, but does not compile JSX. */
import { readFileSync } from "node:fs"
import { registerHooks } from "node:module"
import { fileURLToPath } from "node:url"
import { transformSync } from "rolldown/utils"

const hooks = registerHooks({
  load: (url, context, next) => {
    if (!url.endsWith(".tsx")) return next(url, context)
    const path = fileURLToPath(url)
    return { format: "module", source: transformSync(path, readFileSync(path, "utf8")).code, shortCircuit: true }
  },
})

export const { Board } = await import("../../src/ui/components/board.tsx")
export const { LessonScreen } = await import("../../src/ui/screens/lesson.tsx")
export const { RunScreen } = await import("../../src/ui/screens/run.tsx")
export const { SearchScreen } = await import("../../src/ui/screens/search.tsx")
export const { TalkScreen } = await import("../../src/ui/screens/talk.tsx")

hooks.deregister()
