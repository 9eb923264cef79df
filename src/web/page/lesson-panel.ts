/** The markup of a lesson's panel. Every key that the tutor offers has a button. */
import { capitalize } from "effect/String"
import { formatStepName, type KeyHint, type LessonStep, type TutorLine } from "#lessons"
import { escapeXml } from "../svg/xml.ts"

/** The panel's containers. They are never replaced, because a screen reader only announces changes to an existing live region. */
export const emptyPanel = `<h2 id="step"></h2><div id="text" role="status"></div><div id="options" class="bar"></div><div id="keys" class="bar"></div><div id="references"></div>`

/** The keys of a hint, such as `a b c`. */
export const keysOf = ({ keys }: KeyHint): readonly string[] => keys.split(" ")

const button = (key: string, html: string, attributes = ""): string =>
  `<button data-key="${key}" aria-keyshortcuts="${key}"${attributes}><kbd aria-hidden="true">${key}</kbd>${html}</button>`

/** What follows the letter in the label of an option is its marks. */
const optionButton = (key: string, { lead = "", text, look = "plain", isChosen }: TutorLine): string => {
  const marks = lead.slice(key.length).trim()
  const html = `${marks === "" ? "" : `<b class="${look}">${marks}</b>`}<span>${escapeXml(text)}</span>`
  return button(key, html, isChosen === undefined ? "" : ` aria-pressed="${isChosen}"`)
}

/** Each word is an element, because a line may otherwise break between the hyphens of a flag. */
const command = (text: string): string =>
  `<code>${escapeXml(text).replaceAll(/\S+/g, (word) => `<span>${word}</span>`)}</code>`

const paragraph = ({ lead, text, look = "plain", isCommand }: TutorLine, href: string | undefined): string => {
  // The marks are on buttons, so the numbers of their columns would stand above nothing.
  const hasLabel = lead !== undefined && !lead.startsWith("#")
  const label = hasLabel ? `<b${/^[\w ]+$/.test(lead) ? ' class="dim"' : ""}>${escapeXml(lead)}</b> ` : ""
  const html = href === undefined ? escapeXml(text) : `<a href="${escapeXml(href)}">${escapeXml(text)}</a>`
  return `<p class="${look}">${label}${isCommand ? command(text) : html}</p>`
}

/** The HTML of each container, by id. `linkOf` may give a text a URL. */
export const panelOf = (
  step: LessonStep,
  lines: readonly TutorLine[],
  hints: readonly KeyHint[],
  linkOf: (text: string) => string | undefined,
): Readonly<Record<string, string>> => {
  const paragraphs = (areReferences: boolean) =>
    lines
      .filter(({ text, key, isReference = false }) => text !== "" && key === undefined && isReference === areReferences)
      .map((line) => paragraph(line, linkOf(line.text)))
  const actions = hints.flatMap((hint) =>
    keysOf(hint)
      .filter((key) => lines.every((line) => line.key !== key))
      .map((key) => button(key, escapeXml(capitalize(key === hint.keys ? hint.label : `${hint.label}: ${key}`)))),
  )
  const references = paragraphs(true).join("")
  // Beside a run, the only reference is the command that tests a fix. It is folded, because a phone has no room for it.
  const isFolded = step !== "summary" && references !== ""
  return {
    step: formatStepName(step),
    text: paragraphs(false).join(""),
    options: lines.map((line) => (line.key === undefined ? "" : optionButton(line.key, line))).join(""),
    keys: actions.join(""),
    references: isFolded ? `<details><summary>Test it in random runs</summary>${references}</details>` : references,
  }
}
