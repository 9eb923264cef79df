/** Borders: a panel with a title, and a rule along one side of a box. */
import { Box, type BoxProps } from "ink"
import type { PropsWithChildren } from "react"
import { useBorder } from "../hooks/use-theme.ts"
import type { ColourRole } from "../terminal/theme.ts"
import { Row, Span } from "./text.tsx"

interface PanelProps extends PropsWithChildren<BoxProps> {
  readonly title?: string
  /** A label at the right end of the top border. It is cut before the title, and from its start, so typed text stays visible. */
  readonly badge?: string | undefined
  readonly tone?: ColourRole
  readonly titleTone?: ColourRole
  readonly badgeTone?: ColourRole
}

/** `╭ title ───── badge ╮`. The border and the padding take 4 columns and 2 rows. */
export const Panel = (props: PanelProps) => {
  const { title, badge, tone = "focus", titleTone = "strong", badgeTone = "dim", children, ...box } = props
  return (
    <Box flexDirection="column" flexShrink={0} borderStyle="round" {...useBorder(tone)} paddingX={1} {...box}>
      <Box position="absolute" top={-1} left={0} right={0}>
        {title ? <Span tone={titleTone} bold>{` ${title} `}</Span> : null}
        <Row flexBasis={0} flexGrow={1} justifyContent="flex-end" overflowX="hidden">
          {badge ? <Span tone={badgeTone} wrap="truncate-start">{` ${badge} `}</Span> : null}
        </Row>
      </Box>
      {children}
    </Box>
  )
}

export const Ruled = ({ side, ...box }: PropsWithChildren<BoxProps> & { readonly side: "top" | "bottom" | "left" }) => (
  <Box
    flexDirection="column"
    flexShrink={0}
    borderStyle="single"
    {...useBorder("border")}
    borderTop={side === "top"}
    borderBottom={side === "bottom"}
    borderLeft={side === "left"}
    borderRight={false}
    {...box}
  />
)
