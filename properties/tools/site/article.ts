/** The frame and the typography of the site's pages of text. */
import { type HtmlDocument, renderDocument } from "#web"
import { guideNavigationOf } from "./guide.ts"
import { navigationOf, type SiteFile } from "./paths.ts"

const articleRules = `
header{display:flow-root;border-bottom:1px solid var(--faint)}
article{max-width:58rem;margin:1.5rem auto;line-height:1.55}
#guide{max-width:58rem;margin:1rem auto 0}
#guide p{display:flex;flex-wrap:wrap;gap:.5rem 1.2rem;margin:.6rem 0}
article.wide{max-width:none}
article h1{margin-bottom:.6rem;font-size:clamp(1.5rem,5vw,2.1rem)}
article h2{margin:2.2rem 0 .4rem;font-size:1.35rem;line-height:1.25}
article h3{margin:1.6rem 0 .3rem;font-size:1.1rem}
article p{margin:.7rem 0}
article :is(li,h2,h3,h4){overflow-wrap:anywhere}
li{margin:.25rem 0}
img{max-width:100%}
code{font-family:ui-monospace,monospace;font-size:.875em}
:not(pre)>code{padding:.1em .25em;border-radius:4px;background:var(--panel)}
pre{background:var(--panel);line-height:1.25}
pre code{font:inherit}
blockquote{margin:1rem 0;padding-left:1rem;border-left:4px solid var(--faint)}
.table{margin:1rem 0;overflow-x:auto}
table{border-collapse:collapse;font-size:.92rem}
th,td{padding:.35rem .6rem;border:1px solid var(--faint);vertical-align:top}
th:not([align]){text-align:left}
@media(max-width:600px){td:nth-child(2){min-width:14rem}}
`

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
