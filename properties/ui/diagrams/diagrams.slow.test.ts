/** Tests of the views and the card: their frames, their contrast, and that they report whatever they cannot show. */

import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { CardView } from "#simulator/run"
import type { SideName } from "../../../src/ui/diagrams/card.ts"
import { lastChange, viewAt } from "../../../src/ui/diagrams/growing.ts"
import { to256 } from "../../../src/ui/terminal/ansi.ts"
import { asciiOf } from "../../../src/ui/terminal/glyphs.ts"
import { backgroundOf, type ColourRole, colourOf, has, themes, tokenOf } from "../../../src/ui/terminal/theme.ts"
import { paletteColour } from "../../tools/pty.ts"
import { contrast } from "../terminal/contrast.ts"
import { cardFrameOf as painted } from "./card-frame.ts"
import { cardWith, views } from "./models.ts"

const sizes = [
  [80, 24],
  [120, 40],
] as const

describe.each(Object.entries(views))("the %s view", (name, view) => {
  const card = cardWith(view)

  it("matches its frames without colour", async () => {
    const frames = sizes.map(([columns, rows]) => painted(card, columns, rows).text)
    await expect(frames.join("\n")).toMatchFileSnapshot(`frames/${name}.txt`)
  })

  it.each(["none", "16", "truecolor"] as const)("fits at colour depth %s, and has an ASCII form", (level) => {
    for (const [columns, rows] of sizes) {
      const { canvas, omitted } = painted({ ...card, question: "" }, columns, rows, level)
      expect(omitted).toEqual([])
      expect(String.fromCodePoint(...canvas.codes.map(asciiOf)).replace(/S\?o/g, "")).not.toContain("?")
    }
  })

  it("gives all text a contrast of 4.5:1, in both themes and also with 256 colours", () => {
    const { codes, styles } = painted(card, 120, 40, "truecolor").canvas
    const looks = new Set(styles.filter((_, at) => /[\p{L}\d]/u.test(String.fromCodePoint(codes[at] ?? 0))))
    const weak = Object.entries(themes).flatMap(([themeName, theme]) =>
      [(rgb: number) => rgb, (rgb: number) => paletteColour(to256(rgb))].flatMap((shown, nth) => {
        const rgbOf = (token: ColourRole, otherwise: number) => {
          const rgb = colourOf(token, theme)
          return rgb === undefined ? otherwise : shown(rgb)
        }
        return [...looks]
          .filter(
            (id) => contrast(rgbOf(tokenOf(id), theme.foreground), rgbOf(backgroundOf(id), theme.background)) < 4.5,
          )
          .map((id) => `${themeName} ${nth}: ${tokenOf(id)} on ${backgroundOf(id)}, inverse: ${has(id, "inverse")}`)
      }),
    )
    expect(weak).toEqual([])
  })
})

it.each(Object.entries(themes))("success and failure differ in brightness in the %s theme", (_, { colours }) => {
  expect(contrast(colours.okFill, colours.badFill)).toBeGreaterThan(3)
})

describe("a card", () => {
  it("shows both sides from 110×34, and otherwise the chosen one", () => {
    const headings = (columns: number, rows: number, side: SideName) =>
      painted(cardWith(views.logs), columns, rows, "none", side).text.match(/\w+ remembers? jobs/g)
    expect(headings(110, 34, "fix")).toEqual(["Workers remember jobs", "database remembers jobs"])
    expect(headings(109, 34, "problem")).toEqual(["Workers remember jobs"])
    expect(headings(110, 33, "fix")).toEqual(["database remembers jobs"])
  })

  it("drops the second view if room is short", () => {
    const card = cardWith(views.sequence, views.chart)
    expect(painted(card, 120, 40).text).toContain(views.chart.title)
    expect(painted(card, 80, 24).text).not.toContain(views.chart.title)
  })

  it("keeps the steps of a sequence that is too long, and reports the other rows", () => {
    const noise = Array.from({ length: 30 }, (_, nth) => ({ at: 2, from: 0, to: 1, label: `ping ${nth}`, tone: 0 }))
    const { text, omitted } = painted(cardWith({ ...views.sequence, rows: [...views.sequence.rows, ...noise] }), 80, 24)
    expect(text).toMatch(/rows are not shown.*\(1\).*\(2\).*\(3\)/s)
    expect(omitted).toContain("ping 0")
  })

  it("separates the labels of neighbouring bands by more than a space", () => {
    const chart = Object.values(views).find((view) => view.kind === "chart")
    if (chart?.kind !== "chart") throw new Error("There is no chart among the views.")
    const bands = ["crash n1", "crash n2", "crash n3"].map((label) => ({ from: chart.from, to: chart.to, label }))
    for (const columns of [40, 60, 80, 120]) {
      const { text } = painted(cardWith({ ...chart, bands }), columns, 24, "truecolor")
      expect(text).toContain("crash n2")
      expect(text).not.toMatch(/n\d {1,3}crash/)
    }
  })

  it("says so if a chart has only zeros", () => {
    const layers = views.chart.layers.map((layer) => ({ ...layer, values: layer.values.map(() => 0) }))
    expect(painted(cardWith({ ...views.chart, layers, limit: undefined }), 80, 24).text).toContain("always 0")
  })

  it("reports a character that a terminal cannot show", () => {
    expect(painted({ ...cardWith(views.logs), hook: "up to \u0007" }, 80, 24).omitted).toEqual(["up to \u0007"])
  })
})

describe("a growing view", () => {
  it("states the duration of a span only when the span is complete", () => {
    const spans = [{ from: 0, to: 1, label: "takes 1 s", tone: "bad" }] as const
    const textAt = (at: number) => JSON.stringify(viewAt({ ...views.lanes, lanes: [{ name: "page", spans }] }, at))
    expect(textAt(0.4)).not.toContain("takes 1 s")
    expect(textAt(1)).toContain("takes 1 s")
  })

  it.each([
    ["chart", 2, "succeed", /time out|db is slow/],
    ["lanes", 1.2, "partition", /expired|election|stale read/],
    ["sequence", 1.04, "ack", /again|twice/],
  ] as const)("of kind %s shows only what has happened by %f s", (kind, now, past, future) => {
    const textAt = (at: number) => painted(cardWith(viewAt(views[kind], lastChange(views[kind], at))), 80, 24).text
    const picture = (text: string) => text.slice(text.indexOf("dedupe="), text.indexOf("What 1"))
    expect(picture(textAt(now))).toContain(past)
    expect(picture(textAt(now))).not.toMatch(future)
    expect(textAt(99)).toBe(painted(cardWith(views[kind]), 80, 24).text)
  })
})

describe("any view", () => {
  /** Returns a view with `count` of everything, and labels that are all different. */
  const stressed = (kind: CardView["kind"], count: number, length: number, values: readonly number[]) => {
    const labels: string[] = []
    const label = () => labels[labels.push(`L${labels.length}`.padEnd(length, "x").concat("E")) - 1] ?? ""
    const value = (nth: number) => values[nth % values.length] ?? 0
    const many = <A>(make: (nth: number) => A) => Array.from({ length: count }, (_, nth) => make(nth))
    const timed = () => ({ title: label(), from: 0, to: 1, bands: [{ from: value(0), to: 1, label: label() }] })
    const makers: Record<CardView["kind"], () => CardView> = {
      chart: () => ({
        ...views.chart,
        ...timed(),
        every: 1 / values.length,
        max: 0,
        limit: undefined,
        layers: many(() => ({ label: values.some((each) => each > 0) ? label() : "", tone: "bad", values })),
      }),
      lanes: () => ({
        kind: "lanes",
        ...timed(),
        lanes: many((nth) => ({
          name: label(),
          spans: [{ from: value(nth) / 2, to: value(nth), label: label(), tone: nth }],
        })),
      }),
      logs: () => ({
        ...views.logs,
        rows: many(() => ({ name: label(), role: label(), tone: 0, entries: many(() => null) })),
      }),
      ring: () => ({
        ...views.ring,
        owners: many(() => ({ name: label(), count: 1 })),
        ranges: many((nth) => nth - 1),
        keys: many((nth) => ({ at: nth / count, owner: nth, hasMoved: value(nth) > 0 })),
      }),
      sequence: () => ({
        kind: "sequence",
        actors: many(() => ({ name: "", role: label() })),
        rows: many((nth) => ({
          at: nth,
          from: nth,
          to: Math.floor(value(nth) * (count - 1)),
          label: label(),
          tone: 0,
        })),
        bands: [],
      }),
    }
    return { view: makers[kind](), labels }
  }

  it("shows each of its labels in full, or reports that something does not fit", async () => {
    const shares = fc.array(fc.constantFrom(0, 0, 0.01, 0.3, 0.5, 1), { minLength: 1, maxLength: 5 })
    const kinds = fc.constantFrom(...Object.values(views).map(({ kind }) => kind))
    await fc.assert(
      fc.property(
        kinds,
        fc.nat(14),
        fc.nat(40),
        shares,
        fc.constantFrom(...sizes),
        (kind, count, length, values, size) => {
          const { view, labels } = stressed(kind, count, length, values)
          const { text, omitted } = painted(cardWith(view), size[0], size[1])
          expect(text).not.toContain("NaN")
          if (omitted.length === 0) expect(labels.filter((label) => !text.includes(label))).toEqual([])
        },
      ),
      { numRuns: 50 },
    )
  })
})

it("an area of a chart fills the line of a limit exactly if it exceeds that limit", () =>
  fc.assert(
    fc.property(fc.integer({ min: 20, max: 90 }), fc.constantFrom(-1, 1), (limit, excess) => {
      const layers = [{ label: "", tone: "bad", values: [0, 0, limit + excess] }] as const
      const axes = { kind: "chart", title: "load", from: 0, to: 10, every: 1, max: 100 } as const
      const card = cardWith({ ...axes, layers, bands: [], pins: [], limit: { value: limit, label: "limit" } })
      const [line] = /.*╌ limit/.exec(painted(card, 80, 24).text) ?? expect.fail()
      expect(line.includes("▒")).toBe(excess > 0)
    }),
    { numRuns: 30 },
  ))
