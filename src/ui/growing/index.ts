/** The growing-site game, "From one server to many regions". It has its own UI, in which the player scales a site. */

import { addFaults } from "#run"
import { openScreen, type ShowOptions, type ShowResult } from "../app.tsx"
import { paintTooSmall } from "../screen.ts"
import { colourLevel } from "../terminal/ansi.ts"
import { Game } from "./game.ts"
import { paintGrowing } from "./paint.ts"
import { GamePlayer } from "./player.ts"

const fps = 30
/** The milliseconds per frame spent on simulating ahead. The limit keeps the keyboard responsive. */
const workMillis = 20

/** Runs the game until the player quits. `show` opens a related scenario, after which the game resumes. */
export const showGrowing = async (
  options: ShowOptions,
  show: (options: ShowOptions) => Promise<ShowResult>,
): Promise<ShowResult> => {
  const { stdout, process, ascii, scenario, scenarios, session } = options
  const script = scenario.script(session.seed ?? 1)
  const design = { ...script.design, ...session.design }
  const game = new Game(scenario, addFaults({ ...script, design, faults: [] }, session.faults ?? script.faults))
  const isPlain = ascii || colourLevel(process.env, true, () => stdout.getColorDepth()) === "none"
  for (;;) {
    const player = new GamePlayer(game, scenarios)
    const ended = await openScreen({
      ...options,
      theme: player.theme,
      fps,
      paint: (canvas) => {
        if (!paintTooSmall(canvas)) paintGrowing(canvas, player.scene(isPlain))
      },
      key: (name, screen) => {
        const { theme } = player
        player.press(name)
        if (player.theme !== theme) screen.theme(player.theme)
        if (player.exit !== "no") screen.quit()
      },
      frame: (millis) => {
        const until = performance.now() + workMillis
        while (!game.isAhead && performance.now() < until) game.work()
        // Cap the elapsed time, so that a slow simulation step does not make the animation jump.
        game.pass(Math.min(millis, 100))
        return game.step === "play"
      },
    })
    if (ended.by === "quit" && typeof player.exit === "object") {
      const { at: _, ...others } = options
      const shown = await show({ ...others, scenario: player.exit, session: {} })
      if (shown.ended.by === "quit" && !shown.startsSearch) continue
      return shown
    }
    return { ended, ending: { result: game.end(), designRuns: [], otherwise: {} } }
  }
}
