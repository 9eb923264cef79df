/**
 * The markup and CSS of a page that plays a run. Its first screen has the question at the top, the picture in the middle, and the
 * caption and the controls at the bottom. The attribute `data-pane` of `#screen` selects the picture: the board, the diagram or the
 * card.
 */
import { formatHeadline, type RuleHeadline } from "#lessons"
import type { PageLayout } from "#ui/board"
import type { Headline } from "../diagrams/card.ts"
import { renderBoard, viewBoxOf } from "../svg/board.ts"
import { escapeXml } from "../svg/xml.ts"
import { tools } from "./menus.ts"

export type Pane = "cluster" | "views" | "card"

export const layoutRules = `
#screen{display:flex;flex-direction:column;min-height:100dvh}
header>.small{float:right;margin:.35rem 0 0 1rem}
#headline p{font-size:1.15rem}
#rule{margin:0}
#warning{padding:4px 10px;border:2px solid;border-radius:6px;font-weight:600}
#middle{flex:1;display:flex;gap:8px 24px;padding:6px 0}
#pictures{position:relative;flex:1;display:flex;gap:24px;min-width:0}
#pictures>div{flex:1;min-width:0}
#views{position:relative;min-height:300px}
#views>svg{position:absolute;inset:0;width:100%;height:100%}
#cluster svg{display:block;width:100%;user-select:none;-webkit-user-select:none}
#nodes rect{fill:transparent;outline:none;cursor:pointer}
#nodes rect:is(:hover,:focus-visible){stroke:var(--mark);stroke-width:2px}
#screen:not([data-pane=card]) #card,#screen:not([data-pane=cluster]) #cluster,#screen:not([data-pane=views]) #views{display:none}
#controls{visibility:hidden;position:sticky;bottom:0;padding:6px 0;background:var(--ground)}
.alive #controls{visibility:visible}
#status{flex-wrap:nowrap;gap:12px;min-height:3.7rem;margin-bottom:6px;padding:4px 8px 4px 14px;border-radius:8px;background:var(--panel)}
#caption{flex:1;display:flex;align-items:center;gap:.7rem;margin:0;font-size:1.1rem;font-weight:600;line-height:1.3}
#caption b{flex:none;min-width:1.7em;padding:.2em .45em;border-radius:1em;background:var(--plain);color:var(--ground);text-align:center}
#caption time{flex:none;color:var(--dim);font:.85rem ui-monospace,monospace}
#action{flex:none;min-height:42px;padding:0 1.1rem;border-color:var(--focus);background:var(--focus);color:var(--ground);font-size:1rem;font-weight:600}
#action[data-act=crash]{border-color:var(--bad);background:var(--bad)}
#tools{font-size:.9rem}
.bar{display:flex;flex-wrap:wrap;align-items:center;gap:6px}
#transport{flex:1;flex-wrap:nowrap;min-width:min(100%,340px)}
#play{flex:none;min-width:6.2rem}
.scrub{position:relative;flex:1}
.scrub input{display:block;width:100%;margin:0;accent-color:var(--focus)}
#marks i{position:absolute;top:100%;width:2px;height:6px;background:var(--warn)}
#marks .stop{width:6px;margin-left:-2px;border-radius:3px;background:var(--dim)}
#time{min-width:11.5rem;color:var(--dim);font:.85rem ui-monospace,monospace}
#panes{gap:0;margin-right:auto}
#panes button{border-radius:0;margin-right:-1px}
#panes :first-child{border-radius:6px 0 0 6px}
#panes :last-child{border-radius:0 6px 6px 0}
dialog{width:min(34rem,100% - 24px);max-width:none;padding:12px 16px;border:1px solid var(--border);border-radius:10px;background:var(--ground);color:inherit}
dialog::backdrop{background:#0005}
dialog>.bar:first-child{justify-content:space-between;flex-wrap:nowrap;margin-bottom:8px}
dialog h2{margin:0}
#written{max-width:44rem;margin-top:1rem}
#faults{flex:1;min-width:0}
#designs div{margin:.5rem 0}
#designs div p{font-size:.9rem}
#designs button{margin:0 4px 4px 0}
#replay{user-select:all;white-space:pre-wrap;overflow-wrap:anywhere}
#related li{margin:.4rem 0;overflow-wrap:anywhere}
body:not(.alive) :is(#save,#written){display:none}
#lesson{flex:0 0 350px;align-self:start;max-height:calc(100dvh - 190px);overflow-y:auto;padding:6px 12px 10px;border-left:4px solid var(--focus);border-radius:6px;background:var(--panel);font-size:15px}
#lesson h2{margin:2px 0;color:var(--focus);font-size:.8rem;letter-spacing:.06em}
#lesson p{margin:.4rem 0}
#lesson .strong{font-weight:600}
#lesson b{margin-right:.25rem}
#lesson kbd{margin-right:.45rem;padding:0 .35rem;border:1px solid var(--faint);border-radius:4px;color:var(--dim);font:.85rem ui-monospace,monospace}
#lesson [aria-pressed=true] kbd{color:inherit}
#lesson .bar{margin-top:6px}
#options button{flex:1 1 100%;display:flex;align-items:center;text-align:left}
#lesson .bar:empty{display:none}
.marked{font-weight:700;text-decoration:underline 3px;outline:2px solid;outline-offset:2px}
.text-only #pictures,.text-only #controls{display:none}
[data-step="summary"] #middle{flex-direction:column}
[data-step="summary"] #lesson{flex:none;align-self:stretch}
@media(hover:none){#keys kbd{display:none}}
@media(min-width:1100px){.paired[data-pane=views] #pictures>#cluster,.paired[data-pane=cluster] #pictures>#views:not(:empty){display:block!important}#pictures>#cluster{flex:1.4}}
@media(max-width:800px){header>.small{float:none;margin:0}#middle{flex-direction:column}#lesson{flex:none;align-self:stretch;max-height:47dvh;font-size:14px;line-height:1.3}#lesson p{margin:.25rem 0}#options button{flex:1 1 auto}#transport{order:-1;min-width:100%}#controls button{padding-inline:.5rem}#time{min-width:4.4rem}#controls :is(button,output) span{display:none}#headline p,#caption{font-size:.95rem}#status{gap:6px;padding-left:8px}#action{padding:0 .7rem}#tools{order:-1;min-width:100%}dialog{margin-bottom:12px}}
@media print,(scripting:none){#screen[data-pane] #pictures #card{display:block}#pictures{flex-direction:column}#controls,#written,#keys,#save,details:not([open]){display:none!important}}
`

/** A demonstration has a large headline and no controls except for its action and a pause. The text below it shows on the first screen. */
export const demoRules = `
#screen{min-height:min(100dvh - 64px,860px)}
#headline{clear:both;padding:6px 0}
#headline h1{font-size:clamp(1.5rem,5vw,2.4rem)}
#tail,#panes,.scrub,#tools,#undo,#open-designs{display:none}
#transport{justify-content:end}
#transport #play{min-height:26px;border:0;color:var(--dim)}
#time{order:-1;text-align:right}
#action{min-height:48px;font-size:1.1rem}
@media(max-width:800px){#status{flex-wrap:wrap;padding:8px}#caption{min-width:100%;min-height:2.6em}#action{flex:1}}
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
  /** The line above the picture of a lesson. */
  readonly rule?: RuleHeadline
  /** The board that the page shows before its script runs, and the card. */
  readonly board: PageLayout
  readonly card?: string | undefined
  readonly command: string
  /** What follows the first screen. */
  readonly more: string
}

const closeButton = `<form method="dialog"><button>Close</button></form>`

const controls = `<div id="controls">
<div id="status" class="bar"><p id="caption" role="status"></p><button id="action" hidden></button></div>
<div class="bar"><div id="panes" class="bar" role="group" aria-label="Picture"><button data-pane="cluster">Cluster</button><button data-pane="views">Diagram</button><button data-pane="card">Why</button></div>
<div id="transport" class="bar"><button id="play" aria-keyshortcuts="Space">▶ Play</button><div class="scrub"><input id="at" type="range" aria-label="Time"><div id="marks" aria-hidden="true"></div></div><output id="time" aria-live="off"></output></div>
<label id="tools">Click a node to <select id="tool">${tools.map(({ kind, label }) => `<option value="${kind}">${label}</option>`).join("")}</select></label><button id="undo" hidden>Undo</button><button id="open-designs">Design</button></div>
</div>`

const menus = `<form id="written" class="bar"><label for="faults">Add any fault</label><input id="faults" type="text" placeholder="latency:n1->n2=100ms@1s+2s" autocomplete="off" autocapitalize="off" spellcheck="false" aria-describedby="wrong"><button>Run</button></form><p id="wrong" class="bad" role="status"></p>
<dialog id="design-menu" aria-label="Change the design"><div class="bar"><h2>Run the same input with another design</h2>${closeButton}</div><div id="designs"></div></dialog>`

export const renderRule = (headline: RuleHeadline): string => {
  const { kind, text, verdict, look } = formatHeadline(headline)
  return `${kind} <b>${escapeXml(text)}</b> <b class="${look}">${verdict}</b>`
}

export const renderLayout = ({
  about,
  site,
  headline,
  lesson,
  rule,
  board,
  card = "",
  command,
  more,
}: LayoutParts): string =>
  `<div id="screen" data-pane="cluster">
<header>${site?.navigation ?? `<p class="small">${escapeXml(about)}</p>`}<div id="headline">${renderHeadline(headline)}</div>${rule === undefined ? "" : `<p id="rule" aria-live="polite">${renderRule(rule)}</p>`}<p id="warning" class="bad" role="alert" hidden></p></header>
<div id="middle">${lesson === undefined ? "" : `<section id="lesson" aria-label="Lesson" tabindex="0">${lesson}</section>`}<div id="pictures"><div id="cluster"><svg role="group" aria-label="The nodes of the cluster, their data and their messages" viewBox="${viewBoxOf(board)}"><g id="still" class="board">${renderBoard(board.marks)}</g><g id="moving" class="board"></g><g id="nodes"></g></svg></div><div id="views"></div><div id="card">${card}</div></div></div>
${controls}
</div>
<div id="tail">${menus}
${site === undefined ? "" : `<div id="related"><h2>See also</h2><ul>${site.related.map((link) => `<li>${link}</li>`).join("")}</ul></div>`}
<h2>Replay in a terminal</h2><pre id="replay" tabindex="0">${escapeXml(command)}</pre>
${more}
<p class="small"><button id="save">Save this run as a file</button> This page runs a simulated cluster in your browser. It makes no network requests.</p></div>`
