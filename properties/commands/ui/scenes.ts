/** Fixtures for UI tests: helpers that drive a controller, and named scenes that are built by pressing keys. */
import * as Result from "effect/Result"
import { type Input, parseFaults, type Scenario } from "#run"
import { scenarios } from "#scenarios"
import { Controller } from "../../../src/ui/controls/controller.ts"
import { paintScreen } from "../../../src/ui/screen.ts"
import { Session, type SessionOptions } from "../../../src/ui/session/session.ts"
import { Canvas } from "../../../src/ui/terminal/canvas.ts"
import { shop } from "./shop.ts"

const known: readonly Scenario[] = [...scenarios, shop]
const scenario = (name: string): Scenario => known.find((each) => each.name === name) as Scenario

/** The session length in microseconds. It is enough for every test, and cheaper to generate than the default hour. */
export const lasts = 180_000_000

/** Opens a scenario at constant speed and starts it. */
export const startScenario = (
  name: string,
  options: SessionOptions = {},
  more: Partial<ConstructorParameters<typeof Controller>[0]> = {},
): Controller =>
  press(
    new Controller({
      session: new Session(scenario(name), { lasts, ...options }),
      scenarios,
      isConstantSpeed: true,
      ...more,
    }),
    "space",
  )

/** Opens a scenario at constant speed, and leaves it paused once its views are known. */
export const openScenario = (name: string): Controller => press(startScenario(name, {}, { now: () => 0 }), "space")

/** Opens a scenario with a fixed input: its script with some fields replaced. */
const startWithInput = (name: string, instead: Partial<Input>): Controller =>
  startScenario(name, { input: { ...scenario(name).script(1), ...instead } })

export const frameOf = (controller: Controller, columns: number, rows: number): Canvas => {
  const canvas = new Canvas(columns, rows)
  controller.resize(columns, rows)
  paintScreen(canvas, controller.scene())
  return canvas
}

/** Advances by `millis` of virtual time, or until a violation pauses the run. */
export const wait = (controller: Controller, millis: number): Controller => {
  for (let passed = 0; passed < millis && controller.session.mode === "live"; passed += 10) controller.frame(10)
  return controller
}

export const press = (controller: Controller, ...keys: readonly string[]): Controller => {
  for (const key of keys) controller.press(key)
  return controller
}

/** Advances until the current replay has finished. */
export const finishReplay = (controller: Controller): Controller => {
  for (let frames = 0; frames < 80; frames++) controller.frame(100)
  return controller
}

/** Advances until the card has been computed. */
export const finishCard = (controller: Controller): Controller => {
  while (controller.scene().cardMillis !== undefined) controller.frame(10)
  return controller
}

/** Advances until the current rerun has finished. */
export const finishRerun = (controller: Controller): Controller => {
  while (controller.session.mode === "working") controller.frame(10)
  return controller
}

const faults = (...spelled: readonly string[]) => Result.getOrThrow(parseFaults(spelled.join(",")))

const lost = (): Controller => wait(press(startScenario("replication/lost-write"), "x"), 10_000)

/** Runs a scenario until its violation. */
const runToViolation = (name: string): Controller => wait(press(openScenario(name), "space"), 100_000)

const shopping = (): Controller => press(wait(startScenario(shop.name), 500), "space")

/** The states that every panel must be able to show. */
export const scenes = {
  "the opening": () => press(startScenario("replication/lost-write"), "space"),
  "just broken": lost,
  "looking back": () => press(lost(), "space", "space", "2", "[", ",", ","),
  "another design survived": () => press(wait(finishRerun(press(lost(), "d", "enter")), 3000), "space"),
  "played again": () => {
    const controller = press(lost(), "d", "enter")
    controller.session.pass(0, 150)
    return controller
  },
  "the palette": () => press(startScenario("replication/lost-write"), "f", "down", "down"),
  "the designs": () => press(startScenario("replication/lost-write"), "d"),
  "the scenarios": () => press(startScenario("replication/lost-write"), "p", "/", ..."replication/"),
  "the help": () => press(startScenario("replication/lost-write"), "?", "down", "down"),
  "a node in detail": () => press(startScenario("replication/lost-write"), "e"),
  "a filter being typed": () => press(startScenario("replication/lost-write"), "/", ..."append"),
  "a toast": () => press(startScenario("replication/lost-write"), "i"),
  "a panel alone": () => press(wait(startScenario("replication/lost-write"), 500), "2", "z"),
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
  "a partition tears the picture": () => {
    const controller = press(openScenario("replication/split-brain"), "space")
    while (controller.session.view.activeFaults.length === 0) controller.frame(10)
    return press(controller, "space")
  },
  "a ring before a shard joins": () => openScenario("ring/join-under-load"),
  "a deadlock": () => press(wait(press(openScenario("row-locks/deadlock"), "space"), 900), "space"),
  "money that is missing": () => finishCard(runToViolation("ring/transfer")),
  "two active regions": () => press(runToViolation("geodns/split-brain"), "tab", "1"),
  "the way of an order": () =>
    press(wait(startScenario("shop/end-to-end"), 1000), "space", "/", ..."placed in", "enter", "r"),
  "two designs side by side": () => finishReplay(finishRerun(press(lost(), "d", "enter"))),
  "a shop of three systems": shopping,
  "the second system of a shop": () => press(shopping(), "right", "x", "3", "down"),
  "the run before": () => wait(press(finishRerun(press(lost(), "space", "home", "]", "right", "x")), "space"), 1600),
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
