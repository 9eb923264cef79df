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
  readonly words: string
  /** Returns why the binding is currently disabled, or undefined if it is enabled. */
  readonly idle?: (controller: Commands) => string | undefined
  readonly act: (controller: Commands, key: string) => void
}

const storm = (controller: Commands): string | undefined =>
  controller.session.view.calm ? "faults have stopped: rewind, or press p for another scenario" : undefined

const past = (controller: Commands): string | undefined =>
  controller.session.index <= 1 ? "this is the start of the run" : undefined

/** Creates a binding that toggles a fault on the selection. */
const striking = (kind: FaultKind, words: string, how: "strikeNode" | "strikeLinks" = "strikeNode"): Binding => ({
  group: "actions",
  keys: [faultKeys[kind]],
  shown: faultKeys[kind],
  words,
  idle: storm,
  act: (controller) => controller.faultActions[how](kind),
})

/** All bindings, in footer order. */
export const bindings: readonly Binding[] = [
  {
    group: "time",
    keys: ["space"],
    shown: "space",
    hint: "pause",
    words: "play or pause",
    act: (controller) => controller.toggle(),
  },
  { ...striking("crash", "crash or restart the selected node"), hint: "crash" },
  {
    group: "actions",
    keys: ["d"],
    shown: "d",
    hint: "designs",
    words: "replay the same input with another design",
    act: (controller) => controller.open("designs"),
  },
  {
    group: "actions",
    keys: ["f"],
    shown: "f",
    hint: "faults",
    words: "open the fault menu for the selected node or link",
    idle: storm,
    act: (controller) => controller.open("palette"),
  },
  {
    group: "actions",
    keys: ["H"],
    shown: "H",
    hint: "heal",
    words: "heal all faults",
    idle: (controller) =>
      storm(controller) ?? (controller.session.view.troubles.length === 0 ? "no fault is active" : undefined),
    act: (controller) => controller.faultActions.healAll(),
  },
  {
    group: "actions",
    keys: ["J"],
    shown: "J",
    words: "stop all faults, run to the end, and check liveness",
    idle: storm,
    act: (controller) => controller.session.judge(),
  },
  {
    group: "time",
    keys: [",", "."],
    shown: ", .",
    hint: "step",
    words: "step 1 event back or forward",
    idle: past,
    act: (controller, key) => controller.step(key === "," ? -1 : 1),
  },
  {
    group: "time",
    keys: ["<", ">"],
    shown: "< >",
    words: "step 10 events back or forward",
    idle: past,
    act: (controller, key) => controller.step(key === "<" ? -10 : 10),
  },
  {
    group: "time",
    keys: ["[", "]"],
    shown: "[ ]",
    hint: "±1 s",
    words: "jump 1 s back or forward",
    act: (controller, key) => controller.shift(key === "[" ? -1_000_000 : 1_000_000),
  },
  {
    group: "time",
    keys: ["{", "}"],
    shown: "{ }",
    hint: "fault",
    words: "jump to the previous or next fault, heal or violation",
    act: (controller, key) => controller.jump(key === "{" ? -1 : 1),
  },
  {
    group: "time",
    keys: ["home", "end"],
    shown: "home end",
    hint: "live",
    words: "jump to the start or to the latest event",
    act: (controller, key) => (key === "home" ? controller.seek(0) : controller.live()),
  },
  {
    group: "time",
    keys: ["(", ")"],
    shown: "( )",
    words: "jump 5 % of the run back or forward",
    act: (controller, key) => controller.scrub(key === "(" ? -1 : 1),
  },
  {
    group: "time",
    keys: ["-", "+", "="],
    shown: "- +",
    hint: "speed",
    words: "halve or double the speed",
    act: (controller, key) => controller.faster(key === "-" ? -1 : 1),
  },
  {
    group: "time",
    keys: ["w"],
    shown: "w",
    words: "switch between constant speed and automatic slow motion",
    act: (controller) => controller.steady(),
  },
  {
    group: "time",
    keys: ["r"],
    shown: "r",
    words: "replay the violation, selected operation or last second",
    act: (controller) => controller.again(),
  },
  {
    group: "time",
    keys: ["b"],
    shown: "b",
    words: "play backwards (space stops)",
    act: (controller) => controller.reverse(),
  },
  {
    group: "time",
    keys: ["G"],
    shown: "G",
    words: "stop comparing with the previous run (≠ marks differences)",
    act: (controller) => controller.forget(),
  },
  striking("isolate", "isolate or reconnect the selected node"),
  striking("latency", "toggle latency on the selected node or link", "strikeLinks"),
  striking("loss", "toggle message loss on the selected node or link", "strikeLinks"),
  {
    group: "actions",
    keys: ["m"],
    shown: "m",
    words: "intercept the link: deliver, delay, duplicate or drop",
    idle: storm,
    act: (controller) => controller.faultActions.intercept(),
  },
  striking("skew", "toggle clock skew on the selected node"),
  striking("slow", "toggle a slow disk on the selected node"),
  striking("power", "toggle a power loss in the selected node's region"),
  striking("sever", "toggle a partition of the selected node's region"),
  striking("degrade", "toggle latency to and from the selected node's region"),
  {
    group: "look",
    keys: ["tab", "shift+tab", ..."1234567890"],
    shown: "tab 1-9",
    hint: "panel",
    words: "focus the next panel, or a panel by number (0 is 10)",
    act: (controller, key) => controller.turn(key === "tab" ? 1 : key === "shift+tab" ? -1 : key),
  },
  {
    group: "look",
    keys: ["z", "enter"],
    shown: "z",
    hint: "zoom",
    words: "maximize or restore the focused panel (also enter)",
    act: (controller) => controller.zoom(),
  },
  {
    group: "look",
    keys: ["up", "k", "down", "j"],
    shown: "↑↓",
    hint: "select",
    words: "select another node or row (also k and j)",
    act: (controller, key) => controller.move(key === "up" || key === "k" ? -1 : 1),
  },
  {
    group: "look",
    keys: ["left", "right"],
    shown: "←→",
    words: "select the node to the left or right",
    act: (controller, key) => controller.go(key === "left" ? "left" : "right", "node"),
  },
  {
    group: "look",
    keys: ["shift+left", "shift+right", "shift+up", "shift+down"],
    shown: "shift ←→↑↓",
    words: "select the link to the node in that direction",
    act: (controller, key) => controller.go(key.slice("shift+".length) as Direction, "link"),
  },
  {
    group: "look",
    keys: ["pageup", "pagedown"],
    shown: "page up/down",
    words: "move 10 rows, or to the previous or next system",
    act: (controller, key) => controller.move(key === "pageup" ? -10 : 10),
  },
  {
    group: "look",
    keys: ["/"],
    shown: "/",
    hint: "filter",
    words: "filter the trace by text (a leading ! excludes matches)",
    act: (controller) => controller.type(),
  },
  {
    group: "look",
    keys: ["n", "N"],
    shown: "n N",
    words: "jump to the previous or next match of the filter",
    act: (controller, key) => controller.nextMatch(key === "n" ? -1 : 1),
  },
  {
    group: "look",
    keys: ["a"],
    shown: "a",
    words: "show all events in the trace, or only the key events",
    act: (controller) => controller.showEvery(),
  },
  {
    group: "look",
    keys: ["e"],
    shown: "e",
    hint: "explain",
    words: "explain the selected node, link, event, invariant or panel",
    act: (controller) => controller.explain(),
  },
  {
    group: "look",
    keys: ["v"],
    shown: "v",
    words: "show all measurements so far",
    act: (controller) => controller.measure(),
  },
  {
    group: "look",
    keys: ["M"],
    shown: "M",
    words: "toggle mouse support (turn it off to select text)",
    act: (controller) => controller.changeMouse(),
  },
  {
    group: "look",
    keys: ["t"],
    shown: "t",
    words: "switch between the dark and light themes",
    act: (controller) => controller.changeTheme(),
  },
  {
    group: "session",
    keys: [":"],
    shown: ":",
    hint: "find",
    words: "search scenarios, designs, faults and keys",
    act: (controller) => controller.open("everything"),
  },
  {
    group: "session",
    keys: ["p"],
    shown: "p",
    hint: "scenarios",
    words: "open another scenario",
    act: (controller) => controller.open("picker"),
  },
  {
    group: "session",
    keys: ["y"],
    shown: "y",
    words: "copy the command that replays this session",
    act: (controller) => controller.copyLine(),
  },
  {
    group: "session",
    keys: ["escape"],
    shown: "esc",
    words: "go back or close",
    act: (controller) => controller.escape(),
  },
  {
    group: "session",
    keys: ["?"],
    shown: "?",
    hint: "help",
    words: "show this help",
    act: (controller) => controller.open("help"),
  },
  {
    group: "session",
    keys: ["q", "ctrl+c"],
    shown: "q",
    hint: "quit",
    words: "quit, and print the verdict and the replay command",
    act: (controller) => controller.quit(),
  },
  {
    group: "session",
    keys: ["Q"],
    shown: "Q",
    words: "quit like q, and leave the last frame in the terminal",
    act: (controller) => controller.quit(true),
  },
]

const byKey = new Map(bindings.flatMap((binding) => binding.keys.map((key) => [key, binding] as const)))

export const bindingOf = (key: string): Binding | undefined => byKey.get(key)

const groups = { time: "TIME", actions: "ACTIONS", look: "VIEW", session: "SESSION" } as const

/** Returns the lines of the help page. */
export const helpLines = (): readonly string[] =>
  (Object.keys(groups) as (keyof typeof groups)[]).flatMap((group, nth) => [
    ...(nth === 0 ? [] : [""]),
    groups[group],
    ...bindings.filter((binding) => binding.group === group).map(({ shown, words }) => `  ${shown.padEnd(14)}${words}`),
  ])
