/** The controller of the growing-site game: it handles keys and builds each frame's state. It never reads the wall clock. */
import { hint, type KeyHint } from "#lessons"
import type { Scenario } from "#run"
import { faultKeys } from "../controls/menus.ts"
import type {} from "../scene.ts"
import type { ThemeName } from "../terminal/theme.ts"
import type { Game } from "./game.ts"
import { type GameTime, gameFaults } from "./game.ts"
import type { GamePage, GameScene } from "./paint.ts"
import { remedies } from "./remedies.ts"
import { remedyText, symptomText } from "./text.ts"

/** The cursor movement of each arrow key, in days and hours. */
const moves: Readonly<Record<string, readonly [down: number, right: number]>> = {
  up: [-1, 0],
  down: [1, 0],
  left: [0, -1],
  right: [0, 1],
}

export class GamePlayer {
  readonly game: Game
  readonly #scenarios: readonly Scenario[]
  #view: GamePage = "site"
  /** "quit" if the player has quit, or the scenario that the player wants to open. */
  exit: "no" | "quit" | Scenario = "no"
  theme: ThemeName = "dark"
  /** The cursor for injecting the next fault. */
  #moment: GameTime = { day: 1, hour: 12 }

  constructor(game: Game, scenarios: readonly Scenario[]) {
    this.game = game
    this.#scenarios = scenarios
  }

  /** The scenario that simulates the current symptom in detail. */
  get #relatedScenario(): Scenario | undefined {
    const { symptom } = this.game
    if (symptom === undefined || symptom === "faults") return undefined
    return symptomText[symptom].scenarios.flatMap((name) => this.#scenarios.filter((each) => each.name === name))[0]
  }

  press(key: string): void {
    const { game } = this
    if (key === "q" || key === "Q" || key === "ctrl+c") {
      this.exit = "quit"
      return
    }
    const { day, hour } = this.#moment
    const [down, right] = moves[key] ?? [0, 0]
    if (down !== 0 || right !== 0) {
      this.#view = "faults"
      const lastDay = Math.max(1, game.days.length)
      this.#moment = { day: Math.min(lastDay, Math.max(1, day + down)), hour: (24 + hour + right) % 24 }
      return
    }
    const gameFault =
      this.#view === "faults" ? gameFaults.find(({ fault }) => faultKeys[fault.kind] === key) : undefined
    if (gameFault !== undefined) {
      game.inject(gameFault, this.#moment)
      this.#view = "site"
      return
    }
    if (key === "H") game.heal()
    if (key === "f" && this.#view !== "faults" && game.today !== undefined)
      this.#moment = { day: game.today.day, hour: Math.max(0, game.today.worst.hour) }
    const requested: GamePage = key === "f" ? "faults" : key === "v" ? "attempts" : key === "?" ? "explained" : "site"
    this.#view = this.#view === requested ? "site" : requested
    if (key === "space" || key === "enter") game.proceed()
    else if (key === "u") game.undo()
    else if (key === "h") game.hints = Math.min(2, game.hints + 1)
    else if (key === "t") this.theme = this.theme === "dark" ? "light" : "dark"
    else if (key === "e") this.exit = this.#relatedScenario ?? "no"
    for (const remedy of remedies) if (remedyText[remedy].key === key) game.build(remedy)
  }

  #hints(): readonly KeyHint[] {
    const { step, built } = this.game
    const leave = hint("q", "quit")
    if (this.#view === "faults")
      return [
        hint("←→↑↓", "time"),
        hint(gameFaults.map(({ fault }) => faultKeys[fault.kind]).join(" "), "inject"),
        ...(this.game.injectedFaults.length > 0 ? [hint("H", "heal all")] : []),
        hint("f", "back"),
        leave,
      ]
    if (this.#view !== "site") return [hint(this.#view === "attempts" ? "v" : "?", "back"), leave]
    if (step === "begin") return [hint("space", "start"), leave]
    if (step === "play") return [hint("space", "skip"), leave]
    return [
      ...(step === "choose" ? [hint("a…n", "build"), hint("h", "hint")] : []),
      ...(this.#relatedScenario === undefined ? [] : [hint("e", "open scenario")]),
      ...(built.length > 0 ? [hint("u", "undo")] : []),
      hint("f", "faults"),
      hint("v", "attempts"),
      ...(step === "choose" ? [hint("?", "help")] : []),
      leave,
    ]
  }

  scene(isPlain: boolean): GameScene {
    return { game: this.game, view: this.#view, moment: this.#moment, hints: this.#hints(), isPlain }
  }
}
