/** Each box of the cluster shows the state of its own nodes, whichever of them are in trouble, and however many shards it has. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { scenarioNamed } from "#systems"
import { layOut, type Mark, type Rect } from "#ui/board"
import { runs, seed } from "../../support/thorough/scale.ts"
import { faults } from "../../systems/play.ts"
import { boardAt, defectsOf, runUpTo, sizes } from "./frames.ts"

const scenario = scenarioNamed("cluster/shard-joins")
const words = { crash: "DOWN", pause: "PAUSED", isolate: "ISOLATED" } as const
const signs = { crash: /DOWN|✗/, pause: /PAUSED|‖/, isolate: /ISOLATED|!/ }

/** The badges and the selection on the borders of a box. */
const chipsOn = (marks: readonly Mark[], { x, y, width, height }: Rect): string =>
  marks
    .filter((mark) => mark.kind === "text")
    .filter((mark) => mark.look === "chip" && mark.x > x && mark.x < x + width && [y, y + height - 1].includes(mark.y))
    .map(({ text }) => text)
    .join(" ")

it.for([
  [2, 2_000_000],
  [3, 4_500_000],
] as const)("with %i shards, a box has a badge for each trouble of its nodes, and no other", ([shards, at]) => {
  const healthy = boardAt(runUpTo(scenario, scenario.script(1)), at)
  const boxes = healthy.model.columns.slice(1).flatMap(({ boxes = [] }) => boxes)
  expect(boxes.find(({ title }) => title === "shards")?.rows).toHaveLength(shards)
  const node = fc.constantFrom(...boxes.flatMap(healthy.cluster.nodesOf))
  const kinds = fc.dictionary(node, fc.constantFrom("crash", "pause", "isolate"), { maxKeys: 12 })
  return fc.assert(
    fc.property(kinds, fc.option(node, { nil: undefined }), (kindOf, selected) => {
      const board = healthy.copy()
      const { state, nodesOf } = board.cluster
      for (const [id, kind] of Object.entries(kindOf)) {
        if (kind === "isolate") state.faults.set(state.faults.size, faults(`isolate:${id}@1`)[0] ?? expect.fail())
        else state.health.set(id, kind === "crash" ? "down" : "paused")
      }
      for (const [width, height] of sizes) {
        const layout = layOut(board, width, height, { selected })
        expect(defectsOf(layout, width, height)).toEqual([])
        const frames = layout.marks.filter((mark) => mark.kind === "frame")
        for (const [nth, nodes] of boxes.map(nodesOf).entries()) {
          const frame = frames[nth] ?? expect.fail(`${nodes} has no box`)
          const chips = chipsOn(layout.marks, frame)
          const own = nodes.flatMap((id) => kindOf[id] ?? [])
          for (const kind of ["crash", "pause", "isolate"] as const)
            expect(signs[kind].test(chips), `${kind} of ${nodes} in “${chips}”`).toBe(own.includes(kind))
          expect(frame.colour === "faint").toBe(nodes.every((id) => kindOf[id] === "crash"))
          // A single fault has its word, and the name of its node if the box has others.
          const [only, ...others] = own
          if (only === undefined || others.length > 0 || nodes.some((id) => id === selected)) continue
          expect(chips).toContain(words[only])
          if (nodes.length > 1) expect(chips).toContain(nodes.find((id) => id in kindOf))
        }
      }
    }),
    { seed, numRuns: runs(150) },
  )
})
