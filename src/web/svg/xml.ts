/** Escaping of text for HTML and SVG. */

/** Removes control characters and replaces lone surrogates, which XML does not allow. */
export const printable = (text: string): string => text.toWellFormed().replace(/[^\P{Cc}\n\t]/gu, "")

/** Escapes text for an HTML or SVG element or attribute. */
export const escapeXml = (text: string): string =>
  printable(text).replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;")

/** The `style` element of an SVG file. It escapes only what XML requires, so that tools which read the file as CSS keep its quotes. */
export const styleElement = (css: string): string =>
  `<style>${css.replaceAll("&", "&amp;").replaceAll("<", "&lt;")}</style>`
