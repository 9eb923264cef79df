/** The values and tokens of EDN, the format of Jepsen and Knossos histories (github.com/edn-format/edn). */

/** A value that is compared by its text: a keyword, a symbol, a character, or a number that a double cannot hold. */
export class Word {
  readonly text: string
  constructor(text: string) {
    this.text = text
  }
}

/** A tagged form such as `#inst "…"`, or a record such as `#jepsen.history.Op{…}`. */
export class Tagged {
  readonly tag: string
  readonly form: Edn
  constructor(tag: string, form: Edn) {
    this.tag = tag
    this.form = form
  }
}

/** A map, indexed by the EDN text of its keys, such as `:process`. */
export class EdnMap {
  readonly entries: ReadonlyMap<string, Edn>
  constructor(entries: ReadonlyMap<string, Edn>) {
    this.entries = entries
  }
}

export class EdnSet {
  readonly items: readonly Edn[]
  constructor(items: readonly Edn[]) {
    this.items = items
  }
}

/** Vectors and lists are both arrays, because Clojure treats them as equal. */
export type Edn = null | boolean | number | string | Word | readonly Edn[] | EdnMap | EdnSet | Tagged

/** Whether two forms are equal. The common cases avoid formatting them. */
export const isSameEdn = (one: Edn, other: Edn): boolean => {
  if (one === other) return true
  if (!Array.isArray(one) || !Array.isArray(other)) return formatEdn(one) === formatEdn(other)
  return one.length === other.length && one.every((each, nth) => isSameEdn(each, other[nth]))
}

/** The canonical text of a form. Equal forms have the same text, regardless of their order and spacing. */
export const formatEdn = (form: Edn): string => {
  if (form === null) return "nil"
  if (typeof form === "string") return JSON.stringify(form)
  if (typeof form !== "object") return String(form)
  if (form instanceof Word) return form.text
  if (form instanceof Tagged) return `#${form.tag} ${formatEdn(form.form)}`
  if (form instanceof EdnSet) return `#{${form.items.map(formatEdn).sort().join(" ")}}`
  if (!(form instanceof EdnMap)) return `[${form.map(formatEdn).join(" ")}]`
  const pairs = [...form.entries].map(([key, value]) => `${key} ${formatEdn(value)}`)
  return `{${pairs.sort().join(", ")}}`
}
