/** What documents would be without regions, networks and failures: one copy, changed by one after the other. */

/** Likes are counted, a cart is a set, a profile a map, a status a register. */
export const kinds = ["likes", "cart", "profile", "status"] as const
export type Kind = (typeof kinds)[number]

/** The articles of a cart and the fields of a profile. */
export const slots: Readonly<Record<Kind, readonly [string, string]>> = {
  likes: ["", ""],
  cart: ["book", "pen"],
  profile: ["name", "mail"],
  status: ["", ""],
}

/** The kind of a document, whose key begins with it: `cart/0`. */
export const kindOf = (key: string): Kind => kinds.find((kind) => key.startsWith(`${kind}/`)) ?? "status"

/** A change of a document: something is put somewhere, or what is there is taken away. */
export interface Change {
  /** Names it, and is what it puts there. */
  readonly op: string
  /** Which article of a cart, or field of a profile. */
  readonly slot: string
  readonly undo: boolean
}

/** What a document shows: how many likes, and which changes can be seen in each slot. */
export interface Shown {
  readonly count: number
  readonly ops: Readonly<Record<string, readonly string[]>>
}

export const blank: Shown = { count: 0, ops: {} }

/** The changes whose place another takes. An article is put beside those in the cart, all else replaces what is there. */
export const replaced = (kind: Kind, { ops }: Shown, { slot, undo }: Change): readonly string[] =>
  kind === "likes" || (kind === "cart" && !undo) ? [] : (ops[slot] ?? [])

export const afterChange = (kind: Kind, shown: Shown, change: Change): Shown => {
  const { op, slot, undo } = change
  if (kind === "likes") return { ...shown, count: shown.count + (undo ? -1 : 1) }
  const gone = new Set(replaced(kind, shown, change))
  const left = (shown.ops[slot] ?? []).filter((each) => !gone.has(each))
  const { [slot]: _, ...others } = shown.ops
  const here = undo ? left : [...left, op].sort()
  return { ...shown, ops: here.length === 0 ? others : { ...others, [slot]: here } }
}
