/** The frame of every exported HTML document: its head, its colours in a light and a dark theme, and its basic typography. */

import { sizes } from "../diagrams/card.ts"
import { readSheets } from "../styles/sheets.ts"
import { colours } from "../svg/theme.ts"
import { escapeXml } from "../svg/xml.ts"

/** The style sheets of every document. */
const basicSheets = ["marks.css", "board.css", "views.css", "document.css", "card.css"]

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
<style>${colours}${sizes}${readSheets(...basicSheets)}${rules}</style></head><body><main>
${main}
</main>${scripts}</body></html>
`
