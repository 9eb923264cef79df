/** The menu of the commands that have no key. Its search also finds designs and faults. */
import { invariantPage } from "../../pages/invariant.ts"
import { metricsPage } from "../../pages/metrics.ts"
import type { Commands } from "../commands.ts"
import { designRows } from "./design-menu.ts"
import { faultRows } from "./fault-menus.ts"
import type { Menu, MenuRow } from "./overlays.ts"

const row = (label: string, description: string, act: () => void): MenuRow => ({ label, description, act })

const commandRows = (controller: Commands): readonly MenuRow[] => {
  const { session, overlays, narrator } = controller
  const rows = [
    row("mouse", "Turn the mouse off to select text, or on again.", () => controller.changeMouse()),
    row("copy", "Copy the command that replays this session.", () => controller.copyReplayCommand()),
    row("metrics", "Show all measurements so far.", () => overlays.open(metricsPage(session.run))),
    row("end", "Stop all faults, run to the end, and check liveness.", () => controller.runToEnd()),
  ]
  if (narrator.card !== undefined)
    rows.push(row("source", "Show the code of the card's designs.", () => controller.showSource()))
  const violated = session.invariantStatuses.find(({ state }) => state === "broken")
  if (violated !== undefined)
    rows.push(row("report", "Show the failure report.", () => overlays.open(invariantPage(session, violated))))
  return rows
}

/** Marks rows with the menu that they come from. They lose their shortcuts, because every letter goes to the search. */
const borrowedFrom = (menu: string, rows: readonly MenuRow[]): readonly MenuRow[] =>
  rows.map((each) => ({ ...each, key: undefined, note: menu }))

export const commandMenu = (controller: Commands): Menu => {
  const commands = commandRows(controller)
  const designs = borrowedFrom("design", designRows(controller))
  const faults = borrowedFrom("fault", faultRows(controller, controller.node))
  return {
    title: "commands",
    hint: "type to search · ↑↓ select · enter run · esc close",
    isSearch: true,
    rows: (_, isFiltered) => (isFiltered ? [...commands, ...designs, ...faults] : commands),
  }
}
