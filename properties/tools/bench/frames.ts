/** The cost of a frame of the terminal UI: the simulation, the board, React, and Ink's layout and output. */
import { Writable } from "node:stream"
import { scenarioNamed } from "#systems"
import { Controller } from "../../../src/ui/controls/controller.ts"
import { Session } from "../../../src/ui/session/session.ts"
import { assertCount, type Effort, median, medianRatio, sideBySide, type Workload } from "./measure.ts"
import type { Table } from "./table.ts"

const [width, height, frameMillis] = [120, 40, 83]

/** A frame of another board may cost this many frames of the replicated log. It is a requirement, and not a measured ratio. */
const limit = 2

const playing = async (name: string): Promise<Workload & { readonly close: () => void }> => {
  // React reads this when it loads.
  process.env.NODE_ENV ??= "production"
  const [{ render }, { createElement }] = await Promise.all([import("ink"), import("react"), import("../ink-frame.ts")])
  const { RunScreen } = await import("../components.ts")
  const controller = new Controller({ session: new Session(scenarioNamed(name)), scenarios: [] })
  controller.press("space")
  const terminal = { isTTY: true, columns: width, rows: height }
  const stdout = Object.assign(new Writable({ write: (_, __, done) => done() }), terminal) as NodeJS.WriteStream
  const ink = render(null, { stdout, interactive: true, incrementalRendering: true, patchConsole: false })
  return {
    name,
    run: async (frames) => {
      for (let frame = 0; frame < frames; frame++) {
        controller.frame(frameMillis)
        ink.rerender(createElement(RunScreen, { scene: controller.scene(), width, height }))
        await ink.waitUntilRenderFlush()
      }
      assertCount(`sessions of ${name} that still play`, Number(controller.player.mode === "live"), 1)
      return frames
    },
    close: () => ink.unmount(),
  }
}

export const frames = async (effort: Effort): Promise<Table> => {
  const all = []
  for (const system of ["replication", "ring", "queue", "cluster"]) all.push(await playing(`${system}/storm`))
  const rounds = await sideBySide(all, effort)
  for (const each of all) each.close()
  return {
    title: `CPU time of a frame at ${width}×${height}. The ratio compares it with the first row.`,
    unit: "ms",
    rows: all.map(({ name }, nth) => {
      const [base = [], own = []] = [rounds[0], rounds[nth]]
      return { name, value: median(own) / 1e6, ...(nth > 0 && { ratio: { value: medianRatio(own, base), limit } }) }
    }),
  }
}
