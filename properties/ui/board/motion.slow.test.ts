/** What moves on the boards while a run plays, what a paused frame shows, and how a partial outage looks. */
import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { Kind } from "#simulator/kernel"
import { parseFaults } from "#simulator/run"
import { range } from "#simulator/util"
import { layOut, layOutPage, type Mark } from "#ui/board"
import type { Controller } from "../../../src/ui/controls/controller.ts"
import { openScenario, press, select, textOf, wait } from "../scenes.ts"

const systems = ["replication", "ring", "dynamo", "queue", "projection", "geodns"]
const frameMillis = 83

const openQuiet = (system: string, faults?: string): Controller =>
  openScenario(system === "cluster" ? "cluster/storm" : `${system}/by-hand`, {
    isQuiet: true,
    faults: faults === undefined ? [] : Result.getOrThrow(parseFaults(faults)),
  })

const inTerminal = (controller: Controller): readonly Mark[] => {
  const { view, board } = controller.scene()
  return layOut(view.board, 80, 21, board).marks
}

const onPage = (controller: Controller): readonly Mark[] => {
  const { view, board } = controller.scene()
  return layOutPage(view.board, 112, 26, board).marks
}

const dotsIn = (marks: readonly Mark[]) => marks.filter((mark) => mark.kind === "message")

/** Plays for some wall seconds, and returns the dots of each frame. */
const watch = (controller: Controller, seconds: number, marksOf = inTerminal) =>
  range(0, Math.round((1000 * seconds) / frameMillis)).map(() => {
    controller.frame(frameMillis)
    return dotsIn(marksOf(controller))
  })

/** The number of messages whose dot is seen in at least 3 cells. */
const travelling = (frames: ReturnType<typeof watch>): number =>
  [...Map.groupBy(frames.flat(), ({ id }) => id).values()].filter(
    (dots) => new Set(dots.map(({ x, y }) => `${x} ${y}`)).size >= 3,
  ).length

describe("messages", () => {
  it.each(systems)("travel on the board of %s, in the terminal and on a page", (system) => {
    const controller = press(openQuiet(system), "t")
    expect(travelling(watch(controller, 10))).toBeGreaterThanOrEqual(20)
    expect(travelling(watch(controller, 10, onPage))).toBeGreaterThanOrEqual(20)
  })

  it("travel on the cluster's board, from the customer on, and in each of its tiers", () => {
    const controller = press(openQuiet("cluster"), "t")
    const frames = watch(controller, 10)
    expect(travelling(frames)).toBeGreaterThanOrEqual(10)
    expect(travelling(frames.map((dots) => dots.filter(({ x }) => x < 15)))).toBeGreaterThan(0)
    for (const tier of "12345") expect(travelling(watch(press(controller, tier), 5)), tier).toBeGreaterThanOrEqual(3)
  })

  it.each([...systems, "cluster"])("have a dot in a paused frame of %s only while they are in flight", (system) => {
    const controller = press(openQuiet(system, "latency:*->*=20ms@400+60s,loss:*->*=5%@400+60s"), "t")
    const ended = new Set<number>()
    let [seen, read] = [0, 0]
    for (let frame = 0; frame < 60; frame++) {
      controller.frame(frameMillis)
      const dots = dotsIn(inTerminal(press(controller, "space")))
      for (const { trace } = controller.session.run; read < trace.length; read++) {
        const { kind, n } = trace.entry(read)
        if (kind === Kind.deliver || kind === Kind.drop) ended.add(n)
      }
      expect(dots.filter(({ id }) => ended.has(id))).toEqual([])
      seen += dots.length
      press(controller, "space")
    }
    expect(seen).toBeGreaterThan(0)
  })

  it("end in a cross only if they are lost", () => {
    const controller = press(openQuiet("geodns", "loss:*->*=20%@400+60s"), "t")
    const crosses = watch(controller, 10).flatMap((dots) => dots.filter(({ text }) => text === "✗"))
    const dropped = new Set<number>()
    for (const { kind, n } of controller.session.run.trace) if (kind === Kind.drop) dropped.add(n)
    expect(crosses.length).toBeGreaterThan(0)
    expect(crosses.filter(({ id }) => !dropped.has(id))).toEqual([])
  })

  it.each(["replication", "queue"])("are faint in %s while they are only heartbeats", (system) => {
    const dots = watch(press(openQuiet(system), "space"), 3).flat()
    expect(new Set(dots.map(({ text, colour }) => `${text} ${colour}`))).toEqual(new Set(["• dim"]))
  })
})

describe("a request by hand", () => {
  it.each([...systems, "cluster"])("is one moving dot in %s", (system) => {
    const frames = watch(press(openQuiet(system), "w"), 4)
    expect(Math.max(...frames.map(({ length }) => length))).toBe(1)
    expect(travelling(frames)).toBeGreaterThan(0)
  })

  it.each([
    ["ring", "w", /◆ item1 → (s\d)/],
    ["cluster", "2 w", /◆ my1 → (s\d)/],
  ])("marks its key, and only an arc of the shard that receives it, in %s", (system, keys, label) => {
    const controller = wait(press(openQuiet(system), ...keys.split(" ")), 200)
    const [, owner = "no shard"] = label.exec(textOf(controller)) ?? []
    const { requests, cast } = controller.session.view
    expect(requests.hops.some(({ node }) => cast[node]?.id.startsWith(owner))).toBe(true)
    const arcs = () => inTerminal(controller).flatMap((mark) => (mark.kind === "ring" ? mark.segments : []))
    expect(new Set(arcs().map(({ glyph }) => glyph))).toEqual(new Set(["·", owner.slice(1)]))
    wait(controller, 1000)
    expect(arcs().map(({ glyph }) => glyph)).not.toContain("·")
  })
})

describe("a partial outage", () => {
  const latestIntervals = ({ session }: Controller) => {
    const { requests, micros } = session.view.board.cluster.state
    return requests.latest(micros, 20)
  }
  const successes = (controller: Controller) =>
    latestIntervals(controller).reduce((sum, each) => sum + each.succeeded, 0)
  const crash = (controller: Controller, node: string) => wait(press(select(controller, node), "x"), 7500)

  it.each(["n1", "n2", "n3"])("of Dynamo's %s soon delays no request", (node) => {
    const controller = crash(wait(press(openQuiet("dynamo"), "t"), 1000), node)
    expect(latestIntervals(controller).filter(({ waiting, failed }) => waiting + failed > 0)).toEqual([])
  })

  it("does not keep a request by hand from the coordinator that is back", () => {
    const controller = crash(wait(press(openQuiet("dynamo"), "t"), 1000), "n1")
    wait(press(wait(press(controller, "t", "h"), 500), "g"), 100)
    const { requests, cast } = controller.session.view
    expect(cast[requests.hops[0]?.node ?? -1]?.id).toBe("n1")
  })

  it.each(["s1", "s2", "s3"])("of the shard %s blocks no request for the others, and loses no write", (shard) => {
    const controller = wait(press(openQuiet("ring"), "t"), 4000)
    const before = successes(controller)
    expect(successes(crash(controller, shard))).toBeGreaterThanOrEqual(before / 2)
    const bars = inTerminal(controller).flatMap((mark) => (mark.kind === "level" ? mark.share[0] : []))
    expect(bars.filter((height) => height < 0.5).length).toBeGreaterThan(bars.length / 2)
    expect(press(controller, "w").session.view.requests.followed).toBe("my1")
    expect(wait(press(controller, "h"), 3000).session.end().result.verdict).not.toBe("violated")
  })
})

it("the cluster's board shows a route to a dead region for as long as a customer follows it", () => {
  const controller = openScenario("cluster/region-lost", { design: { stub: "forever" } }, { at: 6_000_000 })
  expect(textOf(controller)).toContain("✗ us-east")
})
