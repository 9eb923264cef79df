/** The scenario's views, as far as the run has got. If a node is selected, the servers are in one row above them, so that one can be crashed. */

import { sumAll } from "effect/Number"
import { Box } from "ink"
import { memo } from "react"
import { deepEqual } from "#simulator/util"
import { cursor, signOf } from "#ui/board"
import { type Moment, momentOf, paintViews } from "../diagrams/moment.ts"
import type { SceneProps } from "../scene.ts"
import { columnsOf, type Size } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { Picture } from "./picture.tsx"
import { Cell, Row, Span } from "./text.tsx"

interface Server {
  readonly isSelected: boolean
  readonly glyph: string
  readonly tone: "ok" | "warn" | "bad"
  readonly name: string
}

/** If the servers do not fit, it shows those around the selected one. */
const Servers = ({ scene: { view, board }, width }: Omit<SceneProps, "height">) => {
  const { cluster, model } = view.board
  const servers = view.cast.filter(({ client }) => !client)
  // A board of regions shows no ids.
  const places = Map.groupBy(servers, ({ id }) => (model.regions && cluster.members.get(id)?.region) ?? id)
  const all = Array.from(places, ([id, own]): Server => {
    const ids = own.map((server) => server.id)
    const isSelected = [id, ...ids].some((each) => each === board.selected)
    // The board has the same troubles in its badges.
    const [trouble = ids.some((each) => cluster.troubleOf(each)) ? "DEGRADED" : undefined] =
      cluster.sharedTroublesOf(ids)
    if (trouble === undefined) return { isSelected, glyph: glyphs.alive, tone: "ok", name: ` ${id}` }
    return {
      isSelected,
      glyph: signOf(trouble),
      tone: trouble === "DOWN" ? "bad" : "warn",
      name: ` ${id} ${trouble.toLowerCase()}`,
    }
  })
  const chosen = all.findIndex(({ isSelected }) => isSelected)
  let [from, to] = [0, all.length]
  while (to - from > 1 && sumAll(all.slice(from, to).map(({ name }) => columnsOf(name) + 3)) > width - 6) {
    if (chosen < to - 1) to--
    else from++
  }
  const dimIfHealthy = (tone: (typeof all)[number]["tone"]) => (tone === "ok" ? "dim" : tone)
  return (
    <Row gap={1}>
      {all.slice(from, to).map(({ isSelected, glyph, tone, name }) => (
        <Span key={name}>
          <Span tone="mark">{isSelected ? cursor : " "}</Span>
          <Span tone={tone}>{glyph}</Span>
          <Span tone={isSelected ? "strong" : dimIfHealthy(tone)}>{name}</Span>
        </Span>
      ))}
      {to - from < all.length && <Cell tone="dim">{` +${all.length - to + from}`}</Cell>}
    </Row>
  )
}

const Diagrams = memo(
  ({ moment, ...size }: Size & { readonly moment: Moment }) => (
    <Picture {...size} paint={(canvas) => paintViews(canvas, moment)} />
  ),
  deepEqual,
)

export const Views = ({ scene, width, height }: SceneProps) => {
  const gap = Number(height > 24)
  const hasServers = scene.board.selected !== undefined
  return (
    <Box flexDirection="column" height={height} paddingX={1} gap={gap}>
      {hasServers && <Servers scene={scene} width={width} />}
      <Diagrams moment={momentOf(scene)} width={width - 2} height={hasServers ? height - 1 - gap : height} />
    </Box>
  )
}
