/** The words of a lesson's step, as a page has them: what can be pressed is a button with its key. */
import { type Hint, type Line, lettersOf, nameOf, type Question, type Step } from "#lessons"
import { escaped } from "../picture/marks.ts"

const button = (key: string, says: string, isChosen = false): string =>
  `<button data-key="${key}" aria-keyshortcuts="${key}"${isChosen ? ' aria-pressed="true"' : ""}><kbd aria-hidden="true">${key}</kbd>${escaped(says)}</button>`

const isKey = (lead: string): boolean => /^[a-z]$/.test(lead)

const sentence = (words: string): string => `${words.slice(0, 1).toUpperCase()}${words.slice(1)}`

const paragraph = ({ lead, words, look = "plain" }: Line): string =>
  `<p class="${look}">${lead === undefined ? "" : `<b${/^\w+$/.test(lead) ? ' class="dim"' : ""}>${escaped(lead)}</b> `}${escaped(words)}</p>`

/** The parts of the words, as elements that stay: a screen reader hears of what is new in one that was there before. */
export const panel = `<h2 id="step"></h2><div id="says" role="status"></div><div id="options" class="bar"></div><div id="keys" class="bar"></div>`

/** What is in each of them. Lines with a letter are chosen from. */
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

/** A question on paper, or where nothing can be pressed. */
export const sheetOf = ({ asks, answers }: Question): string =>
  `<h2>${nameOf("predict")}</h2><p class="strong">${escaped(asks)}</p><ol type="a">${lettersOf(answers)
    .map((_, nth) => `<li>${escaped(answers[nth]?.says ?? "")}</li>`)
    .join("")}</ol>`
