/** A run as every screen shows it: one page with its captions, above the timeline. */
import { Box } from "ink"
import { layOutCaptions } from "#ui/board"
import { useMouse } from "../hooks/use-mouse.ts"
import type { SceneProps } from "../scene.ts"
import { Board, type BoardProps, Marks } from "./board.tsx"
import { Views } from "./diagrams.tsx"
import { Invariants } from "./invariants.tsx"
import { Timeline, type TimelineProps } from "./timeline.tsx"
import { Trace } from "./trace.tsx"

export interface StageProps extends SceneProps, Pick<BoardProps, "onSelect">, Pick<TimelineProps, "onSeek"> {
  readonly onScroll?: (rows: number) => void
}

const pages = { view: Views, trace: Trace, invariants: Invariants }

const Page = ({ scene, width, height, onSelect }: StageProps) => {
  const { page, view, board } = scene
  if (page === "board")
    return <Board board={view.board} options={board} width={width} height={height} onSelect={onSelect} />
  const captions = layOutCaptions(view.board, width, height, board)
  const Content = pages[page]
  return (
    <Box flexDirection="column" height={height}>
      {captions.top > 2 && <Content scene={scene} width={width} height={captions.top} />}
      <Marks marks={captions.marks} />
    </Box>
  )
}

/** The rows to scroll for each notch of the wheel. */
const rowsPerNotch = 3

export const Stage = ({ scene, width, height, onSelect, onSeek, onScroll }: StageProps) => {
  const ref = useMouse(({ what }) => {
    if (what.startsWith("wheel")) onScroll?.(what === "wheel up" ? -rowsPerNotch : rowsPerNotch)
  })
  return (
    <Box ref={ref} flexDirection="column" width={width} flexShrink={0}>
      <Page scene={scene} width={width} height={Math.max(0, height - 1)} onSelect={onSelect} />
      <Timeline scene={scene} width={width} onSeek={onSeek} />
    </Box>
  )
}
