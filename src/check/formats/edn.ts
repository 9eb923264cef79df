/** The forms of EDN, the notation in which Jepsen and Knossos keep their histories (github.com/edn-format/edn). */

/** A keyword, a symbol, a character or a number beyond doubles: what is told apart by how it is written. */
export class Word {
  readonly text: string
  constructor(text: string) {
    this.text = text
  }
}

/** A form behind a tag, `#inst "…"`; a record, `#jepsen.history.Op{…}`, is one too. */
export class Tagged {
  readonly tag: string
  readonly form: Edn
  constructor(tag: string, form: Edn) {
    this.tag = tag
    this.form = form
  }
}

/** The values of a map by how their keys are written: `:process`. */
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

/** A vector and a list are both an array: Clojure says that they are equal. */
export type Edn = null | boolean | number | string | Word | readonly Edn[] | EdnMap | EdnSet | Tagged

/** Whether two forms are equal; most are told so without being written. */
export const isSameEdn = (one: Edn, other: Edn): boolean => {
  if (one === other) return true
  if (!Array.isArray(one) || !Array.isArray(other)) return formatEdn(one) === formatEdn(other)
  return one.length === other.length && one.every((each, nth) => isSameEdn(each, other[nth]))
}

/** How a form is written, the same for equal forms whatever their order or spacing. */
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
