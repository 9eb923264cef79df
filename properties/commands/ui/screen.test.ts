/** Snapshot tests of whole frames at common terminal sizes, and property tests that nothing overwrites a border. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { layoutOf } from "../../../src/ui/layout.ts"
import { panelNames, type Scene } from "../../../src/ui/scene.ts"
import { paintScreen } from "../../../src/ui/screen.ts"
import { Canvas } from "../../../src/ui/terminal/canvas.ts"
import { finishRerun, press, type SceneName, scenes, startScenario, wait } from "./scenes.ts"
import { shop } from "./shop.ts"

const frameOf = (scene: Scene, columns: number, rows: number): Canvas => {
  const canvas = new Canvas(columns, rows)
  paintScreen(canvas, scene)
  return canvas
}

const names = Object.keys(scenes) as readonly SceneName[]
const made = new Map<SceneName, Scene>()

/** Returns a scene, which is built on first use. */
const sceneOf = (name: SceneName): Scene => {
  const scene = made.get(name) ?? scenes[name]().scene()
  made.set(name, scene)
  return scene
}

const largeToo: readonly SceneName[] = ["the opening", "five nodes in a storm", "a shop of three systems"]
const smallToo: readonly SceneName[] = [
  ...largeToo,
  "just broken",
  "a partition tears the picture",
  "a ring before a shard joins",
  "money that is missing",
  "two designs side by side",
  "the palette",
  "the designs",
  "the help",
  "played again",
]

const frames = names.flatMap((name) => [
  [name, 120, 40] as const,
  ...(smallToo.includes(name) ? [[name, 80, 24] as const] : []),
  ...(largeToo.includes(name) ? [[name, 200, 60] as const] : []),
])

describe("a frame", () => {
  it.each(frames)("of %s at %ix%i matches its snapshot", { tags: "slow" }, async (name, columns, rows) => {
    const frame = frameOf(sceneOf(name), columns, rows).toString()
    await expect(`${frame}\n`).toMatchFileSnapshot(`frames/${name.replaceAll(" ", "-")}-${columns}x${rows}.txt`)
  })

  it("states the minimum size on a terminal that is too small", () => {
    const scene = sceneOf("the opening")
    expect(frameOf(scene, 79, 24).toString().trim()).toBe("terminal too small: 79x24, need 80x24")
    expect(frameOf(scene, 80, 10).toString().trim()).toBe("terminal too small: 80x10, need 80x24")
    expect(frameOf(scene, 10, 1).toString()).toBe("terminal …")
  })

  it.each([
    [
      "just broken",
      "✗ VIOLATED",
      "✗ n1",
      "─ down ╮",
      "✗ acknowledged-writes-survive",
      "Violated: An acknowledged write",
      "finding the cause and the fix",
    ],
    ["looking back", "‖ PAST −1.0s", "┃", "◆ 1.720", "▸ 1.847"],
    ["five nodes in a storm", "● LIVE", "‖ n5", "paused", "▲ isolate"],
    ["played again", "… WORKING"],
    ["a run that is over", "■ ENDED", "○ faults have stopped", "◆"],
  ] as const)("of %s shows its state in glyphs and text, not only in colours", (name, ...texts) => {
    const frame = frameOf(sceneOf(name), 120, 40).toString()
    for (const text of texts) expect(frame).toContain(text)
  })
})

/** Returns the left and right border cells of the open list. */
const sidesOf = ({ width, height, codes }: Canvas, scene: Scene): string => {
  const { trace, invariants } = layoutOf(width, height, scene)?.places ?? {}
  const { y = 0, height: rows = 0 } = trace ?? invariants ?? {}
  const cells = Array.from({ length: rows }, (_, nth) => [codes[(y + nth) * width], codes[(y + nth + 1) * width - 1]])
  return String.fromCodePoint(...cells.flat().map((code) => code ?? 0))
}

const keys = [
  ..."xilocsgHr[]{}()z12233an-+".split(""),
  ...["space", "left", "right", "home", "end", "tab", "up", "down", "pageup", "escape"],
]

const columns = fc.integer({ min: 80, max: 250 })
const rows = fc.integer({ min: 24, max: 80 })

describe("at any size and time", () => {
  it("no panel overwrites its border", { tags: ["slow", "thorough"] }, async () => {
    const action = fc.oneof(fc.constantFrom(...keys), fc.integer({ min: 1, max: 400 }))
    const scenario = fc.constantFrom("replication/lost-write", "replication/storm", "ring/storm", shop.name)
    await fc.assert(
      fc.property(scenario, fc.array(action, { maxLength: 10 }), columns, rows, (name, actions, width, height) => {
        const controller = startScenario(name)
        for (const each of ["2", ...actions]) {
          if (typeof each === "number") wait(controller, each)
          else finishRerun(press(controller, each))
        }
        const scene = {
          ...controller.scene(),
          violation: undefined,
          card: undefined,
          overlay: undefined,
          toast: undefined,
        }
        expect(sidesOf(frameOf(scene, width, height), scene)).toMatch(/^[╭╮╰╯│]*$/)
      }),
      { numRuns: 10 },
    )
  })

  it("overlays never cover the header, headline or footer", { tags: "slow" }, async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(...names),
        fc.constantFrom(...panelNames),
        fc.boolean(),
        columns,
        rows,
        (name, focus, zoomed, width, height) => {
          const scene = { ...sceneOf(name), focus, zoomed }
          const bare = { ...scene, overlay: undefined, toast: undefined, progress: undefined }
          const edges = ({ codes }: Canvas) => [codes.slice(0, 2 * width), codes.slice((height - 1) * width)]
          const [above, below] = edges(frameOf({ ...scene, progress: undefined }, width, height))
          expect([above, below]).toEqual(edges(frameOf(bare, width, height)))
        },
      ),
      { numRuns: 25 },
    )
  })
})
