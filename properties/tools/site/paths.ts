/** The addresses of the site's pages, and the navigation between them. Every link is relative, so the site works in any folder. */
import { existsSync } from "node:fs"
import { join, posix } from "node:path"
import { fileURLToPath } from "node:url"
import type { Lesson } from "#lessons"
import { escapeXml } from "#web"

/** A file of the site. `path` is relative to the site's folder. */
export interface SiteFile {
  readonly path: string
  readonly contents: string
}

/** The absolute path of a file of the project. */
export const inProject = (file: string): string => join(fileURLToPath(new URL("../../../", import.meta.url)), file)

export const homePath = "index.html"
export const scenariosPath = "scenarios/index.html"
export const lessonPath = ({ name }: Lesson): string => `lessons/${name}.html`
export const scenarioPath = (name: string): string => `scenarios/${name}.html`

/** The page of a file or folder of the project. Leading dots are dropped, because web hosts skip hidden files. */
export const documentPath = (file: string): string =>
  `${file.replace(/(^|\/)\./g, "$1").replace(/\.md$/, "")}${file.endsWith(".svg") ? "" : ".html"}`

/** The relative URL of the page `to`, as seen from the page `from`. */
export const hrefOf = (from: string, to: string): string =>
  encodeURI(posix.relative(`/${posix.dirname(from)}`, `/${to}`))

/** A link from one page to another, with plain text. */
export const linkOf = (from: string, to: string, text: string, fragment = ""): string =>
  `<a href="${escapeXml(hrefOf(from, to) + fragment)}">${escapeXml(text)}</a>`

/** The Markdown files in the navigation. All other documents are found by following links. */
export const mainDocuments = Object.entries({
  Exercises: "demos/exercises/README.md",
  Systems: "src/systems/README.md",
  Guide: "demos/guide/README.md",
  About: "README.md",
}).filter(([, file]) => existsSync(inProject(file)))

const sections: readonly (readonly [label: string, path: string, fragment?: string])[] = [
  // The home page starts with a demonstration.
  ["Course", homePath, "#course"],
  ["Scenarios", scenariosPath],
  ...mainDocuments.map(([label, file]) => [label, documentPath(file)] as const),
]

/** The navigation of the page `from`, as HTML. */
export const navigationOf = (from: string): string =>
  `<nav id="site" aria-label="Site">${sections
    .map(([label, to, fragment]) =>
      to === from ? `<span aria-current="page">${label}</span>` : linkOf(from, to, label, fragment),
    )
    .join("")}</nav>`
