/**
 * The markup and CSS of a page that plays a run. Its first screen has the question at the top, the picture in the middle and the
 * controls at the bottom. The attribute `data-pane` of `#screen` selects the picture: the board, the diagram or the card.
 */
import { escapeXml } from "../svg/cells.ts"
import type { Headline } from "../views/card.ts"

export type Pane = "cluster" | "views" | "card"

export const layoutRules = `
#screen{display:flex;flex-direction:column}
.alive #screen{min-height:100dvh}
.alive #screen:not([data-pane=card]){height:100dvh;min-height:480px}
header>.small{float:right;margin:.35rem 0 0 1rem}
#middle{flex:1;display:flex;gap:8px 24px;min-height:0}
#pictures{flex:1;display:flex;gap:24px;min-width:0;min-height:0}
#pictures>div{flex:1;min-width:0}
#cluster,#views{position:relative}
#cluster svg{display:block;width:100%;cursor:pointer}
.alive :is(#cluster,#views)>svg{position:absolute;inset:0;width:100%;height:100%}
#screen:not([data-pane=card]) #card,#screen:not([data-pane=cluster]) #cluster,#screen:not([data-pane=views]) #views{display:none}
#controls{display:none;position:sticky;bottom:0;padding:6px 0;border-top:1px solid var(--faint);background:var(--ground)}
.alive #controls{display:block}
#status{display:flex;justify-content:space-between;gap:2rem;margin-bottom:4px;font-size:.85rem}
#status p{margin:0}
#legend{flex:none}
[data-pane=card] #status{display:none}
.bar{display:flex;flex-wrap:wrap;align-items:center;gap:6px}
#transport{flex:1;flex-wrap:nowrap;min-width:min(100%,340px)}
#play{flex:none;min-width:6.2rem}
.scrub{position:relative;flex:1}
.scrub input{display:block;width:100%;margin:0;accent-color:var(--focus)}
#marks i{position:absolute;top:100%;width:2px;height:6px;background:var(--warn)}
#time{min-width:12.5rem;color:var(--dim);font:.85rem ui-monospace,monospace}
#panes{gap:0;margin-right:auto}
#panes button{border-radius:0;margin-right:-1px}
#panes :first-child{border-radius:6px 0 0 6px}
#panes :last-child{border-radius:0 6px 6px 0}
#open-faults{border-color:var(--bad);color:var(--bad)}
dialog{width:min(34rem,100% - 24px);max-width:none;padding:12px 16px;border:1px solid var(--border);border-radius:10px;background:var(--ground);color:inherit}
dialog::backdrop{background:#0005}
dialog>.bar:first-child{justify-content:space-between;flex-wrap:nowrap;margin-bottom:8px}
dialog h2{margin:0}
#fault-choices{display:grid;gap:5px;margin-bottom:10px}
#fault-choices button{text-align:left}
#fault-choices span{color:var(--dim)}
#faults{flex:1;min-width:0}
#designs div{margin:.5rem 0}
#designs div p{font-size:.9rem}
#designs button{margin:0 4px 4px 0}
#replay{user-select:all;white-space:pre-wrap;overflow-wrap:anywhere}
#related li{margin:.4rem 0;overflow-wrap:anywhere}
body:not(.alive) #save{display:none}
#lesson{flex:0 0 350px;align-self:start;max-height:100%;overflow-y:auto;padding:6px 12px 10px;border-left:4px solid var(--focus);border-radius:6px;background:var(--panel);font-size:15px}
#lesson h2{margin:2px 0;color:var(--focus);font-size:.8rem;letter-spacing:.06em}
#lesson p{margin:.4rem 0}
#lesson .strong{font-weight:600}
#lesson b{margin-right:.25rem}
#lesson kbd{margin-right:.45rem;padding:0 .35rem;border:1px solid var(--faint);border-radius:4px;color:var(--dim);font:.85rem ui-monospace,monospace}
#lesson [aria-pressed=true] kbd{color:inherit}
#lesson .bar{margin-top:6px}
#options button{flex:1 1 100%;display:flex;align-items:center;text-align:left}
#lesson .bar:empty{display:none}
[data-step="summary"] #middle{flex-direction:column}
[data-step="summary"] #lesson{flex:none;align-self:stretch}
@media(hover:none){#keys kbd{display:none}}
@media(min-width:1100px){#screen[data-pane=views] #cluster,#screen[data-pane=cluster] #views:not(:empty){display:block}#pictures>#cluster{flex:1.4}#panes [data-pane=views]{display:none}}
@media(max-width:1099px){#legend{display:none}}
@media(max-width:800px){header>.small{float:none;margin:0}#middle{flex-direction:column}#lesson{flex:none;align-self:stretch;max-height:47dvh;font-size:14px;line-height:1.3}#lesson p{margin:.25rem 0}#options button{flex:1 1 auto}#transport{order:-1;min-width:100%}#controls button{padding-inline:.5rem}#time{min-width:4.4rem}#controls span{display:none}dialog{margin-bottom:12px}}
@media print{#controls,#keys,#save,details:not([open]){display:none!important}}
`

/** The contents of the element `#headline`. */
export const renderHeadline = ({ title, subtitle, lead, answer }: Headline): string =>
  `<h1>${escapeXml(title)}<span>${escapeXml(subtitle)}</span></h1><p>${escapeXml(lead)} <b>${escapeXml(answer)}</b></p>`

/** The links of a page that is part of a site, as HTML. */
export interface SiteLinks {
  /** The element `#site`, which takes the place of the words above the headline. */
  readonly navigation: string
  /** Links to related pages, which follow the first screen. */
  readonly related: readonly string[]
}

/** The variable parts of a page. `about` and `command` are plain text, and the other strings are HTML. */
export interface LayoutParts {
  /** A few words above the headline. */
  readonly about: string
  readonly site?: SiteLinks | undefined
  readonly headline: Headline
  readonly lesson?: string
  /** The card, or else a still board. The page shows it before its script runs. */
  readonly picture: { readonly card: string } | { readonly cluster: string }
  readonly command: string
  /** What follows the first screen. */
  readonly more: string
}

const closeButton = `<form method="dialog"><button>Close</button></form>`

const controls = `<div id="controls">
<div id="status"><p id="verdict" role="status"></p><p id="legend" class="dim">● safe data · ○ lost if its node crashes · ✗ lost or wrong · bold border: leader</p></div>
<div class="bar"><div id="panes" class="bar" role="group" aria-label="Picture"><button data-pane="cluster">Cluster</button><button data-pane="views">Diagram</button><button data-pane="card">Why</button></div>
<div id="transport" class="bar"><button id="play" aria-keyshortcuts="Space">▶ Play</button><div class="scrub"><input id="at" type="range" min="0" value="0" aria-label="Time"><div id="marks" aria-hidden="true"></div></div><output id="time" aria-live="off"></output><button id="undo" hidden>Undo</button></div>
<button id="open-faults">Fault<span> injection</span></button><button id="open-designs">Design<span> choices</span></button></div>
</div>`

const menus = `<dialog id="fault-menu" aria-label="Inject a fault"><div class="bar"><h2><label>Fault on <select id="target"></select></label> <span id="fault-time"></span></h2>${closeButton}</div>
<div id="fault-choices"></div>
<form id="written" class="bar"><label for="faults" class="small">All your faults</label><input id="faults" type="text" placeholder="crash:n1@2s+500" autocomplete="off" autocapitalize="off" spellcheck="false" aria-describedby="wrong"><button>Run</button></form><p id="wrong" class="bad" role="status"></p></dialog>
<dialog id="design-menu" aria-label="Change the design"><div class="bar"><h2>Run the same input with another design</h2>${closeButton}</div><div id="designs"></div></dialog>`

export const renderLayout = ({ about, site, headline, lesson, picture, command, more }: LayoutParts): string => {
  const { card = "", cluster = "" }: { card?: string; cluster?: string } = picture
  return `<div id="screen" data-pane="${card === "" ? "cluster" : "card"}">
<header>${site?.navigation ?? `<p class="small">${escapeXml(about)}</p>`}<div id="headline">${renderHeadline(headline)}</div></header>
<div id="middle">${lesson === undefined ? "" : `<section id="lesson" aria-label="Lesson" tabindex="0">${lesson}</section>`}<div id="pictures"><div id="card">${card}</div><div id="cluster">${cluster}</div><div id="views"></div></div></div>
${controls}
</div>
${menus}
${site === undefined ? "" : `<div id="related"><h2>See also</h2><ul>${site.related.map((link) => `<li>${link}</li>`).join("")}</ul></div>`}
<h2>Replay in a terminal</h2><pre id="replay" tabindex="0">${escapeXml(command)}</pre>
${more}
<p class="small"><button id="save">Save this run as a file</button> This page runs a simulated cluster in your browser. It makes no network requests.</p>`
}
