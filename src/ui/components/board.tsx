/** A board's tally, node boxes and captions. `#ui/board` decides their places, because the wires and the web pages need the same ones. */

import { Box, type BoxProps } from "ink"
import { memo } from "react"
import { deepEqual } from "#simulator/util"
import { type LayoutOptions, layOut, type Mark, nodeAt, type Rect, type RunBoard } from "#ui/board"
import { isDrawing, paintDrawings, type ShapeMark } from "../diagrams/board-marks.ts"
import { useMouse } from "../hooks/use-mouse.ts"
import { useBorder } from "../hooks/use-theme.ts"
import type { Size } from "../terminal/canvas.ts"
import { Bar } from "./bar.tsx"
import { Picture } from "./picture.tsx"
import { Span } from "./text.tsx"

type Frame = Extract<Mark, { readonly kind: "frame" }>
type Item = Exclude<Mark, ShapeMark | Frame>

const placed = ({ x, y, width, height }: Rect): BoxProps => ({ position: "absolute", left: x, top: y, width, height })

const contains = (outer: Rect, { x, y }: Rect): boolean =>
  x >= outer.x && y >= outer.y && x < outer.x + outer.width && y < outer.y + outer.height

const BoardItem = memo((item: Item) => (
  <Box {...placed(item)}>
    {item.kind === "text" ? (
      <Span tone={item.colour} bold={item.look !== undefined} inverse={item.look === "chip"}>
        {item.text}
      </Span>
    ) : (
      <Bar width={item.width} glyph={item.kind === "tally" ? "▀" : "■"} shares={item.shares} />
    )}
  </Box>
))

/** Joins adjacent texts of one style, such as the cells of a log, because Ink pays for each element. */
const joined = (items: readonly Item[]): readonly Item[] => {
  const all: Item[] = []
  for (const item of items) {
    const last = all.at(-1)
    const isNext = item.kind === "text" && last?.kind === "text" && item.y === last.y && item.x === last.x + last.width
    if (isNext && item.colour === last.colour && item.look === last.look)
      all[all.length - 1] = { ...last, text: last.text + item.text, width: last.width + item.width }
    else all.push(item)
  }
  return all
}

/** `x` and `y` are the place of the enclosing box on the board. */
const Items = ({ items, x, y }: Pick<Rect, "x" | "y"> & { readonly items: readonly Item[] }) =>
  joined(items).map((item, nth) => <BoardItem key={nth} {...item} x={item.x - x} y={item.y - y} />)

const borders = { thin: "round", thick: "bold" } as const

/** Its title and its badges are items at row -1, on the border. */
const NodeBox = memo(
  ({ frame, items }: { readonly frame: Frame; readonly items: readonly Item[] }) => (
    <Box {...placed(frame)} borderStyle={borders[frame.line]} {...useBorder(frame.colour)}>
      <Items items={items} x={frame.x + 1} y={frame.y + 1} />
    </Box>
  ),
  deepEqual,
)

const touch = (a: Rect, b: Rect): boolean =>
  a.x <= b.x + b.width && b.x <= a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height

const unionOf = (a: Rect, b: Rect): Rect => {
  const [x, y] = [Math.min(a.x, b.x), Math.min(a.y, b.y)]
  return {
    x,
    y,
    width: Math.max(a.x + a.width, b.x + b.width) - x,
    height: Math.max(a.y + a.height, b.y + b.height) - y,
  }
}

const boundsOf = (drawing: ShapeMark): Rect => {
  if (drawing.kind === "wire")
    return drawing.path.map(([x, y]): Rect => ({ x, y, width: 1, height: 1 })).reduce(unionOf)
  const { x, y, width, height } = drawing
  return { x, y, width, height }
}

/** Adds a rectangle to others that do not touch each other, and merges it with those that it touches. */
const withArea = (areas: readonly Rect[], rect: Rect): readonly Rect[] => {
  const touched = areas.find((area) => touch(area, rect))
  if (touched === undefined) return [...areas, rect]
  return withArea(
    areas.filter((area) => area !== touched),
    unionOf(touched, rect),
  )
}

/** The wires, dots, rings and levels. Ink parses each row of a picture in which a dot has moved, so the pictures are small. */
const Drawings = ({ drawings }: { readonly drawings: readonly ShapeMark[] }) => {
  const bounded = drawings.map((drawing) => ({ drawing, bounds: boundsOf(drawing) }))
  const areas = bounded.map(({ bounds }) => bounds).reduce<readonly Rect[]>(withArea, [])
  return areas.map((area, nth) => {
    const own = bounded.filter(({ bounds }) => contains(area, bounds)).map(({ drawing }) => drawing)
    const board = { x: -area.x, y: -area.y, width: area.x + area.width, height: area.y + area.height }
    return (
      <Box key={nth} {...placed(area)}>
        <Picture {...area} paint={(canvas) => paintDrawings(canvas.within(board), own)} />
      </Box>
    )
  })
}

/** Places marks in the enclosing box. */
export const Marks = ({ marks }: { readonly marks: readonly Mark[] }) => {
  const frames = marks.filter((mark) => mark.kind === "frame")
  const items = marks.filter((mark): mark is Item => mark.kind !== "frame" && !isDrawing(mark))
  const itemsIn = Map.groupBy(items, (item) => frames.findLast((frame) => contains(frame, item)))
  return (
    <>
      <Drawings drawings={marks.filter(isDrawing)} />
      {frames.map((frame, nth) => (
        <NodeBox key={nth} frame={frame} items={itemsIn.get(frame) ?? []} />
      ))}
      <Items items={itemsIn.get(undefined) ?? []} x={0} y={0} />
    </>
  )
}

export interface BoardProps extends Size {
  readonly board: RunBoard
  readonly options: LayoutOptions
  /** Receives the node or region under a click. */
  readonly onSelect?: ((node: string | undefined) => void) | undefined
}

export const Board = ({ board, options, width, height, onSelect }: BoardProps) => {
  const layout = layOut(board, width, height, options)
  const ref = useMouse(({ what, x, y }) => what === "press" && onSelect?.(nodeAt(layout, x, y)))
  return (
    <Box ref={ref} width={width} height={height} flexShrink={0} overflowY="hidden">
      <Marks marks={layout.marks} />
    </Box>
  )
}
