/** The cluster in the terminal UI: its regions, its zooms, and the truth of its tallies. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { inputOfRun } from "#search"
import { Kind } from "#simulator/kernel"
import { successes } from "#simulator/kit"
import { collect, type Input, Run, type Scenario } from "#simulator/run"
import { layOut, RunBoard } from "#ui/board"
import { Calls } from "../../../src/systems/cluster/algorithm/messages.ts"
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

/** The texts of the board in 80 columns, in the order in which they are drawn. The default is its height in a terminal of 24 rows. */
const textOf = (board: RunBoard, height = 21): string =>
  layOut(board, 80, height, { caption: { text: "" } })
    .marks.flatMap((mark) => (mark.kind === "text" ? mark.text : []))
    .join(" ")

const regions = ["us-east", "us-west", "eu-west"]

const confirmedOrders = successes(Calls, "order").map(({ id }) => id)

/** `confirmed` gives the ids of the orders that have been confirmed so far. */
type Visitor = (board: RunBoard, run: Run, confirmed: () => readonly string[]) => void

/** Plays a script with a board beside it. `visit` runs every `millis` ms, between two events. */
const watch = (scenario: Scenario, input: Input, millis: number, visit: Visitor) => {
  const run = new Run(scenario, input)
  const board = RunBoard.of(run)
  // `collect` reads the whole trace, so its result is kept until the next call returns.
  let confirmed: readonly string[] | undefined
  for (let [at, seen] = [millis * 1000, 0]; at <= input.calmAt; at += millis * 1000) {
    while (run.now < at && !run.ended) run.advance(at)
    while (seen < run.trace.length) {
      const entry = run.trace.entry(seen++)
      if (entry.kind === Kind.return) confirmed = undefined
      board.see(entry)
    }
    board.reach(at)
    visit(board, run, () => (confirmed ??= collect(confirmedOrders, run.result())))
  }
  return { board, run }
}

describe("the copies of an order", () => {
  const scenario = named("first-minute")
  const replicas = ["s1", "s2"].flatMap((shard) => ["a", "b", "c"].map((letter) => `${shard}${letter}`))
  const faultOn = (kinds: readonly string[], targets: readonly string[]) =>
    fc
      .tuple(
        fc.constantFrom(...kinds),
        fc.constantFrom(...targets),
        fc.integer({ min: 500, max: 2000 }),
        fc.integer({ min: 100, max: 1500 }),
      )
      .map(([kind, target, at, millis]) => `${kind}:${target}@${at}+${millis}`)
  const anyFault = fc.oneof(
    faultOn(["power", "sever"], regions),
    faultOn(["crash", "isolate", "wipe", "stall"], replicas),
  )

  it("are counted in the tally as the bytes on the disks have them, at every moment", () =>
    fc.assert(
      fc.property(
        fc.constantFrom("local", "quorum"),
        fc.array(anyFault, { minLength: 1, maxLength: 3 }),
        (ack, spelled) => {
          const script = scenario.script(1, 3_000_000)
          const input = { ...script, design: { ...script.design, ack }, faults: faults(spelled.join()) }
          watch(scenario, input, 13, (board, run, confirmedSoFar) => {
            const disks = replicas.map((id) => {
              const files = run.world.directory.node(id)?.disk.durable().values() ?? []
              return Array.from(files, (bytes) => Buffer.from(bytes).toString("latin1")).join()
            })
            const lost = board.tracker?.lost() ?? []
            const confirmed = confirmedSoFar()
            const copies = confirmed
              .filter((id) => !lost.includes(id))
              .map((id) =>
                regions.filter((_, row) => disks.some((text, nth) => nth % 3 === row && text.includes(`"${id} 1 for`))),
              )
            if (confirmed.length === 0) return
            const having = (isCounted: (count: number) => boolean) => copies.filter(({ length }) => isCounted(length))
            expect(
              [countOf(board, /2 or 3/), countOf(board, /only/), countOf(board, /no disk/), countOf(board, /lost/)],
              `at ${run.now} µs`,
            ).toEqual([
              having((n) => n > 1).length,
              having((n) => n === 1).length,
              having((n) => n === 0).length,
              lost.length,
            ])
            const [named] = /(?<=only in )[a-z-]+/.exec(JSON.stringify(board.model.tally)) ?? []
            if (named !== undefined) expect(new Set(having((n) => n === 1).flat())).toEqual(new Set([named]))
          })
        },
      ),
      {
        numRuns: runs(6),
        endOnFailure: true,
        examples: [["quorum", ["wipe:s1a@1s+500", "wipe:s1b@1s+500", "wipe:s1c@1s+500"]]],
      },
    ))

  it("show beforehand which confirmed orders an outage can lose", () =>
    fc.assert(
      fc.property(
        fc.constantFrom("power", "sever"),
        fc.constantFrom(...regions),
        fc.integer({ min: 60, max: 250 }),
        (kind, region, step) => {
          const at = 10 * step
          const input = { ...scenario.script(1, 1000 * at + 2e6), faults: faults(`${kind}:${region}@${at + 1}+2s`) }
          const before = { confirmed: [""], alone: [""] }
          const { board } = watch(scenario, input, 10, ({ model }, run, confirmed) => {
            if (run.now !== 1000 * at) return
            const rows = model.columns[2]?.boxes?.[regions.indexOf(region)]?.rows ?? []
            before.confirmed = [...confirmed()]
            before.alone = rows.flatMap(({ cells = [] }) =>
              cells.flatMap(({ glyph, isMissing }) => (isMissing ? [] : (/(?<=\[).*(?=\])/.exec(glyph) ?? []))),
            )
          })
          expect(before.alone).toEqual(
            expect.arrayContaining(board.tracker?.lost().filter((id) => before.confirmed.includes(id)) ?? []),
          )
          if (at === 1500 && region === "us-east")
            expect([before.alone, board.tracker?.lost()[0]]).toEqual([["o10"], "o10"])
        },
      ),
      { numRuns: runs(6), endOnFailure: true, examples: [["power", "us-east", 150]] },
    ))
})

describe("the legend", () => {
  const scenario = named("shard-joins")

  /** Checks every order in the shards against its entry in the legend. Returns the forms that it has seen, such as `[oN]`. */
  const checkLegend = (board: RunBoard, run: Run, confirmed: readonly string[]): readonly string[] => {
    const { columns, legend = [] } = board.model
    const copies = (columns[2]?.boxes ?? [])
      .flatMap(({ rows = [] }) => rows)
      .flatMap(({ cells = [] }) => cells.filter(({ isMissing }) => !isMissing))
    const entries = legend.map(([text]) => [text].flat()[0]).join("")
    return copies.map(({ glyph }) => {
      const [id = ""] = /o\d+/.exec(glyph) ?? []
      const form = glyph.replace(id, "oN")
      const regionCount = copies.filter((each) => each.glyph === glyph).length
      const where = `${glyph} at ${run.now} µs`
      expect(entries, where).toContain(`${form} `)
      expect(confirmed.includes(id), where).toBe(form !== "(oN)")
      if (form === "[oN]") expect(regionCount, where).toBe(1)
      if (form === "oN") expect(regionCount, where).toBeGreaterThan(1)
      if (form === "✗oN") expect(board.tracker?.lost(), where).toContain(id)
      if (form === "~oN") expect(textOf(board, 26), where).toContain("~oN moving")
      return form
    })
  }

  it("is true of every order while a shard joins", () =>
    fc.assert(
      fc.property(fc.noShrink(fc.nat()), fc.constantFrom("local", "quorum"), (seed, ack) => {
        const input = { ...scenario.script(seed), design: { ack }, calmAt: 4_500_000 }
        const forms = new Set<string>()
        watch(scenario, input, 37, (board, run, confirmed) => {
          for (const form of checkLegend(board, run, confirmed())) forms.add(form)
        })
        expect([...forms]).toEqual(expect.arrayContaining(["oN", "(oN)", "~oN"]))
      }),
      {
        numRuns: runs(3),
        endOnFailure: true,
        examples: [
          [1, "local"],
          [1, "quorum"],
        ],
      },
    ))
})

it("does not call an order lost while its old shard still has it", () => {
  const scenario = named("shard-joins")
  const input = { ...scenario.script(1), design: { ack: "quorum", reshard: "flip-first" }, calmAt: 4_500_000 }
  const captions = new Set<string>()
  const misplaced: number[] = []
  watch(scenario, input, 3, (board, run) => {
    for (const { text } of board.captions) captions.add(text)
    misplaced.push(countOf(board, /wrong shard/))
    expect([countOf(board, /lost|no disk/), board.tracker?.lost()], `at ${run.now} µs`).toEqual([0, []])
    expect(JSON.stringify(board.model.columns[2]), `at ${run.now} µs`).not.toContain("✗")
  })
  expect([Math.max(...misplaced) > 0, misplaced.at(-1)]).toEqual([true, 0])
  expect([...captions]).toContainEqual(
    expect.stringMatching(/^A read would miss the confirmed order o\d+: a resharding/),
  )
})

describe("the board", () => {
  const at = (name: string, seconds: number, spelled?: string) => {
    const script = named(name).script(1)
    const input = { ...script, calmAt: seconds * 1e6 + 1000, ...(spelled && { faults: faults(spelled) }) }
    let text = ""
    watch(named(name), input, seconds * 1000, (board) => (text = textOf(board)))
    return text
  }
  const nodeNames = /\b(?:ns\d|[gmbpc]\d|s\d[abc])\b/g

  it("names a node only while that node alone is in trouble, and gives a badge to a lost region and to each of its 4 boxes", () => {
    expect(at("region-lost", 2).match(nodeNames)).toBeNull()
    const outage = at("region-lost", 4)
    expect([outage.match(nodeNames), outage.match(/DOWN/g)]).toEqual([null, new Array(5).fill("DOWN")])
    expect(at("region-lost", 2, "crash:s1b@1s+2s,pause:g3@1s+2s").match(/\w+ [A-Z]{4,}/g)).toEqual([
      "g3 PAUSED",
      "s1b DOWN",
    ])
  })

  it.for([
    ["a backlog", "region-lost", 6, /\d+ queued for us-east.*\d+ behind/],
    ["a full queue", "bounded-queue", 7, /8, full/],
    ["a backlog in an outbox", "cut-link", 8, /\d+ in outbox/],
    ["pages that fail while orders succeed", "cut-link", 8, /[1-9]\d* failed/],
    ["a rebuild", "view-rebuilt", 4.6, /rebuilding/],
    ["a joining shard", "shard-joins", 3.5, /reshard.*s3/],
  ] as const)("shows %s", ([, name, seconds, pattern]) => expect(at(name, seconds)).toMatch(pattern))
})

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
        expect(countOf(whole, /region|only in/)).toBe(collect(confirmedOrders, result).length)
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

  it("count a retried order once", () => {
    const scenario = named("shard-joins")
    const input = { ...scenario.script(1), faults: faults("crash:p2@1s+6s,cut:b1->s2b@2s+1s,crash:p3@6990+10") }
    fold(scenario, { ...input, operations: input.operations.filter(({ at }) => at < 3e6) }, /./, (zooms) => {
      const queue = zooms.find(({ title }) => title === "Queue") ?? expect.unreachable()
      const counts =
        queue.model.columns[0]?.boxes?.map((box) => Number(/(\d+) ack/.exec(JSON.stringify(box))?.[1])) ?? []
      // Each of the 3 views gets its own copy of an order.
      expect(3 * counts.reduce((sum, each) => sum + each)).toBe(countOf(queue, /done|waiting|progress|running/))
    })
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
    expect(textOf(whole)).toMatch(/◆ empty.*✗ (no o\d+|\d+ missing)|✗ (no o\d+|\d+ missing).*◆ empty/)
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
    expect(press("down", "x", "down", "c", "right")).toMatch(/us-west +DOWN.*eu-west +(!|ISOLATED)(.*ISOLATED){4}/s)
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
    expect(press("5")).toMatch(/Projection in us-east +13 orders confirmed = 13 in this view \+ 0 behind/)
    expect(press("escape")).toBe(whole)
  })

  it("rewind a zoom", () => {
    const { press } = open()
    const [later, rewound] = [press("2", "right", "right"), press("left", "left")]
    expect(rewound).not.toBe(later)
    expect(press("escape", "2")).toBe(rewound)
  })
})
