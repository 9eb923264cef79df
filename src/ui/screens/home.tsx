/** The home screen: the systems on the left, what the selected one offers on the right, and the description of the selection below. */
import { Box, Spacer } from "ink"
import { beside, padEnd, wrapHard } from "#simulator/text"
import { Panel } from "../components/panel.tsx"
import { Screen } from "../components/screen.tsx"
import { Cell, Chip, Lines, Row, Span } from "../components/text.tsx"
import { widest } from "../diagrams/sheet.ts"
import { firstVisible } from "../format.ts"
import type { HomeScene } from "../home/home.ts"
import type { HomeRow } from "../home/sections.ts"
import { useMouse } from "../hooks/use-mouse.ts"
import type { SceneProps } from "../scene.ts"
import { glyphs } from "../terminal/glyphs.ts"
import type { ColourRole } from "../terminal/theme.ts"

export interface HomeProps extends SceneProps<HomeScene> {
  /** They receive the key of a clicked section, the index of a clicked row, and the arrow key that the wheel stands for. */
  readonly onSection?: (key: string) => void
  readonly onRow?: (index: number) => void
  readonly onWheel?: (key: "up" | "down") => void
}

const [sectionsWidth, descriptionRows] = [25, 3]

const tones: Readonly<Record<HomeRow["kind"], ColourRole>> = {
  play: "ok",
  learn: "info",
  test: "warn",
  watch: "accent",
  talk: "accent",
  replay: "accent",
  flawed: "bad",
  correct: "ok",
}

const marks = { finished: glyphs.holds, started: glyphs.ellipsis }

const Sections = ({ scene: { groups, section, chosen }, height, onSection }: HomeProps) => {
  const spaced = groups.flatMap((group) => [undefined, ...group]).slice(1)
  const lines = spaced.length <= height - 2 ? spaced : groups.flat()
  const hasCursor = chosen === undefined
  const ref = useMouse(({ what, y }) => {
    if (what === "press" && lines[y] !== undefined) onSection?.(lines[y].key)
  })
  return (
    <Panel title="Systems" tone={hasCursor ? "focus" : "border"} width={sectionsWidth} height={height} paddingX={0}>
      <Box ref={ref} flexDirection="column">
        {lines.map((each, nth) =>
          each === undefined ? (
            <Row key={nth} />
          ) : (
            <Row key={nth}>
              <Cell width={1} tone="focus">
                {each === section && hasCursor && glyphs.cursor}
              </Cell>
              <Cell tone="mark">{each.key}</Cell>
              <Span
                tone={each === section ? "focus" : "plain"}
                bold={each === section}
                inverse={each === section && hasCursor}
              >
                {` ${each.title}`.padEnd(sectionsWidth - 4)}
              </Span>
            </Row>
          ),
        )}
      </Box>
    </Panel>
  )
}

/** Splits a label of the form "Concept: hook" into lines. It is never cut: a hook that does not fit goes below its concept. */
const linesOf = (label: string, width: number): readonly { readonly concept: string; readonly hook: string }[] => {
  const end = label.includes(": ") ? label.indexOf(": ") + 1 : label.length
  const [concept, hook] = [label.slice(0, end), label.slice(end)]
  if (widest([label]) <= width) return [{ concept, hook }]
  return [
    ...wrapHard(concept, width).map((line) => ({ concept: line, hook: "" })),
    ...(hook === "" ? [] : wrapHard(hook.trim(), width).map((line) => ({ concept: "", hook: line }))),
  ]
}

const Rows = ({ scene: { title, rows, chosen }, width, height, onRow }: HomeProps) => {
  const kindWidth = widest(rows.map(({ kind }) => kind)) + 1
  // The borders, the cursor, the mark of a lesson and the margins of a label take 6 columns.
  const room = width - kindWidth - 6
  const lines = rows.flatMap((row, index) =>
    linesOf(row.label, room).map((line, nth) => ({ ...line, row, index, isFirst: nth === 0 })),
  )
  const centred = firstVisible(
    lines.length,
    lines.findIndex(({ index }) => index === chosen),
    height - 2,
  )
  // A row is shown whole, or not at all.
  const first = lines.findIndex(({ isFirst }, nth) => isFirst && nth >= centred)
  const end = first + height - 2
  const shown = lines.slice(first, end).filter(({ index }) => index !== lines[end]?.index)
  const ref = useMouse(({ what, y }) => {
    if (what === "press" && shown[y] !== undefined) onRow?.(shown[y].index)
  })
  const badge = shown.length < lines.length ? `${(chosen ?? 0) + 1}/${rows.length}` : undefined
  return (
    <Panel
      title={title}
      badge={badge}
      tone={chosen === undefined ? "border" : "focus"}
      width={width}
      height={height}
      paddingX={0}
    >
      <Box ref={ref} flexDirection="column">
        {shown.map(({ concept, hook, row, index, isFirst }, nth) => (
          <Row key={nth}>
            <Cell width={1} tone="focus">
              {index === chosen && isFirst && glyphs.cursor}
            </Cell>
            <Cell width={kindWidth} tone={tones[row.kind]}>
              {isFirst && row.kind}
            </Cell>
            {index === chosen ? (
              <Cell tone="focus" bold inverse>
                {padEnd(` ${concept}${hook}`, room + 1)}
              </Cell>
            ) : (
              <Cell width={room + 1}>
                <Span tone="strong">{` ${concept}`}</Span>
                <Span tone="dim">{hook}</Span>
              </Cell>
            )}
            <Cell tone={row.progress === "finished" ? "ok" : "warn"}>
              {isFirst && row.progress && ` ${marks[row.progress]}`}
            </Cell>
          </Row>
        ))}
      </Box>
    </Panel>
  )
}

export const HomeScreen = (props: HomeProps) => {
  const { scene, width, height, onWheel } = props
  const { finished, all } = scene.lessons
  const listHeight = height - descriptionRows - 2
  const ref = useMouse(({ what }) => {
    if (what.startsWith("wheel")) onWheel?.(what === "wheel up" ? "up" : "down")
  })
  return (
    <Screen width={width} height={height} keys={scene.hints}>
      <Row paddingRight={1}>
        <Chip>SNOWGLOBE</Chip>
        <Span tone="strong"> Home</Span>
        <Span tone="dim">{scene.chosen !== undefined && `  ${scene.rows[scene.chosen]?.name ?? ""}`}</Span>
        <Spacer />
        <Cell tone={finished === 0 ? "dim" : "ok"}>{` ${finished} of ${all} lessons done`}</Cell>
      </Row>
      <Box ref={ref}>
        <Sections {...props} height={listHeight} />
        <Rows {...props} width={width - sectionsWidth} height={listHeight} />
      </Box>
      <Box paddingX={1}>
        <Lines lines={beside("", scene.description, width - 2, 0, descriptionRows)} />
      </Box>
    </Screen>
  )
}
