/** The table of commands. Key dispatch, the footer, the help and the command menu are all generated from it, so they cannot disagree. */
import type { FaultKind } from "#world"
import type { Commands } from "./commands.ts"
import { commandMenu, designMenu, faultKeys, faultMenu, scenarioMenu } from "./menus.ts"

export interface Binding {
  readonly group: "time" | "faults" | "look" | "session"
  readonly keys: readonly string[]
  /** The keys as shown in the footer and the help. */
  readonly shown: string
  /** The label in the footer. Bindings without one appear only in the help. */
  readonly hint?: string
  /** The description in the help. */
  readonly description: string
  /** Whether the card stays open. */
  readonly keepsCard?: true
  /** Returns why the binding is currently disabled, or undefined if it is enabled. */
  readonly disabledReason?: (controller: Commands) => string | undefined
  readonly act: (controller: Commands, key: string) => void
}

const afterFaultsStop = ({ session }: Commands): string | undefined =>
  session.view.faultsStopped ? "Faults have stopped. Press ← to go back, or r to restart." : undefined

/** Creates a binding that toggles a fault on the selected node. */
const faultBinding = (kind: FaultKind, hint: string, description: string): Binding => ({
  group: "faults",
  keys: [faultKeys[kind]],
  shown: faultKeys[kind],
  hint,
  description,
  disabledReason: afterFaultsStop,
  act: ({ faultActions }) => faultActions.toggle(kind),
})

/** All bindings, in the order of the help. */
export const bindings: readonly Binding[] = [
  {
    group: "time",
    keys: ["space"],
    shown: "space",
    hint: "pause",
    description: "play, pause, or go to the next step",
    act: (controller) => controller.toggle(),
  },
  {
    group: "time",
    keys: ["left", "right"],
    shown: "←→",
    hint: "time",
    description: "go to the previous or next caption",
    act: (controller, key) => controller.jump(key === "left" ? -1 : 1),
  },
  {
    group: "time",
    keys: [",", "."],
    shown: ", .",
    description: "go one event back or forward",
    act: ({ session }, key) => session.step(key === "," ? -1 : 1),
  },
  {
    group: "time",
    keys: ["-", "+", "="],
    shown: "- +",
    description: "halve or double the speed",
    act: (controller, key) => controller.changeSpeed(key === "-" ? 1 / 2 : 2),
  },
  {
    group: "time",
    keys: ["r"],
    shown: "r",
    description: "restart, without your faults and designs",
    act: (controller) => controller.restart(),
  },
  {
    group: "look",
    keys: ["up", "down"],
    shown: "↑↓",
    hint: "select",
    description: "select a node or a region (or click it)",
    act: (controller, key) => controller.move(key === "up" ? -1 : 1),
  },
  {
    group: "look",
    keys: ["1", "2", "3", "4", "5"],
    shown: "1-5",
    hint: "zoom",
    description: "open a tier of the cluster; again: its next shard or view",
    disabledReason: ({ session }) =>
      session.view.boards.parts[0]?.zooms.length ? undefined : "Only the board of the cluster has tiers to open.",
    act: (controller, key) => controller.zoomIn(Number(key) - 1),
  },
  faultBinding("crash", "crash", "crash the node, or restart it"),
  faultBinding("isolate", "cut off", "cut the node off from the network, or reconnect it"),
  faultBinding("pause", "freeze", "freeze the node, or resume it"),
  {
    group: "faults",
    keys: ["h"],
    shown: "h",
    hint: "heal",
    description: "heal all faults",
    disabledReason: (controller) =>
      afterFaultsStop(controller) ??
      (controller.session.view.activeFaults.length === 0 ? "No fault is active." : undefined),
    act: ({ faultActions }) => faultActions.healAll(),
  },
  {
    group: "faults",
    keys: ["f"],
    shown: "f",
    hint: "faults",
    description: "choose another fault, or intercept a link",
    disabledReason: afterFaultsStop,
    act: (controller) => controller.overlays.open(faultMenu(controller)),
  },
  {
    group: "session",
    keys: ["d"],
    shown: "d",
    hint: "designs",
    description: "run the same faults with another design",
    keepsCard: true,
    act: (controller) => controller.overlays.open(designMenu(controller)),
  },
  {
    group: "look",
    keys: ["enter"],
    shown: "enter",
    description: "show the card, and then play its fix",
    act: (controller) => controller.showCard(),
  },
  {
    group: "look",
    keys: ["tab"],
    shown: "tab",
    hint: "next page",
    description: "show the board, the card's view, the trace or the invariants",
    act: (controller) => controller.turnPage(),
  },
  {
    group: "session",
    keys: ["s"],
    shown: "s",
    description: "search this system and design for a violation",
    act: (controller) => controller.search(),
  },
  {
    group: "session",
    keys: ["p"],
    shown: "p",
    hint: "scenarios",
    description: "open another scenario",
    keepsCard: true,
    act: (controller) => controller.overlays.open(scenarioMenu(controller)),
  },
  {
    group: "session",
    keys: [":"],
    shown: ":",
    description: "find any other command, such as the failure report",
    keepsCard: true,
    act: (controller) => controller.overlays.open(commandMenu(controller)),
  },
  {
    group: "look",
    keys: ["?"],
    shown: "?",
    hint: "help",
    description: "show this help (esc closes any menu)",
    keepsCard: true,
    act: ({ overlays }) => overlays.open({ title: "keys", lines: helpLines() }),
  },
  {
    group: "session",
    keys: ["q", "ctrl+c"],
    shown: "q",
    hint: "quit",
    description: "quit, and print the verdict and the replay command",
    keepsCard: true,
    act: (controller) => controller.quit(),
  },
]

const byKey = new Map(bindings.flatMap((binding) => binding.keys.map((key) => [key, binding] as const)))

export const bindingOf = (key: string): Binding | undefined => byKey.get(key)

/** Returns the lines of the help page, which fits the smallest terminal without the key that has opened it. */
export const helpLines = (): readonly string[] =>
  bindings.filter(({ shown }) => shown !== "?").map(({ shown, description }) => `${shown.padEnd(8)}${description}`)
