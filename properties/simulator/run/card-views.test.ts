/** Tests the builders of a card's views, and the format of its numbers. */
import { describe, expect, it } from "vitest"
import { chart, formatNumber, lanes, logs, mark, prose, ring, spansOf } from "#simulator/run"

const samples = [
  { at: 0.1, value: 2 },
  { at: 0.4, value: 3 },
  { at: 1.2, value: 1 },
]

describe("a chart", () => {
  const frame = { title: "load", to: 2, every: 0.5 }

  it.each([
    [{ rate: samples }, [10, 0, 2, 0]],
    [{ peak: samples }, [3, 0, 1, 0]],
    [{ level: samples }, [2, 3, 1, 1]],
    [{ level: (at: number) => at }, [0.25, 0.75, 1.25, 1.75]],
  ])("turns the samples of layer %# into one value for each interval", (source, values) => {
    expect(chart(frame, { label: "", tone: "ok", ...source }).layers[0]?.values).toEqual(values)
  })

  it("has room for its highest stack and its limit, and clips its bands", () => {
    const layer = { label: "", tone: "ok", peak: samples } as const
    const bands = [1, 3].map((from) => ({ from, to: 9, label: "crash" }))
    expect(chart({ ...frame, bands }, layer, layer)).toMatchObject({ max: 6 * 1.08, bands: [{ from: 1, to: 2 }] })
    expect(chart({ ...frame, limit: { value: 50, label: "" } }, layer).max).toBeGreaterThan(50)
  })
})

it("lanes merge repeated states, and end the last one at the end of the axis", () => {
  const changes = ["up", "up", null, mark("down", "warn", 1)].map((value, at) => ({ at, value }))
  expect(lanes({ title: "", to: 5 }, { n1: spansOf(changes) }).lanes[0]?.spans).toEqual([
    { from: 0, to: 2, label: "up", tone: "plain" },
    { from: 3, to: 5, label: "down", tone: "warn", step: 1 },
  ])
})

it("logs show a window of each log", () => {
  const rows = [{ name: "n1", role: mark("primary", "ok", 2), entries: ["a", "b", null, "d"] }]
  expect(logs({ title: "", first: 2, columns: 2 }, rows).rows).toMatchObject([
    { role: "primary", tone: "ok", step: 2, entries: [{ label: "b", isCommitted: true }, null] },
  ])
})

it("a ring counts the keys of each owner, marks those that moved, and rejects an unknown owner", () => {
  const options = { title: "", owners: ["a", "b", "c"], ranges: ["c", undefined] }
  const key = (owner: string, before = owner) => ({ at: 0.5, owner, before })
  const { owners, ranges, keys } = ring(options, [key("a"), key("c", "b"), key("b"), key("a")])
  expect(owners.map(({ count }) => count)).toEqual([2, 1, 1])
  expect(ranges).toEqual([2, -1])
  expect(keys.filter(({ hasMoved }) => hasMoved)).toEqual([{ at: 0.5, owner: 2, hasMoved: true }])
  expect(() => ring(options, [key("d")])).toThrow('"d"')
})

it("numbers are rounded and grouped, and must be finite", () => {
  expect([1_234_567.8, -4480, 52.4, 1.46, 0.254, 3].map(formatNumber).join(" ")).toBe("1,234,568 -4,480 52 1.5 0.25 3")
  expect(prose`${"n1"} takes ${1500} ms.`).toBe("n1 takes 1,500 ms.")
  expect(() => prose`${0 / 0}`).toThrow("NaN")
})
