import { Box } from "ink"
import type { PropsWithChildren } from "react"
import type { KeyHint } from "#lessons"
import type { Size } from "../terminal/canvas.ts"
import { KeyBar } from "./key-bar.tsx"
import { Span } from "./text.tsx"

interface ScreenProps extends PropsWithChildren<Size> {
  /** The enabled keys, most useful first, or the line that explains the keys of a menu. */
  readonly keys: readonly KeyHint[] | string
}

/** Fills the terminal with a column of children, and the keys in the last row. */
export const Screen = ({ width, height, keys, children }: ScreenProps) => (
  <Box flexDirection="column" width={width} height={height}>
    <Box flexDirection="column" height={height - 1} overflowY="hidden">
      {children}
    </Box>
    {typeof keys === "string" ? <Span tone="dim"> {keys}</Span> : <KeyBar hints={keys} width={width} />}
  </Box>
)
