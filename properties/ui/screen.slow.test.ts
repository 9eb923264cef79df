/** Snapshot tests of whole frames, and tests that no page reaches into the rows around it. The boards have their own tests. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Scene } from "../../src/ui/scene.ts"
import { RunScreen } from "../tools/components.ts"
import { canvasOf } from "../tools/ink-frame.ts"
import { type SceneName, scenes } from "./scenes.ts"

const frameOf = (scene: Scene, width: number, height: number): string =>
  canvasOf(RunScreen, { scene, width, height }).toString()

const made = new Map<SceneName, Scene>()

/** Returns a scene, which is built on first use. */
const sceneOf = (name: SceneName): Scene => {
  const scene = made.get(name) ?? scenes[name]().scene()
  made.set(name, scene)
  return scene
}

describe("a frame", () => {
  it.each([
    ["the card", 120, 40],
    ["the trace", 80, 24],
    ["the faults", 80, 24],
    ["the designs", 80, 24],
    ["the commands", 80, 24],
    ["the help", 80, 24],
    ["a step in a view", 80, 24],
    ["a step in a view", 120, 40],
  ] as const)("of %s at %ix%i matches its snapshot", async (name, columns, rows) => {
    const frame = frameOf(sceneOf(name), columns, rows)
    await expect(`${frame}\n`).toMatchFileSnapshot(`frames/${name.replaceAll(" ", "-")}-${columns}x${rows}.txt`)
  })

  it.each([
    ["just broken", "✗ acknowledged-writes-survive is violated", "DOWN", "3 lost", "‖ 2.87 s"],
    ["five nodes in a storm", "PAUSED", "ISOLATED", "▸ 2.90 s"],
    ["a run that is over", "■ "],
  ] as const)("of %s shows its state in glyphs and text, not only in colours", (name, ...texts) => {
    const frame = frameOf(sceneOf(name), 120, 40)
    for (const text of texts) expect(frame).toContain(text)
  })

  it("has its header, its timeline and its keys at any size, whatever the page shows", async () => {
    const names = fc.constantFrom(...(Object.keys(scenes) as SceneName[]))
    await fc.assert(
      fc.property(names, fc.integer({ min: 80, max: 250 }), fc.integer({ min: 24, max: 80 }), (name, width, height) => {
        const scene = { ...sceneOf(name), card: undefined }
        const rows = frameOf(scene, width, height).split("\n")
        expect(rows[0]).toMatch(/^ SNOWGLOBE {2}\S+ .*[✔✗…?] \S/)
        expect(rows.at(-1)).toMatch(/(q quit|esc close)$/)
        if (scene.overlay === undefined) expect(rows.at(-2)).toMatch(/^ [━─▲✗●]+ +[▸‖■] [\d.]+ s$/)
      }),
      { numRuns: 60 },
    )
  })
})
