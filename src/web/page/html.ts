/** Generates the HTML page of a run or a lesson. A page is one file that includes the simulator, and is readable without JavaScript. */

import { gzipSync } from "node:zlib"
import { capitalize } from "effect/String"
import {
  formatLesson,
  invariantsOf,
  type Lesson,
  type LessonRunner,
  lettersOf,
  type Question,
  submissionCommand,
  textHashesOf,
} from "#lessons"
import { type Input, parseTime, run, type Scenario, withLoadFlags } from "#simulator/run"
import { layOutPage, type PageLayout } from "#ui/board"
import { cardPlaybackOf, openingOf, PageRun } from "#ui/page-run"
import { headlineOf, invariantInWords, renderCard } from "../diagrams/card.ts"
import { readSheets } from "../styles/sheets.ts"
import { formatReplay, type RunExport } from "../summary.ts"
import { escapeXml } from "../svg/xml.ts"
import { compactInput, type Demo, type EmbeddedRun, savedResultOf, toScriptJson } from "./embedded-run.ts"
import { type LayoutParts, renderLayout, type SiteLinks } from "./layout.ts"
import { renderDocument } from "./shell.ts"

/** The style sheets of a page that plays a run. A later one overrides an earlier one. */
const layoutSheets = (...own: readonly string[]) =>
  readSheets("screen.css", "controls.css", "menus.css", ...own, "static.css")
const lessonSheets = ["lesson-screen.css", "lesson.css", "puzzle.css"]

/** The size of the board before the script has measured the screen, in cells. */
const stillSize = [112, 24] as const

/** The board of a run at a time in microseconds. */
const boardOf = (pageRun: PageRun, at: number, [width, height]: readonly [number, number] = stillSize): PageLayout => {
  while (!pageRun.has(at)) pageRun.make(1000)
  return layOutPage(pageRun.viewAt(at).board, width, height)
}

/** The board of a run at a time in microseconds, in a size in cells. */
export const boardAt = (scenario: Scenario, input: Input, at: number, size: readonly [number, number]): PageLayout =>
  boardOf(new PageRun(scenario, input), at, size)

const renderScripts = (sent: EmbeddedRun, script: string): string =>
  `<script type="application/json" id="embedded-run">${toScriptJson(sent)}</script>\n${embedScript(script)}`

const renderPage = (parts: LayoutParts, description: string, sent: EmbeddedRun, script: string): string =>
  renderDocument({
    title: `${parts.headline.title}${parts.headline.subtitle} · ${parts.about}`,
    description,
    rules: parts.lesson === undefined ? layoutSheets() : layoutSheets(...lessonSheets),
    main: renderLayout(parts),
    scripts: renderScripts(sent, script),
  })

/** A collapsed section of preformatted text. */
const details = (summary: string, lines: readonly string[]): string =>
  `<details class="sent"><summary>${summary}</summary><pre tabindex="0">${escapeXml(lines.join("\n"))}</pre></details>`

/** A question as static HTML, for printing and for browsers without JavaScript. */
const renderQuestion = ({ prompt, answers }: Question): string =>
  `<h2>Question</h2><p class="strong">${escapeXml(prompt)}</p><ol type="a">${lettersOf(answers)
    .map((_, nth) => `<li>${escapeXml(answers[nth]?.text ?? "")}</li>`)
    .join("")}</ol>`

/** A lesson to export as a page. */
export interface LessonExport {
  readonly lesson: Lesson
  readonly number: number
  readonly runner: LessonRunner
  /** The files that the command line needs as `--load` for this lesson. */
  readonly load: readonly string[]
  /** The links to other pages, if the page is part of a site. `next` is the URL of the next lesson, and `code` that of its `file`. */
  readonly site?: SiteLinks
  /** The URL of the index of its course, and the number of lessons there. */
  readonly course?: { readonly home: string; readonly length: number }
  readonly next?: string | undefined
  readonly code?: string | undefined
}

/** The page of a lesson. It reveals nothing beyond the question until the student answers. */
export const renderLessonPage = (
  { lesson, number, runner, load, site, course, next, code }: LessonExport,
  script: string,
): string => {
  const { title, intro, rule, questions } = lesson
  const { scenario, input } = runner.input(lesson, {})
  const at = Math.max(0, (parseTime(questions[0]?.at ?? "") ?? 0) - 1)
  const parts: LayoutParts = {
    about: `Lesson ${number}${course === undefined ? "" : ` of ${course.length}`}`,
    site,
    headline: { title, subtitle: "", lead: "", answer: "" },
    rule: { rule, verdict: "hidden" },
    lesson: `<p>${escapeXml(intro)}</p>${questions.map(renderQuestion).join("")}`,
    board: boardAt(scenario, input, at, stillSize),
    command: withLoadFlags(submissionCommand(lesson, {}), load),
    more: details("Full lesson text, with answers", [...formatLesson(runner, number, lesson, load)].flat()),
  }
  const sent = {
    input: compactInput(scenario, input),
    saved: savedResultOf(run(scenario, input, { keep: "nothing" })),
    from: at,
    about: invariantsOf(rule),
    load,
    lesson: { title, number, hashes: textHashesOf(lesson), home: course?.home, next, code },
  }
  return renderPage(parts, intro, sent, script)
}

/** The Base85 alphabet starts at this character code. Its 21st character, `<`, is special in HTML, so `}` replaces it. */
const first = 40
const [bracket, instead] = ["<", "}"]

const digits = (word: number): string =>
  String.fromCharCode(...[85 ** 4, 85 ** 3, 85 ** 2, 85, 1].map((unit) => first + (Math.floor(word / unit) % 85)))

/**
 * Returns an element with the gzipped script, and a script that unpacks and runs it. Base85 encodes 4 bytes as 5 characters, which
 * is 1/16 shorter than base64.
 */
const packScript = (script: string): string => {
  const bytes = gzipSync(script, { level: 9 })
  const padded = Buffer.concat([bytes, Buffer.alloc(3)])
  let text = ""
  for (let at = 0; at < bytes.length; at += 4) text += digits(padded.readUInt32BE(at))
  return `<script type="text/plain" id="code" data-size="${bytes.length}">${text.replaceAll(bracket, instead)}</script>
<script>${showErrors};${start}</script>`
}

/** The last script that was packed. The pages of a site that share a script come one after another. */
let packed: { readonly script: string; readonly html: string } | undefined

const embedScript = (script: string): string => {
  if (packed?.script !== script) packed = { script, html: packScript(script) }
  return packed.html
}

/** A user's code may throw only in a browser, even while the script loads. The page would then stop without a word. */
const showErrors = `addEventListener("error",({error})=>error&&Object.assign(document.getElementById("warning"),{hidden:false,textContent:"This browser cannot simulate the run ("+error+"). Replay it in a terminal."}))`

const start = `(async()=>{const e=document.getElementById("code"),t=e.textContent,b=new Uint8Array(t.length/5*4),d=new DataView(b.buffer);for(let i=0,o=0;i<t.length;o+=4){let v=0;for(let n=0;n<5;n++){const c=t.charCodeAt(i++);v=v*85+(c===125?20:c-40)}d.setUint32(o,v)}const s=document.createElement("script");s.textContent=await new Response(new Blob([b.subarray(0,e.dataset.size)]).stream().pipeThrough(new DecompressionStream("gzip"))).text();document.head.append(s)})()`

const sentence = (text: string): string => `${capitalize(text).replace(/\.$/, "")}.`

/** `meaning` is the description of the invariant that the run is a counterexample to, if any. */
const titleOf = ({ card, system }: Scenario, invariant: string | undefined, meaning: string): string => {
  if (card !== undefined) return card.concept
  return invariant === undefined
    ? `A run of the system “${system.name}”`
    : `The invariant ${invariantInWords(invariant, meaning)}`
}

/** The question of a run whose scenario has written none. */
const questionOf = ({ summary }: Scenario, invariant: string | undefined, meaning: string): string => {
  if (invariant === undefined) return `${sentence(summary)} Does every invariant hold in this run?`
  const question = `Does the invariant ${invariant} hold in this run?`
  return meaning === "" ? question : `${sentence(meaning)} ${question}`
}

/** The page of a run. It opens on its question, plays the steps of its card, and ends with the card. */
export const renderRunPage = ({ result, card, load, site, broken }: RunExport, script: string): string => {
  const { scenario, input } = result
  const counterexampleTo = broken?.invariant ?? result.counterexampleTo
  const about = counterexampleTo === undefined ? scenario.about : [counterexampleTo]
  const pageRun = new PageRun(scenario, input, about)
  const hasScriptedFaults = JSON.stringify(input.faults) === JSON.stringify(scenario.script(input.seed).faults)
  const isScript = hasScriptedFaults && card?.answer !== ""
  // The opening of any other run depends on its violation, and on nothing after that.
  while (!isScript && pageRun.result === undefined && pageRun.violation === undefined) pageRun.make(Infinity)
  const from = isScript ? Math.max(1, openingOf(scenario, input.faults).at) : pageRun.opening
  const question = card?.question || (isScript && scenario.opening?.question.replace(/^Press .\. /, ""))
  const meaning = result.invariants.find(({ name }) => name === counterexampleTo)?.description ?? ""
  const headline = {
    title: titleOf(scenario, counterexampleTo, meaning),
    // The card's hook often gives the answer away.
    subtitle: "",
    lead: question || questionOf(scenario, counterexampleTo, meaning),
    answer: "",
  }
  const parts: LayoutParts = {
    about: scenario.name,
    site,
    headline,
    board: boardOf(pageRun, from),
    card: card && renderCard(card),
    command: formatReplay(result, load),
    more: broken === undefined ? "" : details("Full report", broken.report),
  }
  const explained = card && { story: cardPlaybackOf(card, from, input.calmAt), outcome: headlineOf(card) }
  const saved = savedResultOf(result)
  const sent = { input: compactInput(scenario, input), saved, from, about, counterexampleTo, load, ...explained }
  return renderPage(parts, sentence(scenario.summary), sent, script)
}

/** A script that plays at once, with one action: a crash of its leader. */
export interface DemoExport extends Demo, Pick<LayoutParts, "headline" | "site"> {
  readonly scenario: Scenario
}

/** The parts of a document that starts with a demonstration. */
export const renderDemo = ({ scenario, headline, site, ...demo }: DemoExport, script: string) => {
  const input = scenario.script(1)
  const from = openingOf(scenario, input.faults).at
  const board = boardAt(scenario, input, from, stillSize)
  return {
    rules: layoutSheets("demo.css"),
    main: renderLayout({ about: scenario.name, site, headline, board, command: "", more: "" }),
    scripts: renderScripts(
      { input: compactInput(scenario, input), from, about: scenario.about, load: [], demo },
      script,
    ),
  }
}
