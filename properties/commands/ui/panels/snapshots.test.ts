/** Snapshot tests of each panel at its sizes on small, medium and large terminals. */
import { expect, it } from "vitest"
import { invariants } from "../../../../src/ui/panels/invariants.ts"
import { stage } from "../../../../src/ui/panels/stage.ts"
import { trace } from "../../../../src/ui/panels/trace.ts"
import { view } from "../../../../src/ui/panels/view.ts"
import { scenes, startScenario } from "../scenes.ts"
import { paint } from "./paint.ts"

const shop = scenes["a shop of three systems"]().scene()
const storm = scenes["five nodes in a storm"]().scene()

/** A region is down, and some of its users have failed over. */
const lost = startScenario("geodns/region-lost")
lost.session.pass(52_000_000)
const world = lost.scene()

const sizes = [
  [47, 9],
  [72, 14],
  [100, 24],
] as const

it.each([
  ["stage", storm, stage],
  ["stage-of-many-parts", shop, stage],
  ["invariants", storm, invariants],
  ["invariants-of-many-parts", shop, invariants],
  ["view", storm, view],
  ["geodns", world, stage],
  ["trace", storm, trace],
] as const)("%s", async (name, scene, panel) => {
  const text = sizes.map(([width, height]) => paint(panel, scene, width, height).toString()).join("\n\n")
  await expect(`${text}\n`).toMatchFileSnapshot(`../frames/panels/${name}.txt`)
})
