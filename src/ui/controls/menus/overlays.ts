/** The state and key handling of menus and pages. An open one receives all keys. */
import { clamp } from "#simulator/util"
import type { MenuItem, MenuOverlay, Overlay, PageLine } from "../../scene.ts"
import { Filter, search } from "./text-filter.ts"

/** A menu row. One without an action is a heading. */
export interface MenuRow extends MenuItem {
  readonly act?: () => void
  /** Receives the keys while the row is selected. Returns whether a key has changed its value. */
  readonly edit?: (key: string) => boolean
}

export interface Menu {
  readonly title: string
  /** The line of key hints. */
  readonly hint: string
  /** `turnsOf` returns how often the user has pressed → on the row with a label, less the presses of ←. */
  readonly rows: (turnsOf: (label: string) => number, isFiltered: boolean) => readonly MenuRow[]
  /** The index of the choice that is selected at first. */
  readonly selects?: number | undefined
  /** Whether the filter has the keyboard from the start. */
  readonly isSearch?: true
}

/** Text, which is fixed when the page opens. */
export interface DetailPage {
  readonly title: string
  readonly lines: readonly PageLine[]
  /** The first visible line when the page opens. */
  readonly scroll?: number
}

/** The number of rows by which each key moves. */
const steps: Readonly<Record<string, number>> = { up: -1, down: 1, pageup: -10, pagedown: 10 }

/** A menu that opens with more rows than this needs the whole screen. */
const maxShortRows = 30

const isChoice = ({ act }: MenuRow): boolean => act !== undefined

/** A row that opens another menu. */
export const submenu = (
  { overlays }: { readonly overlays: Overlays },
  label: string,
  description: string,
  menu: () => Menu,
): MenuRow => ({
  label: `${label}…`,
  description,
  act: () => overlays.openSubmenu(menu()),
})

interface OpenMenu {
  readonly _tag: "menu"
  readonly menu: Menu
  readonly filter: Filter
  readonly isLong: boolean
  /** The menu to which Esc returns. */
  readonly parent: OpenMenu | undefined
  /** The index of the selected row, not counting headings. */
  chosen: number
}

interface OpenPage {
  readonly _tag: "page"
  readonly page: DetailPage
  scroll: number
}

const escapeLabel = ({ menu, filter, parent }: OpenMenu): string => {
  if (filter.typing && menu.isSearch !== true) return "clear"
  return parent === undefined ? "close" : "back"
}

export class Overlays {
  #shown: OpenMenu | OpenPage | undefined
  /** The menu in which the user has last picked a row. It becomes the parent if that row opens a submenu. */
  #lastPickedIn: OpenMenu | undefined
  /** By label: the presses of → less those of ←. They outlast a menu, so that a fault keeps its strength. */
  readonly #turns = new Map<string, number>()
  readonly #turnsOf = (label: string): number => this.#turns.get(label) ?? 0

  get isOpen(): boolean {
    return this.#shown !== undefined
  }

  open(what: Menu | DetailPage): void {
    if ("lines" in what) this.#shown = { _tag: "page", page: what, scroll: what.scroll ?? 0 }
    else this.#openMenu(what, undefined)
  }

  /** Opens a menu from a row of another one, to which Esc returns. */
  openSubmenu(menu: Menu): void {
    this.#openMenu(menu, this.#lastPickedIn)
  }

  #openMenu(menu: Menu, parent: OpenMenu | undefined): void {
    const filter = new Filter()
    filter.typing = menu.isSearch === true
    const isLong = menu.isSearch === true || this.#rows({ menu, filter }).length > maxShortRows
    this.#shown = { _tag: "menu", menu, filter, isLong, parent, chosen: Math.max(0, menu.selects ?? 0) }
  }

  close(): void {
    this.#shown = undefined
  }

  /** Returns the rows that match the filter. */
  #rows({ menu, filter: { filter } }: Pick<OpenMenu, "menu" | "filter">): readonly MenuRow[] {
    return search(menu.rows(this.#turnsOf, filter !== ""), filter)
  }

  #choices(open: OpenMenu): readonly MenuRow[] {
    return this.#rows(open).filter(isChoice)
  }

  // Keys

  press(key: string): void {
    const shown = this.#shown
    if (shown?._tag === "page") this.#pressOnPage(shown, key)
    if (shown?._tag === "menu") this.#pressOnMenu(shown, key)
  }

  /** Types a pasted character into the filter or the selected value. It is never a shortcut. */
  paste(key: string): void {
    const open = this.#shown
    if (open?._tag !== "menu") return
    if (open.filter.typing) this.#type(open, key)
    else this.#choices(open)[open.chosen]?.edit?.(key)
  }

  /** Any key that does not scroll closes a page. */
  #pressOnPage(open: OpenPage, key: string): void {
    const step = steps[key]
    if (step === undefined) this.close()
    else open.scroll = clamp(open.scroll + step, 0, open.page.lines.length - 1)
  }

  #pressOnMenu(open: OpenMenu, key: string): void {
    const choices = this.#choices(open)
    const selected = choices[open.chosen]
    const isSideways = key === "left" || key === "right"
    // The selected row gets the key first, unless the filter needs it as text.
    const mayEdit = isSideways || !open.filter.typing
    if (mayEdit && selected?.edit !== undefined) {
      const hasEdited = selected.edit(key)
      if (hasEdited) return
    }

    const step = steps[key]
    const shortcut = choices.findIndex((row) => row.key === key)
    if (step !== undefined) this.#move(open, step)
    else if (open.filter.typing && key !== "enter") this.#type(open, key)
    else if (key === "escape") this.#shown = open.parent
    else if (key === "q") this.close()
    else if (key === "/") open.filter.typing = true
    else if (isSideways && selected !== undefined) this.#turn(selected, key === "right" ? 1 : -1)
    else if (key === "enter" || key === "space") this.#pick(open, open.chosen)
    else if (shortcut >= 0) this.#pick(open, shortcut)
  }

  #move(open: OpenMenu, step: number): void {
    const { length } = this.#choices(open)
    const next = open.chosen + step
    // The arrows wrap around, so that the last row is one key from the first.
    const wraps = Math.abs(step) === 1 && length > 0
    open.chosen = wraps ? (next + length) % length : clamp(next, 0, length - 1)
  }

  #type(open: OpenMenu, key: string): void {
    open.filter.type(key)
    open.chosen = 0
    if (key === "escape" && open.menu.isSearch) this.close()
  }

  #turn({ label }: MenuRow, direction: 1 | -1): void {
    this.#turns.set(label, this.#turnsOf(label) + direction)
  }

  #pick(open: OpenMenu, index: number): void {
    const act = this.#choices(open)[index]?.act
    // The filter may match no row.
    if (act === undefined) return
    open.chosen = index
    this.#lastPickedIn = open
    // The menu closes first, because the action may open another one.
    this.close()
    act()
  }

  // The scene

  get overlay(): Overlay | undefined {
    const shown = this.#shown
    if (shown === undefined) return undefined
    if (shown._tag === "menu") return this.#menuOverlay(shown)
    return { _tag: "page", ...shown.page, scroll: shown.scroll, hint: "↑↓ scroll · esc close" }
  }

  #menuOverlay(open: OpenMenu): MenuOverlay {
    const items = this.#rows(open)
    const choices = items.filter(isChoice)
    const selected = choices[open.chosen]
    const leave = `esc ${escapeLabel(open)}`
    const overlay: MenuOverlay = {
      _tag: "menu",
      title: open.menu.title,
      items,
      isLong: open.isLong,
      chosen: selected === undefined ? -1 : items.indexOf(selected),
      // The other keys need a row.
      hint: selected === undefined ? leave : open.menu.hint.replace("esc close", leave),
    }
    const { filter, typing } = open.filter
    if (!typing && filter === "") return overlay
    return { ...overlay, badge: `/ filter: ${filter}${typing ? "█" : ""}  ${choices.length} found` }
  }
}
