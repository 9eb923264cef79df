import { type Hint, type Line, lettersOf, nameOf, type Question, type Step } from "#lessons"
import { escaped } from "../svg/cells.ts"

const button = (key: string, says: string, isChosen = false): string =>
  `<button data-key="${key}" aria-keyshortcuts="${key}"${isChosen ? ' aria-pressed="true"' : ""}><kbd aria-hidden="true">${key}</kbd>${escaped(says)}</button>`

const isKey = (lead: string): boolean => /^[a-z]$/.test(lead)

const sentence = (words: string): string => `${words.slice(0, 1).toUpperCase()}${words.slice(1)}`

const paragraph = ({ lead, words, look = "plain" }: Line): string =>
  `<p class="${look}">${lead === undefined ? "" : `<b${/^\w+$/.test(lead) ? ' class="dim"' : ""}>${escaped(lead)}</b> `}${escaped(words)}</p>`

/** The panel's containers. They are never replaced, because a screen reader only announces changes to an existing live region. */
export const panel = `<h2 id="step"></h2><div id="says" role="status"></div><div id="options" class="bar"></div><div id="keys" class="bar"></div>`

/** The HTML of each container, by id. A line that starts with a letter becomes an answer button. */
export const panelOf = (step: Step, lines: readonly Line[], hints: readonly Hint[]) => {
  const options = lines.filter(({ lead = "" }) => isKey(lead))
  const keys = hints.filter(({ keys }) => /^(\w|\?|space|enter)$/.test(keys))
  return {
    step: nameOf(step),
    says: lines
      .filter((line) => line.words !== "" && !options.includes(line))
      .map(paragraph)
      .join(""),
    options: options.map(({ lead = "", words, look }) => button(lead, words, look === "ok")).join(""),
    keys: keys.map(({ keys, label }) => button(keys, sentence(label))).join(""),
  }
}

/** A question as static HTML, for printing and for browsers without JavaScript. */
export const sheetOf = ({ asks, answers }: Question): string =>
  `<h2>${nameOf("predict")}</h2><p class="strong">${escaped(asks)}</p><ol type="a">${lettersOf(answers)
    .map((_, nth) => `<li>${escaped(answers[nth]?.says ?? "")}</li>`)
    .join("")}</ol>`
