/** The parts of the guide, as its index lists them, and the navigation between their pages. */
import { readFileSync } from "node:fs"
import { posix } from "node:path"
import { escapeXml, linkOf } from "#web"
import { documentPath, inProject } from "./paths.ts"

export const guideIndex = "demos/guide/README.md"

/** Each section of the index is a part, and each item of its list starts with a link to a page. */
export const guideParts = readFileSync(inProject(guideIndex), "utf8")
  .split(/^## /m)
  .slice(1)
  .map((section) => ({
    title: section.slice(0, section.indexOf("\n")),
    pages: [...section.matchAll(/^- \[(.+?)\]\((.+?)\)/gm)].map(([, title = "", link = ""]) => ({
      title,
      file: posix.join(posix.dirname(guideIndex), link),
    })),
  }))

/** The navigation of the page `from`, as HTML: all parts, and the pages of its own part. It is empty outside the guide. */
export const guideNavigationOf = (from: string): string => {
  const own = guideParts.find(({ pages }) => pages.some(({ file }) => documentPath(file) === from))
  if (own === undefined) return ""
  const parts = guideParts.map(({ title, pages: [first] }) =>
    title === own.title ? `<b>${escapeXml(title)}</b>` : linkOf(from, documentPath(first?.file ?? guideIndex), title),
  )
  const pages = own.pages.map(({ title, file }) =>
    documentPath(file) === from
      ? `<b aria-current="page">${escapeXml(title)}</b>`
      : linkOf(from, documentPath(file), title),
  )
  return `<nav id="guide" aria-label="Guide"><p>${parts.join("")}</p><p class="small">${pages.join("")}</p></nav>`
}
