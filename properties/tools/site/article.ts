/** The frame and the typography of the site's pages of text. */
import { type HtmlDocument, readCss, renderDocument, type SiteFile } from "#web"
import { guideNavigationOf } from "./guide.ts"
import { navigationOf } from "./paths.ts"

const articleRules = readCss(new URL("article.css", import.meta.url))

/** A page of the site, with the navigation above `main`. With `isWide`, it uses the whole width of the window. */
export const articleOf = (
  path: string,
  {
    title,
    description,
    main,
    rules = "",
    isWide = false,
  }: Omit<HtmlDocument, "rules"> & { rules?: string; isWide?: boolean },
): SiteFile => ({
  path,
  contents: renderDocument({
    title: title === "Snowglobe" ? title : `${title} · Snowglobe`,
    description,
    rules: `${articleRules}${rules}`,
    main: `<header>${navigationOf(path)}</header>${guideNavigationOf(path)}\n<article${isWide ? ' class="wide"' : ""}>${main}</article>`,
  }),
})
