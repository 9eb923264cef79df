/** The cluster in the terminal UI: its regions, its zooms, and the truth of its tallies. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { inputOfRun } from "#search"
import { Kind } from "#simulator/kernel"
import { successes } from "#simulator/kit"
import { collect, type Input, Run, type Scenario } from "#simulator/run"
import { Calls } from "#systems/cluster"
import { RunBoard } from "#ui/board"
import { Controller } from "../../../src/ui/controls/controller.ts"
import { Session } from "../../../src/ui/session/session.ts"
import { runs } from "../../support/thorough/scale.ts"
import { frameOf } from "../../tools/headless.ts"
import { faults, playing, violated } from "../play.ts"

const { named } = playing("cluster")

/** Folds a run into the board and all its zooms, and calls `inspect` after each fact that `tag` matches. */
const fold = (scenario: Scenario, input: Input, tag = /^$/, inspect = (_: readonly RunBoard[]) => {}) => {
  const run = new Run(scenario, input)
  const result = run.runToEnd()
  const whole = RunBoard.of(run)
  const all = [whole, ...whole.zooms.flatMap((_, nth) => whole.zoom(nth) ?? [])]
  for (const entry of result.trace) {
    for (const each of all) each.see(entry)
    if (entry.kind === Kind.fact && tag.test((entry.value as { readonly _tag: string })._tag)) inspect(all)
  }
  return { result, whole }
}

const countOf = ({ model }: RunBoard, label: RegExp): number =>
  model.tally.terms.reduce((sum, term) => sum + (label.test(String(term.label)) ? term.count : 0), 0)

describe("the tallies", () => {
  it("show no damage under the correct design, and count every confirmed order", () =>
    fc.assert(
      fc.property(fc.noShrink(fc.nat()), (seed) => {
        const { result, whole } = fold(
          named("storm"),
          inputOfRun(named("storm"), seed, 1),
          /Elected|Followed|Event|Reloaded|Published/,
          (all) => {
            expect(
              all.filter((each) => countOf(each, /lost|miss|twice|wrong|misplaced/) > 0).map(({ title }) => title),
            ).toEqual([])
          },
        )
        expect(countOf(whole, /in all views|waiting/)).toBe(collect(successes(Calls, "order"), result).length)
      }),
      { numRuns: runs(8) },
    ))

  it("call an order lost at the same event in the cluster and in the WAL", () => {
    const { whole } = fold(
      named("lost-order"),
      named("lost-order").script(1),
      /Elected|Followed|Stored/,
      ([first, ...zooms]) => {
        const inLogs = zooms.reduce((sum, zoom) => sum + (zoom.title?.startsWith("WAL") ? countOf(zoom, /lost/) : 0), 0)
        expect(inLogs).toBe(first && countOf(first, /lost/))
      },
    )
    expect(countOf(whole, /lost/)).toBeGreaterThan(0)
  })

  it("name only the views that an order waits for, and count a retried order once", () => {
    const scenario = named("shard-joins")
    const input = { ...scenario.script(1), faults: faults("crash:p2@1s+6s,cut:b1->s2b@2s+1s,crash:p3@6990+10") }
    fold(
      scenario,
      { ...input, operations: input.operations.filter(({ at }) => at < 3e6) },
      /./,
      ([whole, ...zooms]) => {
        expect(JSON.stringify(whole?.model.tally)).not.toContain("p3")
        const queue = zooms.find(({ title }) => title === "Queue") ?? expect.unreachable()
        const counts =
          queue.model.columns[0]?.boxes?.map((box) => Number(/(\d+) ack/.exec(JSON.stringify(box))?.[1])) ?? []
        // Each of the 3 views gets its own copy of an order.
        expect(3 * counts.reduce((sum, each) => sum + each)).toBe(countOf(queue, /done|waiting|progress|running/))
      },
    )
  })

  it("of a projection show the loss of its disk, and then its rebuild", () => {
    const states: string[] = []
    fold(named("view-rebuilt"), named("view-rebuilt").script(1), /EventApplied/, (all) => {
      const zoom = all.find(({ title }) => title === "Projection in us-east") ?? expect.unreachable()
      expect(zoom.model.columns[0]).toMatchObject({ title: "The queue", boxes: [{ title: "brokers" }] })
      if (zoom.cluster.state.health.get("p1") === "down") expect(countOf(zoom, /match|behind/)).toBe(0)
      const state = countOf(zoom, /match|behind/) === 0 ? "empty" : String(zoom.model.columns[2]?.boxes?.[0]?.note)
      if (state !== states.at(-1)) states.push(state)
    })
    expect(states.slice(-4)).toEqual(["projector", "empty", "rebuilding", "projector"])
  })

  it.for([
    [{ retry: "dead-letter" }, "cut:b1->p2@1200+6s"],
    [{ settle: "auto" }, "cut:b1->p2@1200+2s"],
    [{ commit: "buffered" }, "crash:p2@2150+500"],
    [{ durability: "memory" }, "partition:b1|b2+b3@1800+3s,crash:p2@1800+3s"],
  ] as const)("do not leave a dropped order in the queue: %o", ([design, text]) => {
    const scenario = named("dead-letter")
    const { result, whole } = fold(scenario, {
      ...scenario.script(1),
      design: { retry: "forever", ...design },
      faults: faults(text),
    })
    expect(violated(result)).toContain("orders-reach-every-view")
    expect(countOf(whole, /missing/)).toBeGreaterThan(0)
    expect(countOf(whole, /queue/)).toBe(0)
  })
})

describe.for([
  [80, 24],
  [120, 40],
] as const)("the keys at %i×%i", ([width, height]) => {
  const open = () => {
    const controller = new Controller({ session: new Session(named("shard-joins"), {}), scenarios: [], at: 2_000_000 })
    const press = (...keys: readonly string[]): string => {
      for (const key of keys) {
        controller.press(key)
        while (controller.session.isRerunning) controller.frame(0)
      }
      return frameOf(controller, width, height).toString()
    }
    const active = () => controller.session.view.activeFaults.map(({ fault }) => `${fault.kind}:${fault.target}`)
    return { press, active }
  }

  it("crash, isolate and heal whole regions, and single nodes in a zoom", () => {
    const { press, active } = open()
    expect(press("down", "x", "down", "c", "right")).toMatch(/us-west[ ─]+is DOWN.*eu-west[ ─]+is ISOLATED/s)
    expect(active()).toEqual(["power:us-west", "sever:eu-west"])
    press("h", "right", "4", "x", "right")
    expect(active()).toEqual(["crash:b3"])
  })

  it("open each tier's board, and return", () => {
    const { press } = open()
    const whole = press()
    expect(whole).toMatch(/1 GeoDNS.*2 Hash ring.*3 WAL.*4 Queue.*5 Projection/)
    expect(press("1")).toMatch(/GeoDNS +6 users/)
    expect(press("2")).toMatch(/Hash ring +\d+ keys/)
    expect(press("3")).toMatch(/WAL of shard s1 +\d+ acknowledged/)
    expect(press("3")).toContain("WAL of shard s2")
    expect(press("4")).toMatch(/Queue +\d+ copies/)
    expect(press("5")).toMatch(/Projection in us-east +6 rows/)
    expect(press("escape")).toBe(whole)
  })

  it("rewind a zoom", () => {
    const { press } = open()
    const [later, rewound] = [press("2", "right", "right"), press("left", "left")]
    expect(rewound).not.toBe(later)
    expect(press("escape", "2")).toBe(rewound)
  })
})
