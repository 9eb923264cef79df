import { Box } from "ink"
import { createContext, type PropsWithChildren, use } from "react"
import { hint, type KeyHint } from "#lessons"
import type { Size } from "../terminal/canvas.ts"
import { KeyBar } from "./key-bar.tsx"
import { Span } from "./text.tsx"

interface ScreenProps extends PropsWithChildren<Size> {
  /** The enabled keys, most useful first, or the line that explains the keys of a menu. */
  readonly keys: readonly KeyHint[] | string
}

/** Where Esc leads, unless a screen has its own word for it. It is undefined on the home screen. */
export const WayUpContext = createContext<string | undefined>("home")

const withWayUp = (hints: readonly KeyHint[], wayUp: string | undefined): readonly KeyHint[] =>
  wayUp === undefined || hints.some(({ keys }) => keys === "esc") ? hints : [...hints, hint("esc", wayUp)]

/** Fills the terminal with a column of children, and the keys in the last row. */
export const Screen = ({ width, height, keys, children }: ScreenProps) => {
  const wayUp = use(WayUpContext)
  return (
    <Box flexDirection="column" width={width} height={height}>
      <Box flexDirection="column" height={height - 1} overflowY="hidden">
        {children}
      </Box>
      {typeof keys === "string" ? (
        <Span tone="dim"> {keys}</Span>
      ) : (
        <KeyBar hints={withWayUp(keys, wayUp)} width={width} />
      )}
    </Box>
  )
}
