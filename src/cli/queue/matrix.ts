/** `matrix --queue`: others judge the designs. */
import * as Effect from "effect/Effect"
import { codeOf } from "../code-hash.ts"
import type { Judging } from "../rows.ts"
import { judgeByOthers } from "./coordinator.ts"
import { tellCrew, watching } from "./watch.ts"

export const judgeElsewhere = (url: string, { setting: { load }, tasks, watchdogMillis }: Judging) => {
  const screen = watching()
  const name = `the matrix of ${new Set(tasks.map(({ scenario }) => scenario)).size === 1 ? tasks[0]?.scenario : "all systems"}`
  const judged = judgeByOthers({
    url,
    code: codeOf(load),
    load,
    watchdogMillis,
    name,
    tasks,
    see: (done, crew) => screen.write(`${done} of ${tasks.length} designs`, tellCrew(crew)),
  })
  return Effect.ensuring(judged, Effect.sync(screen.wipe))
}
