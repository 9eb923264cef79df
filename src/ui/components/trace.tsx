/** The trace: a log with the selected row at the bottom. It highlights the causal chain of a violation. */

import { Box } from "ink"
import { memo } from "react"
import type { NodeInfo } from "#simulator/run"
import { formatInteger, formatSeconds } from "#simulator/text"
import { widest } from "../diagrams/sheet.ts"
import { truncate } from "../format.ts"
import type { ListProps, Scene, TraceRow } from "../scene.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { type ColourRole, hue } from "../terminal/theme.ts"
import { Panel } from "./panel.tsx"
import { Cell, Row, Span } from "./text.tsx"

const badgeOf = (scene: Scene, isPassive: boolean): string => {
  const { filter, typing, scroll, showsAll, matches } = scene
  const back = scroll > 0 ? `${glyphs.up}${scroll}  ` : ""
  const unfiltered = showsAll ? "all" : "key events"
  const text = typing ? `${filter}█` : filter || unfiltered
  const found = matches === undefined ? "" : `  ${formatInteger(matches)} found`
  if (isPassive) return `${text}${found}`
  return `${back}/ filter: ${text}${found}`
}

/** The node column takes at most a quarter of the panel's width, but may always take this many columns. */
const minActorWidth = 12

/** `n1` or `n1→n2`, with each node in its own colour. */
const Actor = ({ who, cast }: { readonly who: string; readonly cast: readonly NodeInfo[] }) => {
  const [from = "", to] = who.split(glyphs.sent)
  const toneOf = (name: string): ColourRole => {
    const index = cast.findIndex(({ id }) => id === name)
    return index < 0 ? "dim" : hue(index)
  }
  return (
    <>
      <Span tone={toneOf(from)}>{from}</Span>
      {to && <Span tone="dim">{glyphs.sent}</Span>}
      {to && <Span tone={toneOf(to)}>{to}</Span>}
    </>
  )
}

interface EventProps extends TraceRow {
  readonly cast: readonly NodeInfo[]
  readonly isSelected: boolean
  readonly timeWidth: number
  readonly actorWidth: number
  readonly width: number
}

const Event = memo((props: EventProps) => {
  const { entry, who, text, tone, isHighlighted, cast, isSelected, timeWidth, actorWidth, width } = props
  const usualTone = tone === "info" ? "accent" : tone
  const textTone = isHighlighted && tone !== "bad" ? "strong" : usualTone
  return (
    <Row>
      <Cell width={1} tone={isSelected ? "focus" : "bad"}>
        {isSelected ? glyphs.cursor : isHighlighted && glyphs.cure}
      </Cell>
      <Cell tone={isHighlighted ? "plain" : "dim"}>{formatSeconds(entry.at).padStart(timeWidth)} </Cell>
      <Cell width={actorWidth}>
        <Actor who={who} cast={cast} />
      </Cell>
      <Span tone={textTone} bold={tone === "bad"}>{`  ${truncate(text, width - timeWidth - actorWidth - 4)}`}</Span>
    </Row>
  )
})

export const Trace = ({ scene, width, height, isPassive = false }: ListProps) => {
  const rows = scene.rows(height - 2)
  const { cast } = scene.view
  const longestLink = 2 * widest(cast.map(({ id }) => id)) + 1
  const columns = {
    timeWidth: Math.max(6, formatSeconds(scene.head).length),
    actorWidth: Math.min(longestLink, Math.max(minActorWidth, Math.floor((width - 2) / 4))),
    width: width - 3,
  }
  return (
    <Panel
      title="trace"
      badge={badgeOf(scene, isPassive)}
      badgeTone={scene.typing ? "mark" : "dim"}
      tone={isPassive ? "border" : "focus"}
      width={width}
      height={height}
      paddingX={0}
    >
      {rows.toReversed().map((row) => (
        <Event key={row.entry.index} {...row} {...columns} cast={cast} isSelected={!isPassive && row === rows[0]} />
      ))}
      {rows.length === 0 && (
        <Box flexGrow={1} alignItems="center" justifyContent="center">
          <Span tone="dim">{scene.filter === "" ? "no events yet" : "no events match the filter"}</Span>
        </Box>
      )}
    </Panel>
  )
}
