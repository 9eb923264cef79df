/** How something broke, as a sequence diagram in Mermaid: text that GitHub, GitLab and many editors draw. */
import { formatInstant } from "#run"
import type { Film } from "#ui/stage"
import { printable } from "./picture/marks.ts"

/** The first messages ask, and the last ones lose: more of them tell no more. */
const mostAtEachEnd = 8

/** Whatever Mermaid would read as its own, as the number of its character. */
const plain = (words: string): string =>
  printable(words).replace(/[^\p{L}\p{N} :.,()'“”…→±/=*+_-]|-(?=[->x)])/gu, (each) => `#${each.codePointAt(0)};`)

/** The diagram of a film in which something breaks. */
export const diagramOf = ({ cast, playback }: Pick<Film, "cast" | "playback">): string => {
  const { legs = [], captions = [] } = playback?.sequence ?? {}
  const ends = [...new Set([...legs.slice(0, mostAtEachEnd), ...legs.slice(-mostAtEachEnd)])]
  const here = new Set([...ends.flatMap(({ from, to }) => [from, to]), ...captions.map(({ node }) => node)])
  const seen = cast.flatMap((node, index) => (here.has(index) ? { ...node, index } : []))
  const everybody = [...new Set([seen[0]?.index ?? 0, seen.at(-1)?.index ?? 0])].map((index) => `p${index}`).join()
  const lines = [
    ...ends.map(({ from, to, sentAt, isLost, label = "" }) => ({
      at: sentAt,
      line: `p${from}${isLost ? "-x" : "->>"}p${to}: ${plain(label)}`,
    })),
    ...captions.map(({ at, node, words }, nth) => ({
      at,
      line: `Note over ${node < 0 ? everybody : `p${node}`}: ${nth + 1}. ${formatInstant(at)} ms<br/>${plain(words)}`,
    })),
  ].sort((a, b) => a.at - b.at)
  return [
    "sequenceDiagram",
    ...seen
      .toSorted((a, b) => Number(b.client) - Number(a.client))
      .map(({ index, id, client }) => `  ${client ? "actor" : "participant"} p${index} as ${plain(id)}`),
    ...lines.map(({ line }) => `  ${line}`),
    "",
  ].join("\n")
}
