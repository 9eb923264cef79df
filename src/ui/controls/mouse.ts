/** Handles clicks, drags and the mouse wheel, according to the part of the screen under the pointer. */

import { layOut, nodeAt } from "#board"
import { timeAt } from "../panels/bars.ts"
import { bodyOf } from "../screen.ts"
import type { Rect } from "../terminal/canvas.ts"
import type { MouseInput } from "../terminal/input.ts"
import type { Controller } from "./controller.ts"

/** The rows to scroll per wheel notch. */
const rowsPerNotch = 3

export const handleMouse = (
  controller: Controller,
  size: Pick<Rect, "width" | "height">,
  { what, x, y }: MouseInput,
): void => {
  const [scene, body] = [controller.scene(), bodyOf(size)]
  if (scene.overlay !== undefined || scene.card !== undefined || scene.mode === "working") return
  if (what !== "press" && what !== "drag") controller.move(what === "wheel up" ? -rowsPerNotch : rowsPerNotch)
  else if (y === body.y + body.height - 1) controller.seek(timeAt(scene, size.width, x))
  else if (what === "press" && scene.page === "board")
    controller.select(nodeAt(layOut(scene.view.boards, body.width, body.height - 1, scene.board), x, y - body.y))
}
