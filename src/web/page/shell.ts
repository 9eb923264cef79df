/** The frame of every exported HTML document: its head, its colours in a light and a dark theme, and its basic typography. */

import { cardRules } from "../diagrams/card.ts"
import { viewRules } from "../diagrams/draw.ts"
import { boardRules } from "../svg/board.ts"
import { colours, svgRules } from "../svg/theme.ts"
import { escapeXml } from "../svg/xml.ts"

const baseRules = `
*{box-sizing:border-box}
[hidden]{display:none!important}
body{margin:0 auto;max-width:1272px;padding:0 16px 2rem;background:var(--ground);color:var(--plain);font:16px/1.4 system-ui,sans-serif}
header{padding:8px 0}
h1{margin:0;font-size:clamp(1.2rem,4vw,1.55rem);line-height:1.25;overflow-wrap:anywhere}
h1 span{color:var(--dim);font-weight:400}
h2{margin:1.4rem 0 .3rem;font-size:1rem}
p{margin:.2rem 0;overflow-wrap:anywhere}
a{color:var(--focus)}
.small{color:var(--dim);font-size:.85rem}
button,select,input[type=text]{min-height:34px;max-width:100%;padding:.2rem .65rem;border:1px solid var(--border);border-radius:6px;background:var(--ground);color:var(--plain);font:inherit;font-size:.9rem}
button,select,summary{cursor:pointer}
button:hover{border-color:var(--focus)}
button:disabled{border-color:var(--faint);color:var(--dim);cursor:default}
button[aria-pressed=true]{border-color:var(--focus);background:var(--focus);color:var(--ground)}
:focus-visible{outline:2px solid var(--focus);outline-offset:1px}
pre{overflow-x:auto;padding:.6rem .8rem;border:1px solid var(--faint);border-radius:6px;font:13px/1.45 ui-monospace,monospace}
#site{float:right;display:flex;gap:1rem;margin:.3rem 0 0 1rem;font-size:.9rem}
#site a:not(:hover){text-decoration:none}
#site span{box-shadow:0 2px var(--plain)}
@media(max-width:800px){#site{float:none;flex-wrap:wrap;gap:0 .6rem;margin:0 0 .2rem;font-size:.8rem}}
@media(max-width:600px){body{font-size:15px}}
@media print{body{max-width:none;padding:0}.side,pre{break-inside:avoid}*{print-color-adjust:exact}}
`

/** The Content Security Policy, which forbids all network requests. */
const policy = "default-src 'none';img-src data:;script-src 'unsafe-inline';style-src 'unsafe-inline'"

export interface HtmlDocument {
  /** Plain text, for the browser's tab and for search engines. */
  readonly title: string
  readonly description: string
  /** CSS in addition to the basic rules, which already cover boards, views and cards. */
  readonly rules: string
  /** The HTML of `<main>`, and of the scripts that follow it. */
  readonly main: string
  readonly scripts?: string
}

/** Renders a complete HTML document that needs no other file. */
export const renderDocument = ({
  title,
  description,
  rules,
  main,
  scripts = "",
}: HtmlDocument): string => `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="${policy}"><meta name="viewport" content="width=device-width,initial-scale=1">
<title>${escapeXml(title)}</title>
<meta name="description" content="${escapeXml(description)}">
<style>${[colours, svgRules, boardRules, viewRules, baseRules, cardRules, rules].join("").replaceAll("\n", "")}</style></head><body><main>
${main}
</main>${scripts}</body></html>
`
