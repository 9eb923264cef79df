/** Renders the project's Markdown files as pages of the site, along with every file that they link to. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs"
import { posix } from "node:path"
import { Marked, Renderer } from "marked"
import { escapeXml, hrefOf, linkOf, readCss, type SiteFile } from "#web"
import { articleOf } from "./article.ts"
import { documentPath, inProject, scenarioPath } from "./paths.ts"

/** Adds a file of the project to the site, and returns the path of its page. */
type Include = (file: string) => string

/** The id that GitHub gives to a heading, so that the same links work in both places. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, "")
    .replaceAll(" ", "-")

const isExternal = (href: string): boolean => /^[a-z]+:/.test(href)

/** The page of a Markdown file. The name of a scenario in backticks becomes a link, if it is in `scenarios`. */
const markdownPage = (file: string, include: Include, scenarios: ReadonlySet<string>): SiteFile => {
  const path = documentPath(file)
  const resolve = (href: string): string => posix.join(posix.dirname(file), decodeURI(href)).replace(/\/$/, "")
  const headings: string[] = []
  let isInLink = false
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth }) {
        const text = this.parser.parseInline(tokens, this.parser.textRenderer)
        const repeats = headings.filter((each) => anchorOf(each) === anchorOf(text)).length
        headings.push(text)
        const id = `${anchorOf(text)}${repeats === 0 ? "" : `-${repeats}`}`
        return `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>\n`
      },
      link(token) {
        const [target = "", anchor] = token.href.split("#")
        const page = target === "" || isExternal(target) ? target : hrefOf(path, include(resolve(target)))
        isInLink = true
        const text = this.parser.parseInline(token.tokens)
        isInLink = false
        return `<a href="${escapeXml(anchor === undefined ? page : `${page}#${anchor}`)}">${text}</a>`
      },
      // An image is embedded, because the pages' Content Security Policy forbids all requests.
      image: ({ href, text }) =>
        `<img alt="${escapeXml(text)}" src="data:image/svg+xml;base64,${readFileSync(inProject(resolve(href)), "base64")}">`,
      codespan: ({ text }) =>
        scenarios.has(text) && !isInLink ? `<code>${linkOf(path, scenarioPath(text), text)}</code>` : false,
      // Code and tables may scroll sideways, so the keyboard must be able to focus them.
      code: ({ text }) => `<pre tabindex="0"><code>${text.split("\n").map(escapeXml).join("\n")}</code></pre>\n`,
      table(token) {
        return `<div class="table" tabindex="0">${Renderer.prototype.table.call(this, token)}</div>\n`
      },
    },
  })
  const main = marked.parse(readFileSync(inProject(file), "utf8"), { async: false })
  const [title = file] = headings
  return articleOf(path, { title, description: headings.slice(0, 8).join(". "), main })
}

const sourceRules = readCss(new URL("source.css", import.meta.url))

const sourcePage = (file: string): SiteFile => {
  const lines = readFileSync(inProject(file), "utf8").trimEnd().split("\n")
  return articleOf(documentPath(file), {
    title: file,
    description: `The source file ${file}.`,
    rules: sourceRules,
    isWide: true,
    main: `<h1>${escapeXml(file)}</h1><pre tabindex="0">${lines.map((line) => `<span>${escapeXml(line)}</span>`).join("\n")}</pre>`,
  })
}

const folderPage = (folder: string, include: Include): SiteFile => {
  const path = documentPath(folder)
  const items = readdirSync(inProject(folder)).map(
    (name) => `<li>${linkOf(path, include(`${folder}/${name}`), name)}</li>`,
  )
  return articleOf(path, {
    title: folder,
    description: `The files in ${folder}.`,
    main: `<h1>${escapeXml(folder)}</h1><ul>${items.join("")}</ul>`,
  })
}

/** Yields the pages of `roots` and of all files that they link to, directly or not. Throws if a link leads to no file of the project. */
export function* documentsFrom(roots: readonly string[], scenarios: ReadonlySet<string>): Generator<SiteFile> {
  // Each file has a page that links to it. The loop also visits the files that `include` adds.
  const files = new Map(roots.map((file) => [file, "the site"]))
  for (const [file, linkedFrom] of files) {
    if (file.startsWith("..") || !existsSync(inProject(file)))
      throw new Error(`${linkedFrom} links to ${file}, which is not in the project`)
    const include: Include = (target) => {
      const readme = posix.join(target, "README.md")
      const shown = existsSync(inProject(readme)) ? readme : target
      files.set(shown, file)
      return documentPath(shown)
    }
    if (statSync(inProject(file)).isDirectory()) yield folderPage(file, include)
    else if (file.endsWith(".md")) yield markdownPage(file, include, scenarios)
    else if (file.endsWith(".svg")) yield { path: documentPath(file), contents: readFileSync(inProject(file), "utf8") }
    else yield sourcePage(file)
  }
}
