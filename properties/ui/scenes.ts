/** Fixtures for UI tests: helpers that drive a controller, and named scenes that are built by pressing keys. */
import * as Result from "effect/Result"
import { type Input, parseFaults, type Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { Controller, type ControllerOptions } from "../../src/ui/controls/controller.ts"
import type { PageName } from "../../src/ui/scene.ts"
import { Session, type SessionOptions } from "../../src/ui/session/session.ts"
import { frameOf } from "../tools/headless.ts"

const scenario = (name: string): Scenario => scenarios.find((each) => each.name === name) as Scenario

/** The session length in microseconds. It is enough for every test, and cheaper to generate than the default. */
export const lasts = 180_000_000

/** Opens a scenario, paused. Its clock never advances, so a card is computed within one frame. */
export const openScenario = (
  name: string,
  options: SessionOptions = {},
  more: Partial<ControllerOptions> = {},
): Controller =>
  new Controller({ session: new Session(scenario(name), { lasts, ...options }), scenarios, now: () => 0, ...more })

export const startScenario: typeof openScenario = (...all) => press(openScenario(...all), "space")

/** Opens a scenario with a fixed input: its script with some fields replaced. */
const startWithInput = (name: string, instead: Partial<Input>): Controller =>
  startScenario(name, { input: { ...scenario(name).script(1), ...instead } })

export const textOf = (controller: Controller, columns = 120, rows = 40): string =>
  frameOf(controller, columns, rows).toString()

/** Advances by `millis` of virtual time, or until a violation pauses the run. It does not pause at the steps of a card. */
export const wait = (controller: Controller, millis: number): Controller => {
  for (let passed = 0; passed < millis && controller.player.mode === "live"; passed += 10) {
    controller.session.pass(10_000)
    controller.frame(0)
  }
  return controller
}

/** Presses keys, and waits after each for the rerun that it starts. */
export const press = (controller: Controller, ...keys: readonly string[]): Controller => {
  for (const key of keys) {
    controller.press(key)
    while (controller.session.isRerunning) controller.frame(10)
  }
  return controller
}

/** Advances until nothing moves: at a step, on a card, or at the end. It throws after a minute of wall time. */
export const settle = (controller: Controller): Controller => {
  for (let frames = 0; controller.moving; frames++) {
    if (frames > 600) throw new Error(`The UI does not stop:\n${textOf(controller)}`)
    controller.frame(100)
  }
  return controller
}

/** Presses tab until a page is shown. */
export const turnTo = (controller: Controller, page: PageName): Controller => {
  for (let turns = 0; turns < 4 && controller.pager.page !== page; turns++) controller.press("tab")
  return controller
}

/** Selects a node, as the arrow keys or a click would. */
export const select = (controller: Controller, id: string): Controller => {
  controller.focus.select(id)
  return controller
}

const faults = (...spelled: readonly string[]) => Result.getOrThrow(parseFaults(spelled.join(",")))

const lost = (): Controller => wait(press(startScenario("replication/lost-write"), "x"), 10_000)

/** The states that every page must be able to show. */
export const scenes = {
  "the opening": () => openScenario("replication/lost-write"),
  "just broken": lost,
  "the card": () => settle(lost()),
  "the trace": () => turnTo(lost(), "trace"),
  "another design survived": () => settle(press(settle(lost()), "enter")),
  "the faults": () => press(openScenario("replication/lost-write"), "f", "down", "down"),
  "the designs": () => press(openScenario("replication/lost-write"), "d"),
  "the commands": () => press(openScenario("replication/lost-write"), ":"),
  "the help": () => press(openScenario("replication/lost-write"), "?"),
  "a step in a view": () => settle(press(settle(startScenario("row-locks/deadlock")), "space")),
  "five nodes in a storm": () =>
    wait(
      startWithInput("replication/storm", {
        size: { nodes: 5, clients: 4 },
        faults: faults(
          "isolate:n2@1s",
          "slow:n1=20x@1s",
          "skew:n3=500ms@1s",
          "latency:n1->n3=80ms@1s",
          "loss:*->*=30%@1s",
          "clog:n3->n1@1200",
          "pause:n5@1400",
          "stall:n4@1s",
          "crash:n3=torn@1800",
        ),
      }),
      2000,
    ),
  "a run that is over": () => wait(startWithInput("replication/failover", {}), 30_000),
  "a run in which nothing can happen any more": () =>
    wait(
      startWithInput("replication/lost-write", {
        operations: [],
        core: [],
        faults: faults("crash:n1@1s", "crash:n2@1s", "crash:n3@1s"),
      }),
      30_000,
    ),
} as const satisfies Readonly<Record<string, () => Controller>>

export type SceneName = keyof typeof scenes
