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

/** The wires, dots, rings and levels, as one picture that is just large enough for them. */
const Drawings = ({ drawings }: { readonly drawings: readonly ShapeMark[] }) => {
  const rects = drawings.flatMap((each): readonly Rect[] =>
    each.kind === "wire" ? each.path.map(([x, y]) => ({ x, y, width: 1, height: 1 })) : [each],
  )
  if (rects.length === 0) return null
  const [x, y] = [Math.min(...rects.map((each) => each.x)), Math.min(...rects.map((each) => each.y))]
  const width = Math.max(...rects.map((each) => each.x + each.width))
  const height = Math.max(...rects.map((each) => each.y + each.height))
  const rect = { x, y, width: width - x, height: height - y }
  return (
    <Box {...placed(rect)}>
      <Picture {...rect} paint={(canvas) => paintDrawings(canvas.within({ x: -x, y: -y, width, height }), drawings)} />
    </Box>
  )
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
