/** Text in the theme's colours, and the boxes that keep it in rows and columns. */
import { Box, type BoxProps, Text, type TextProps } from "ink"
import { Children, type PropsWithChildren } from "react"
import { useTheme } from "../hooks/use-theme.ts"
import type { PageLine } from "../scene.ts"
import { printable } from "../terminal/canvas.ts"
import type { ColourRole } from "../terminal/theme.ts"

export interface SpanProps extends TextProps {
  readonly tone?: ColourRole
}

/**
 * One line of text in a role's colour. It is cut instead of wrapped, so it never moves the rows below it. A user's keys and values
 * cannot bring control characters into it.
 */
export const Span = ({ tone = "plain", bold = false, children, ...rest }: SpanProps) => {
  const own = useTheme().textProps(tone)
  return (
    <Text wrap="truncate" {...own} bold={bold || own.bold} {...rest}>
      {Children.map(children, (child) => (typeof child === "string" ? printable(child) : child))}
    </Text>
  )
}

/** A box of one row that never shrinks. Ink would otherwise squeeze it to make room for its siblings. */
export const Row = (props: PropsWithChildren<BoxProps>) => <Box height={1} flexShrink={0} {...props} />

/** A `Span` that keeps its width, while its siblings are cut. */
export const Cell = ({ width, ...span }: SpanProps & Pick<BoxProps, "width">) => (
  <Row width={width ?? "auto"}>
    <Span {...span} />
  </Row>
)

/** A label on a solid colour. */
export const Chip = ({ tone = "accent", children }: SpanProps) => (
  <Cell tone={tone} bold inverse>{` ${children} `}</Cell>
)

interface LinesProps extends SpanProps {
  readonly lines: readonly PageLine[]
  readonly isCentred?: boolean
}

/** Lines that are wrapped already, because a screen needs their number to size its pictures. */
export const Lines = ({ lines, isCentred = false, ...span }: LinesProps) => (
  <Box flexDirection="column" flexShrink={0}>
    {lines.map((line, row) => (
      <Row key={row} justifyContent={isCentred ? "center" : "flex-start"}>
        <Span {...span}>
          {typeof line === "string"
            ? line
            : [line].flat().map(({ text, look }, nth) => (
                <Span key={nth} tone={look}>
                  {text}
                </Span>
              ))}
        </Span>
      </Row>
    ))}
  </Box>
)
