/** The boards of every scenario, under generated faults and designs. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { declarationOf, isCorrect } from "#simulator/kit"
import { drawValues, type Input, type Run, type Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { layOut, layOutCaptions, type Mark, RunBoard } from "#ui/board"
import { isMain, rotating, runs, seed } from "../../support/thorough/scale.ts"
import { withoutStacks } from "../../systems/play.ts"
import { defectsOf, designsOf, fold, improvised, isPartition, runUpTo, sizes, violationBefore } from "./frames.ts"

withoutStacks()

/** The labels of the terms that count a broken promise. */
const broken = /^(lost|wrong|missed by a group|done twice|not on their owner|skipped)$/

/** The only red captions that a correct design may have. */
const downfall = / (crashes|stops|is shut down .*)\.$/

const expectSoundFrames = (run: Run, frames: number): void => {
  const { length } = run.trace
  const isSound = run.result().verdict === "holds" && isCorrect(declarationOf(run.scenario.system, run.setup.design))
  const board = RunBoard.of(run)
  const places = new Map<string, string>()
  let [index, snapshot] = [0, board.copy()]
  for (let nth = 1; nth <= frames; nth++) {
    const next = Math.floor((nth * length) / frames)
    // A rewind continues from a copy, while the original has moved on.
    fold(board, run, index, next)
    const rewound = fold(snapshot, run, index, next)
    index = next
    const selected = board.order[(7 * nth) % board.order.length]
    const options = { selected, violation: violationBefore(run, index) }
    const where = `at ${run.trace.entry(index - 1).at} µs`
    for (const [width, height] of sizes) {
      const layout = layOut(board, width, height, options)
      expect(defectsOf(layout, width, height), `${where}, ${width} wide`).toEqual([])
      expect(JSON.stringify(layOut(rewound, width, height, options)), where).toBe(JSON.stringify(layout))
      const isSelection = (mark: Mark) => mark.kind === "text" && mark.colour === "mark" && mark.text.includes("»")
      expect(layout.marks.filter(isSelection), `the box of ${selected} ${where}`).toHaveLength(1)
      const boxes = layout.marks
        .flatMap((mark) => (mark.kind === "frame" ? [mark.x, mark.y, mark.width, mark.height] : []))
        .join()
      // A partition sorts the boxes of columns by their side, and a long reason for a violation takes some of their rows.
      // The cluster's boxes grow when a shard joins.
      const shards = board.model.regions && board.model.columns[2]?.boxes?.[0]?.rows.length
      const room = `${width} ${shards} ${layOutCaptions(board, width, height, options).top}`
      if (!layout.marks.some(isPartition)) {
        expect(boxes, `the boxes ${where}`).toBe(places.get(room) ?? boxes)
        places.set(room, boxes)
      }
      const bar = layout.marks.find((mark) => mark.kind === "tally")
      const colours = bar && "shares" in bar ? bar.shares.flatMap(([share, colour]) => (share > 0 ? colour : [])) : []
      expect(colours, `the tally ${where}`).not.toEqual([])
      if (options.violation !== undefined) expect(colours, `the tally ${where}`).toContain("bad")
    }
    const counted = board.model.tally.terms.filter(({ count }) => count !== 0)
    expect(
      counted.filter(({ count }) => count < 0),
      where,
    ).toEqual([])
    if (isSound)
      expect(
        counted.filter(({ label }) => broken.test([label].flat()[0] ?? "")),
        where,
      ).toEqual([])
    if (isSound)
      expect(
        board.captions.filter(({ text, colour }) => colour === "bad" && !downfall.test(text)),
        where,
      ).toEqual([])
    snapshot = board.copy()
  }
}

const check = (
  scenario: Scenario,
  inputs: fc.Arbitrary<Input>,
  numRuns: number,
  maxEntries: number,
  frames: number,
) => {
  for (const input of drawValues(inputs, { seed, numRuns })) {
    const { design, size, faults } = input
    try {
      expectSoundFrames(runUpTo(scenario, input, maxEntries), frames)
    } catch (cause) {
      throw new Error(`${(cause as Error).message}\nin ${JSON.stringify({ seed: input.seed, design, size, faults })}`, {
        cause,
      })
    }
  }
}

describe("frames have no overlap, cut word, moving box, empty tally or false alarm, and survive a rewind", () => {
  const storms = scenarios.filter(({ name }) => isMain(name) && name.endsWith("/storm"))
  it.for(storms)("in random runs of $name", (scenario) => {
    // Half of the runs have the correct design, so that they hold.
    const designs = fc.oneof(fc.constant({}), designsOf(scenario))
    const inputs = fc.tuple(scenario.inputs, designs).map(([input, design]) => ({ ...input, design }))
    check(scenario, inputs, runs(2), 20_000, 6)
  })

  const others = scenarios.filter((scenario) => !storms.includes(scenario))
  // This one has a view that reads a stream with state.
  const special = others.filter(({ name }) => name === "list/storm")
  it.for([...new Set([...rotating(others, 18), ...special])])(
    "in $name, with a failure and a partition",
    (scenario) => {
      // The test draws only the start of a run, so the faults must come early.
      const maxEntries = 2000
      const early = runUpTo(scenario, scenario.script(1), maxEntries / 2).now
      check(scenario, improvised(scenario, Math.min(early, scenario.script(1).calmAt / 2)), runs(1), maxEntries, 3)
    },
  )
})
