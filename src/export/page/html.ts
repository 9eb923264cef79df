/** Generates the HTML page of a run or a lesson: one file that includes the simulator, and is readable without JavaScript. */
import type { Film, Shot } from "#ui/stage"
import { escaped } from "../svg/cells.ts"
import { packed } from "./packed.ts"
import { pictured, sizeOf, viewBox } from "./picture.ts"
import { inScript, type Sent } from "./embedded-run.ts"
import { pageStyle } from "./style.ts"

const columns = 114

/** The Content Security Policy, which forbids all network requests. */
const policy = "default-src 'none';script-src 'unsafe-inline';style-src 'unsafe-inline'"

/** The variable parts of a page. `title`, `command` and `home` are plain text, and the other displayed fields are HTML. */
interface Contents {
  readonly title: string
  readonly about: string
  readonly heading: string
  readonly look: string
  readonly verdict: string
  /** The caption above the figure. */
  readonly caption: string
  readonly picture: string
  readonly lesson?: string
  readonly steps: string
  readonly command: string
  readonly more: string
  readonly sent: Sent
  readonly script: string
  readonly home?: string | undefined
}

export const written = (page: Contents): string => `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="${policy}"><meta name="viewport" content="width=device-width,initial-scale=1">
<title>${escaped(page.title)}</title>
<meta name="description" content="${page.verdict}">
<style>${pageStyle}</style></head><body><main>
<p class="small">${page.home === undefined ? "" : `<a href="${escaped(page.home)}">All pages</a> · `}${page.about}</p>
<h1>${page.heading}</h1>
<p id="verdict" class="${page.look}" role="status">${page.verdict}</p>
${page.lesson === undefined ? "" : `<section id="lesson" aria-label="Lesson" tabindex="-1">${page.lesson}</section>`}
<div id="stages"><figure><figcaption class="${page.look}">${page.caption}</figcaption>${page.picture}</figure></div>
<div id="desk">
<div class="bar" role="group" aria-label="Play"><button id="play">▶ Play</button><button id="back" aria-label="Step back">←</button><button id="next" aria-label="Step forward">→</button><div class="scrub"><input id="at" type="range" min="0" value="0" aria-label="Time"><div id="marks" aria-hidden="true"></div></div><output id="time" aria-live="off"></output></div>
<p class="small">Data marked ● is safe, ○ would be lost with its node, and ✗ is lost or wrong. The leader has a bold border.</p>
</div>
<div id="change">
<h2>Inject a fault or change the design</h2>
<div class="bar"><button id="crash" aria-keyshortcuts="x">✗ Crash <kbd aria-hidden="true">x</kbd></button><button id="freeze">Pause node</button><button id="isolate" aria-keyshortcuts="i">Isolate <kbd aria-hidden="true">i</kbd></button><label>Target <select id="victims"></select></label><form id="written"><label>or type a fault <input id="faults" type="text" placeholder="crash:n1@2s+500" autocomplete="off" autocapitalize="off" spellcheck="false" aria-describedby="wrong"></label> <button>Inject</button></form><button id="undo" hidden>Undo all</button></div>
<p id="wrong" class="bad" role="status"></p>
<div id="designs"></div>
<div class="bar" id="whole"><label><input type="checkbox" id="beside" checked> Compare with the original design</label><button id="save">Save as a file</button></div>
</div>
<h2 id="happened">What happened</h2><ol id="steps">${page.steps}</ol>
<h2>Replay in a terminal</h2><pre id="replay" tabindex="0">${escaped(page.command)}</pre>
${page.more}
<p class="small">This file runs a simulated cluster in your browser. It makes no network requests.</p>
</main>
<script type="application/json" id="story">${inScript(page.sent)}</script>
${packed(page.script)}
</body></html>
`

export const drawing = (film: Film, shot: Shot, label: string): string => {
  const size = sizeOf(film, columns)
  const [standing, moving] = pictured(film, shot, size)
  return `<svg role="img" aria-label="${label}" viewBox="${viewBox(size)}"><g>${standing}</g><g>${moving}</g></svg>`
}

/** A collapsed section of preformatted text. */
export const details = (summary: string, lines: readonly string[]): string =>
  `<details class="sent"><summary>${summary}</summary><pre tabindex="0">${escaped(lines.join("\n"))}</pre></details>`
