/** A user of the whole terminal UI at 80×24, without a terminal. Time passes only when the user waits. */
import { expect } from "vitest"
import { type Lesson, lessons } from "#lessons"
import { quietScenarioOf, scenarioNamed, scenarios } from "#systems"
import type { Destination } from "../../src/ui/navigation.ts"
import { Navigator, type NavigatorOptions } from "../../src/ui/navigator.ts"
import { TopScreen } from "../../src/ui/screens/top.tsx"
import { canvasOf } from "../tools/ink-frame.ts"
import { navigatorOptions } from "./navigation.fixtures.ts"

const lasts = 30_000_000

export const lessonNamed = (name: string): Lesson => lessons.find((each) => each.name === name) ?? expect.fail(name)

export const toLesson = (name: string): Destination => ({ _tag: "lesson", lesson: lessonNamed(name) })
export const toRun = (name: string): Destination => ({ _tag: "run", scenario: scenarioNamed(name), session: { lasts } })
export const toSystem = (name: string): Destination => ({
  _tag: "run",
  scenario: quietScenarioOf(name, scenarios) ?? expect.fail(name),
  session: { lasts, isQuiet: true },
})

export class User {
  readonly options: NavigatorOptions
  readonly navigator: Navigator

  constructor(first: NavigatorOptions["first"], more: Partial<NavigatorOptions> = {}) {
    this.options = { ...navigatorOptions(first), ...more }
    this.navigator = new Navigator(this.options)
  }

  get screen(): string {
    return canvasOf(TopScreen, { scene: this.navigator.scene(), width: 80, height: 24 }).toString()
  }

  get keyBar(): string {
    return this.screen.split("\n").at(-1) ?? expect.fail()
  }

  /** Each word is the name of a key, a wall time such as `3s`, `wait` until nothing moves, or `trace`, which turns to that page. */
  does(script: string): this {
    for (const word of script.split(" ").filter((each) => each !== "")) {
      if (word === "wait") this.#wait(60)
      else if (word === "trace") this.#turnToTrace()
      else if (/^[\d.]+s$/.test(word)) this.#wait(Number.parseFloat(word))
      else {
        this.navigator.press(word)
        this.#frame(0)
      }
    }
    return this
  }

  #turnToTrace(): void {
    for (let turns = 0; turns < 4 && !this.screen.includes("╭ trace"); turns++) this.does("tab")
    expect(this.screen).toContain("╭ trace")
  }

  #wait(seconds: number): void {
    for (let tenths = 0; tenths < 10 * seconds && this.#frame(100); tenths++);
  }

  /** All background work ends within the frame. Returns whether anything still moves. */
  #frame(millis: number): boolean {
    const { navigator } = this
    while (navigator.work());
    let moves = navigator.frame(millis)
    while (navigator.top?._tag === "run" && navigator.top.model.session.isRerunning) moves = navigator.frame(0)
    return moves
  }
}
