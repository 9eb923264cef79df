/** Tests of the world map of a running system, and of the placement of its labels. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { MapModel, MapState } from "#kit"
import { type Input, parseFaults, Run } from "#run"
import { scenarios } from "#scenarios"
import { geodns } from "#systems/geodns"
import { Dots } from "../../../../src/ui/panels/braille.ts"
import { landOf, project } from "../../../../src/ui/panels/earth/map.ts"
import { paintLiveMap } from "../../../../src/ui/panels/live-map.ts"
import { Canvas } from "../../../../src/ui/terminal/canvas.ts"
import { find, rowsOf, tokenAt, tokenOfText } from "./paint.ts"

const sizes = [
  [45, 7],
  [70, 8],
  [78, 17],
  [116, 20],
  [198, 54],
] as const

const paint = (viewModel: MapState, width: number, height: number, selected = ""): Canvas => {
  const canvas = new Canvas(width, height)
  paintLiveMap(canvas, { at: () => viewModel, placeOf: () => selected }, 0)
  return canvas
}

/** Runs geodns/region-lost up to a time in milliseconds. */
const snapshots = (until: number, more: Partial<Input> = {}) => {
  const scenario = scenarios.find(({ name }) => name === "geodns/region-lost")
  if (scenario === undefined) throw new Error("The catalogue has lost geodns/region-lost.")
  const game = new Run(scenario, { ...scenario.script(1), size: { ttl: 5000, probe: 1000, pace: 500 }, ...more })
  game.advance(until * 1000)
  const stage = {
    name: (node: number) => game.nodeInfos[node]?.id ?? "",
    isClient: (node: number) => game.nodeInfos[node]?.client === true,
    parameters: game.parts[0]?.parameters ?? {},
  }
  return { game, stage, entries: [...game.trace] }
}

const viewModelOf = ({ game, stage, entries }: ReturnType<typeof snapshots>): MapState => {
  const picture = geodns.picture?.(stage).map as MapModel
  for (const entry of entries) picture.see(entry)
  return picture.at(game.now)
}

const faults = (text: string): Input["faults"] => {
  const parsed = parseFaults(text)
  if (parsed._tag === "Failure") throw new Error(parsed.failure)
  return parsed.success
}

const quiet = viewModelOf(snapshots(12_000))
/** The outage has been detected, but some cached DNS records have not expired yet. */
const losing = viewModelOf(snapshots(18_000, { faults: faults("power:us-east@12s") }))

describe("dots", () => {
  it("are 8 per cell, and the later style wins where lines cross", () => {
    const canvas = new Canvas(2, 1)
    const dots = new Dots()
    for (const column of [0, 1]) for (const row of [0, 1, 2, 3]) dots.put(column, row, "dim")
    dots.put(3, 0, "dim")
    dots.put(2, 3, "bad")
    dots.paint(canvas)
    expect(canvas.toString()).toBe("⣿⡈")
    expect([tokenAt(canvas, 0, 0), tokenAt(canvas, 1, 0)]).toEqual(["dim", "bad"])
    expect([dots.has(1, 0), dots.has(2, 0)]).toEqual([true, false])
  })
})

describe("the land", () => {
  const places = [
    ["in Kansas", -98, 39, true],
    ["in Brazil", -52, -10, true],
    ["in the Sahara", 10, 23, true],
    ["in Siberia", 100, 62, true],
    ["in Chukotka, beyond the date line", -175, 67, true],
    ["in Australia", 134, -25, true],
    ["in the Atlantic", -40, 30, false],
    ["in the Pacific", -150, 10, false],
    ["in the Indian Ocean", 80, -25, false],
    ["between Africa and America", -15, -35, false],
  ] as const

  it.each(places)("is distinguished from the sea %s", (_, east, north, isLand) => {
    const extent = { width: 120, height: 34 }
    const [column, row] = project([east, north], extent)
    const [inside, coast] = landOf(extent)
    const near = [-1, 0, 1].flatMap((x) => [-1, 0, 1].map((y) => [(column >> 1) + x, (row >> 2) + y] as const))
    expect(near.some(([x, y]) => inside.has(x, y) || coast.has(x, y))).toBe(isLand)
  })

  it("is cached by size", () => {
    const extent = { width: 61, height: 17 }
    expect(landOf(extent)).toBe(landOf({ ...extent }))
  })
})

describe.each(sizes)("on %i by %i cells", (width, height) => {
  it("every region is labelled, and one that is down is marked", () => {
    const [healthy, failing] = [quiet, losing].map((viewModel) => paint(viewModel, width, height))
    for (const { name } of quiet.regions) expect(healthy?.toString()).toContain(name)
    expect(failing?.toString()).toContain("us-east DOWN")
    expect(tokenOfText(failing as Canvas, "us-east DOWN")).toBe("bad")
  })

  it("labels never touch, wherever the regions are", async () => {
    const place = fc.record({
      latitude: fc.double({ min: -50, max: 70, noNaN: true }),
      longitude: fc.double({ min: -160, max: 180, noNaN: true }),
    })
    await fc.assert(
      fc.property(fc.array(place, { minLength: 4, maxLength: 4 }), (places) => {
        const regions = quiet.regions.map((region, nth) => ({
          ...region,
          ...places[nth],
          name: "WXYZ"[nth]?.repeat(9) ?? "",
        }))
        const cities = quiet.cities.map((city) => ({ ...city, users: [] }))
        const rows = rowsOf(paint({ ...quiet, regions, cities, talks: [] }, width, height))
        // Every label is complete and separate from the others.
        for (const [found] of rows.join("\n").matchAll(/[WXYZ]{2,}/g)) expect(found).toMatch(/^(W{9}|X{9}|Y{9}|Z{9})$/)
      }),
      { numRuns: 60 },
    )
  })
})

describe("the selection", () => {
  it("underlines the selected region on the map", () => {
    const style = (selected: string) => {
      const marked = paint(quiet, 116, 20, selected)
      const { x, y } = find(marked, "eu-west")
      return marked.styles[y * 116 + x]
    }
    expect(style("eu-west")).not.toBe(style("us-west"))
  })
})

describe("the map of a run", () => {
  it("can be copied, and later entries do not change the copy", () => {
    const { game, stage, entries } = snapshots(18_000, { faults: faults("power:us-east@12s") })
    const whole = geodns.picture?.(stage).map as MapModel
    const middle = Math.floor(entries.length / 2)
    for (const entry of entries.slice(0, middle)) whole.see(entry)
    const before = whole.copy()
    const viewModel = before.at(game.now)
    for (const entry of entries.slice(middle)) whole.see(entry)
    expect(before.at(game.now)).toEqual(viewModel)
    expect(whole.at(game.now)).toEqual(losing)
    expect(whole.headline()).toMatch(/^us-east is down; \d+ of 40 users still go there\.$/)
  })
})
