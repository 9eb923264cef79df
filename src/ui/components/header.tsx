/** The scenario, its design, and the verdict at the displayed time. The least important parts go first if space is short. */
import { Spacer } from "ink"
import type { SceneProps } from "../scene.ts"
import { columnsOf } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import type { ColourRole } from "../terminal/theme.ts"
import { Cell, Chip, Row, Span } from "./text.tsx"

/** Returns alternatives for the verdict, longest first, and its colour. */
const verdictOf = ({
  statuses,
  mode,
  view,
  board: { zoom },
}: SceneProps["scene"]): readonly [texts: readonly string[], tone: ColourRole] => {
  const [first, ...others] = statuses.filter(({ state }) => state === "broken")
  const [more, plus] = others.length === 0 ? ["is", ""] : [`and ${others.length} more are`, ` +${others.length}`]
  if (first !== undefined) return [[`✗ ${first.name} ${more} violated`, `✗ ${first.name}${plus}`], "bad"]
  // A tally reads the disks. An invariant may see the same loss only when a client reads the data, which may never happen.
  const damage = [zoom ?? view.board, view.board]
    .flatMap(({ model }) => model.tally.terms)
    .find(({ explains, count }) => explains && count > 0)
  if (damage !== undefined) {
    const text = `? ${damage.count} ${[damage.label].flat()[0]}`
    return [[`${text}, but no violation${mode === "over" ? "" : " yet"}`, text, "? damaged"], "warn"]
  }
  if (!statuses.some(({ state }) => state === "holds")) return [["… not checked yet"], "dim"]
  // Before the end, a violation may be only one step away.
  const [long, short] = mode === "over" ? ["✔ invariants hold", "✔ holds"] : ["✔ holds so far", "✔ so far"]
  if (view.board.cluster.state.requests.failed === 0) return [[long, short], "ok"]
  // A check mark above failed calls needs its reason.
  return [[`${long}: calls are allowed to fail`, `${long}: calls may fail`, `${short}: calls may fail`], "ok"]
}

export const Header = ({ scene, width }: Omit<SceneProps, "height">) => {
  const { scenario, designRuns } = scene
  const seed = scene.seed === 1 ? "" : `seed ${scene.seed}  `
  const name = scenario === "" ? " " : ` ${scenario}  `
  const room = width - columnsOf(` SNOWGLOBE ${name}${seed}`)
  const [verdicts, tone] = verdictOf(scene)
  const [current, earlier] = [designRuns.at(-1)?.label ?? "", designRuns.at(-2)]
  // The earlier label may omit a first word that both have.
  const labels = [earlier?.label, earlier?.label.replace(`${current.split(" ")[0]} `, "")]
  const compared = earlier ? labels.map((label) => `${current}  (before: ${label} ${glyphs[earlier.verdict]})`) : []
  const [design = "", verdict = tone === "bad" ? "✗ violated" : verdicts.at(-1)] =
    [...compared, current, ""]
      .flatMap((each) => verdicts.map((text) => [each, text]))
      .find((pair) => columnsOf(pair.join("  ").trim()) < room) ?? []
  return (
    <Row paddingRight={1}>
      <Chip>SNOWGLOBE</Chip>
      <Span tone="strong">{name}</Span>
      <Cell tone={scenario === "" ? "strong" : "dim"}>{seed + design}</Cell>
      <Spacer />
      <Cell tone={tone} bold={tone === "bad"}>
        {verdict}
      </Cell>
    </Row>
  )
}
