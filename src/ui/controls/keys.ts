/** The table of key bindings. Key dispatch, the footer and the help are all generated from it, so they cannot disagree. */

import type { FaultKind } from "#world"
import type { Direction } from "../stage/geometry.ts"
import type { Commands } from "./commands.ts"
import { faultKeys } from "./menus.ts"

export interface Binding {
  readonly group: "time" | "actions" | "look" | "session"
  readonly keys: readonly string[]
  /** The keys as shown in the footer and the help. */
  readonly shown: string
  /** The label in the footer. Bindings without one appear only in the help. */
  readonly hint?: string
  /** The description in the help. */
  readonly description: string
  /** Returns why the binding is currently disabled, or undefined if it is enabled. */
  readonly disabledReason?: (controller: Commands) => string | undefined
  readonly act: (controller: Commands, key: string) => void
}

const afterFaultsStop = (controller: Commands): string | undefined =>
  controller.session.view.faultsStopped ? "faults have stopped: rewind, or press p for another scenario" : undefined

const atStart = (controller: Commands): string | undefined =>
  controller.session.index <= 1 ? "this is the start of the run" : undefined

/** Creates a binding that toggles a fault on the selection. */
const faultBinding = (
  kind: FaultKind,
  description: string,
  how: "toggleOnNode" | "toggleOnLinks" = "toggleOnNode",
): Binding => ({
  group: "actions",
  keys: [faultKeys[kind]],
  shown: faultKeys[kind],
  description,
  disabledReason: afterFaultsStop,
  act: (controller) => controller.faultActions[how](kind),
})

/** All bindings, in footer order. */
export const bindings: readonly Binding[] = [
  {
    group: "time",
    keys: ["space"],
    shown: "space",
    hint: "pause",
    description: "play or pause",
    act: (controller) => controller.toggle(),
  },
  { ...faultBinding("crash", "crash or restart the selected node"), hint: "crash" },
  {
    group: "actions",
    keys: ["d"],
    shown: "d",
    hint: "designs",
    description: "replay the same input with another design",
    act: (controller) => controller.open("designs"),
  },
  {
    group: "actions",
    keys: ["f"],
    shown: "f",
    hint: "faults",
    description: "open the fault menu for the selected node or link",
    disabledReason: afterFaultsStop,
    act: (controller) => controller.open("palette"),
  },
  {
    group: "look",
    keys: ["tab"],
    shown: "tab",
    hint: "view",
    description: "enlarge the scenario's view, or return to the cluster",
    act: (controller) => controller.togglePanel("view"),
  },
  {
    group: "look",
    keys: ["2"],
    shown: "2",
    hint: "trace",
    description: "open or close the trace, which lists all events",
    act: (controller) => controller.togglePanel("trace"),
  },
  {
    group: "look",
    keys: ["3"],
    shown: "3",
    hint: "invariants",
    description: "open or close the list of invariants",
    act: (controller) => controller.togglePanel("invariants"),
  },
  {
    group: "actions",
    keys: ["H"],
    shown: "H",
    hint: "heal",
    description: "heal all faults",
    disabledReason: (controller) =>
      afterFaultsStop(controller) ??
      (controller.session.view.activeFaults.length === 0 ? "no fault is active" : undefined),
    act: (controller) => controller.faultActions.healAll(),
  },
  {
    group: "actions",
    keys: ["J"],
    shown: "J",
    description: "stop all faults, run to the end, and check liveness",
    disabledReason: afterFaultsStop,
    act: (controller) => controller.session.runToEnd(),
  },
  {
    group: "time",
    keys: [",", "."],
    shown: ", .",
    hint: "step",
    description: "step 1 event back or forward",
    disabledReason: atStart,
    act: (controller, key) => controller.step(key === "," ? -1 : 1),
  },
  {
    group: "time",
    keys: ["<", ">"],
    shown: "< >",
    description: "step 10 events back or forward",
    disabledReason: atStart,
    act: (controller, key) => controller.step(key === "<" ? -10 : 10),
  },
  {
    group: "time",
    keys: ["[", "]"],
    shown: "[ ]",
    hint: "±1 s",
    description: "jump 1 s back or forward",
    act: (controller, key) => controller.shift(key === "[" ? -1_000_000 : 1_000_000),
  },
  {
    group: "time",
    keys: ["{", "}"],
    shown: "{ }",
    hint: "fault",
    description: "jump to the previous or next fault, heal or violation",
    act: (controller, key) => controller.jump(key === "{" ? -1 : 1),
  },
  {
    group: "time",
    keys: ["home", "end"],
    shown: "home end",
    hint: "live",
    description: "jump to the start or to the latest event",
    act: (controller, key) => (key === "home" ? controller.seek(0) : controller.live()),
  },
  {
    group: "time",
    keys: ["(", ")"],
    shown: "( )",
    description: "jump 5 % of the run back or forward",
    act: (controller, key) => controller.scrub(key === "(" ? -1 : 1),
  },
  {
    group: "time",
    keys: ["-", "+", "="],
    shown: "- +",
    hint: "speed",
    description: "halve or double the speed",
    act: (controller, key) => controller.changeSpeed(key === "-" ? -1 : 1),
  },
  {
    group: "time",
    keys: ["w"],
    shown: "w",
    description: "switch between constant speed and automatic slow motion",
    act: (controller) => controller.toggleConstantSpeed(),
  },
  {
    group: "time",
    keys: ["r"],
    shown: "r",
    description: "replay the violation, or draw the request of a trace row",
    act: (controller) => controller.replay(),
  },
  {
    group: "time",
    keys: ["b"],
    shown: "b",
    description: "play backwards (space stops)",
    act: (controller) => controller.reverse(),
  },
  {
    group: "time",
    keys: ["G"],
    shown: "G",
    description: "stop comparing with the previous run (≠ marks differences)",
    act: (controller) => controller.forgetPreviousRun(),
  },
  faultBinding("isolate", "isolate or reconnect the selected node"),
  faultBinding("latency", "toggle latency on the selected node or link", "toggleOnLinks"),
  faultBinding("loss", "toggle message loss on the selected node or link", "toggleOnLinks"),
  {
    group: "actions",
    keys: ["m"],
    shown: "m",
    description: "intercept the link: deliver, delay, duplicate or drop",
    disabledReason: afterFaultsStop,
    act: (controller) => controller.faultActions.intercept(),
  },
  faultBinding("skew", "toggle clock skew on the selected node"),
  faultBinding("power", "toggle a power loss in the selected node's region"),
  faultBinding("sever", "toggle a partition of the selected node's region"),
  faultBinding("degrade", "toggle latency to and from the selected node's region"),
  {
    group: "look",
    keys: ["1"],
    shown: "1",
    description: "show the cluster, or switch between it and the world map",
    act: (controller) => controller.togglePanel("stage"),
  },
  {
    group: "look",
    keys: ["z", "enter"],
    shown: "z",
    hint: "zoom",
    description: "maximize or restore the focused panel (also enter)",
    act: (controller) => controller.zoom(),
  },
  {
    group: "look",
    keys: ["up", "k", "down", "j"],
    shown: "↑↓",
    hint: "select",
    description: "select another node or row (also k and j)",
    act: (controller, key) => controller.move(key === "up" || key === "k" ? -1 : 1),
  },
  {
    group: "look",
    keys: ["left", "right"],
    shown: "←→",
    description: "select the node to the left or right",
    act: (controller, key) => controller.selectNeighbour(key === "left" ? "left" : "right", "node"),
  },
  {
    group: "look",
    keys: ["shift+left", "shift+right", "shift+up", "shift+down"],
    shown: "shift ←→↑↓",
    description: "select the link to the node in that direction",
    act: (controller, key) => controller.selectNeighbour(key.slice("shift+".length) as Direction, "link"),
  },
  {
    group: "look",
    keys: ["pageup", "pagedown"],
    shown: "page up/down",
    description: "move 10 rows in the trace or the invariants",
    act: (controller, key) => controller.move(key === "pageup" ? -10 : 10),
  },
  {
    group: "look",
    keys: ["/"],
    shown: "/",
    hint: "filter",
    description: "filter the trace by text (a leading ! excludes matches)",
    act: (controller) => controller.editFilter(),
  },
  {
    group: "look",
    keys: ["n", "N"],
    shown: "n N",
    description: "jump to the previous or next match of the filter",
    act: (controller, key) => controller.nextMatch(key === "n" ? -1 : 1),
  },
  {
    group: "look",
    keys: ["a"],
    shown: "a",
    description: "show all events in the trace, or only the key events",
    act: (controller) => controller.toggleAllEntries(),
  },
  {
    group: "look",
    keys: ["e"],
    shown: "e",
    hint: "explain",
    description: "explain the selected node, link, event, invariant or panel",
    act: (controller) => controller.explain(),
  },
  {
    group: "look",
    keys: ["E"],
    shown: "E",
    description: "show the latest card again",
    act: (controller) => controller.showCard(),
  },
  {
    group: "look",
    keys: ["v"],
    shown: "v",
    description: "show all measurements so far",
    act: (controller) => controller.showMetrics(),
  },
  {
    group: "look",
    keys: ["M"],
    shown: "M",
    description: "toggle mouse support (turn it off to select text)",
    act: (controller) => controller.changeMouse(),
  },
  {
    group: "look",
    keys: ["t"],
    shown: "t",
    description: "switch between the dark and light themes",
    act: (controller) => controller.changeTheme(),
  },
  {
    group: "session",
    keys: [":"],
    shown: ":",
    hint: "find",
    description: "search scenarios, designs, faults and keys",
    act: (controller) => controller.open("everything"),
  },
  {
    group: "session",
    keys: ["p"],
    shown: "p",
    hint: "scenarios",
    description: "open another scenario",
    act: (controller) => controller.open("picker"),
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
    keys: ["y"],
    shown: "y",
    description: "copy the command that replays this session",
    act: (controller) => controller.copyReplayCommand(),
  },
  {
    group: "session",
    keys: ["escape"],
    shown: "esc",
    description: "go back or close",
    act: (controller) => controller.escape(),
  },
  {
    group: "session",
    keys: ["?"],
    shown: "?",
    hint: "help",
    description: "show this help",
    act: (controller) => controller.open("help"),
  },
  {
    group: "session",
    keys: ["q", "ctrl+c"],
    shown: "q",
    hint: "quit",
    description: "quit, and print the verdict and the replay command",
    act: (controller) => controller.quit(),
  },
  {
    group: "session",
    keys: ["Q"],
    shown: "Q",
    description: "quit like q, and leave the last frame in the terminal",
    act: (controller) => controller.quit(true),
  },
]

const byKey = new Map(bindings.flatMap((binding) => binding.keys.map((key) => [key, binding] as const)))

export const bindingOf = (key: string): Binding | undefined => byKey.get(key)

const groups = { time: "TIME", actions: "ACTIONS", look: "VIEW", session: "SESSION" } as const

/** The keys that have their own meaning on a card. */
const cardKeys = [
  { shown: "d", description: "open the designs, or flip the card on a small screen" },
  { shown: "enter", description: "replay the same input with the fix" },
  { shown: "r", description: "replay the run" },
  { shown: "s", description: "show the source code of the flawed design" },
  { shown: "e", description: "show the failure report" },
  { shown: "tab esc", description: "close the card (space also continues the run)" },
]

const helpLine = ({ shown, description }: Pick<Binding, "shown" | "description">): string =>
  `  ${shown.padEnd(14)}${description}`

/** Returns the lines of the help page. */
export const helpLines = (): readonly string[] => [
  ...Object.entries(groups).flatMap(([group, title]) => [
    title,
    ...bindings.filter((binding) => binding.group === group).map(helpLine),
    "",
  ]),
  "ON A CARD",
  ...cardKeys.map(helpLine),
]
