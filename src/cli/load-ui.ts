/** Loads the terminal UI, which only the commands that open it pay for. */

import * as Effect from "effect/Effect"
import { quote } from "#simulator/text"
import { refuse } from "./usage.ts"

/** React and Ink read these once, when they load. Without colours, Ink also drops bold and inverse, so the UI limits the depth itself. */
const settings = { FORCE_COLOR: "3", NODE_ENV: "production" }

export const loadUi = Effect.gen(function* () {
  const { env } = process
  const given = { ...env }
  const theme = env.SNOWGLOBE_THEME
  if (theme && theme !== "light" && theme !== "dark")
    return yield* refuse(`SNOWGLOBE_THEME is ${quote(theme)}, but it must be light or dark`)
  Object.assign(env, settings)
  const ui = yield* Effect.promise(() => import("#ui"))
  for (const name of Object.keys(settings))
    if (name in given) env[name] = given[name]
    else delete env[name]
  return ui
})
