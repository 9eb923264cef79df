/** Injects and heals faults. The board's captions report their effects, so a notice appears only if nothing could be done. */

import { type FaultKind, faultShape } from "#simulator/world"
import { regionalFaults } from "#ui/board"
import type { FaultRequest } from "../session/session.ts"
import type { Commands } from "./commands.ts"
import { deliveryMenu, faultRows } from "./menus.ts"

export class FaultActions {
  readonly #controller: Commands

  constructor(controller: Commands) {
    this.#controller = controller
  }

  /** Toggles a fault of default strength on the selected node or region. */
  toggle(kind: FaultKind): void {
    const { node, session, focus } = this.#controller
    if (focus.region !== undefined) {
      const row = faultRows(this.#controller, node).find((each) => each.kind === regionalFaults[kind])
      if (row === undefined)
        this.#controller.notify("That fault applies to one node. Click it, or open its tier with 1 to 5.")
      else row.act?.()
      return
    }
    const health = session.view.healthOf(focus.selected)
    if (kind === "crash" && (health === "down" || health === "stopping")) {
      const ids = session.view.activeFaults.flatMap(({ fault: { kind, target, id } }) =>
        faultShape(kind).process === "ended" && faultShape(kind).targetKind === "node" && target === node.id ? id : [],
      )
      const { gone = false, bootedAt = 0 } = session.run.world.directory.node(node.id) ?? {}
      if (ids.length > 0) this.heal(ids)
      else if (gone && bootedAt <= session.at)
        this.#controller.notify(`${node.id} is shut down for the rest of the run.`)
      else this.#controller.notify(`${node.id} is down because of another fault. Press h to heal all faults.`)
      return
    }
    const row = faultRows(this.#controller, node).find((each) => each.kind === kind)
    if (row === undefined) this.#controller.notify(`${node.id} is a client, so only network faults apply to it.`)
    else row.act?.()
  }

  inject(request: FaultRequest): void {
    const { session } = this.#controller
    if (session.at < session.run.input.calmAt) this.#controller.change(() => session.inject(request))
    else this.#controller.notify("The recovery phase has no faults. Press ← to go back, or r to restart.")
  }

  heal(ids: readonly string[]): void {
    this.#controller.change((session) => session.heal(ids))
  }

  healAll(): void {
    this.heal(this.#controller.session.view.activeFaults.map(({ fault }) => fault.id))
  }

  /** Holds every message on a link until the user decides what happens to it. */
  intercept(from: string, to: string): void {
    this.#controller.change((session) => session.intercept(from, to))
    this.#controller.player.resume()
  }

  /** Opens the menu of the oldest intercepted message. Returns false if there is none. */
  offerDelivery(): boolean {
    const { session, overlays } = this.#controller
    const pending = session.pendingMessage
    if (pending === undefined) return false
    const title = this.#controller.pager.list().describe(session.run.trace.entry(pending.entry))
    overlays.open(deliveryMenu(this.#controller, title, pending.target))
    return true
  }

  /** Applies the user's decision to the intercepted message. Without one, it stops intercepting. */
  decide(delivery: FaultRequest | undefined): void {
    this.#controller.change((session) =>
      delivery === undefined ? session.stopIntercepting() : session.inject(delivery),
    )
    this.#controller.player[this.offerDelivery() ? "pause" : "resume"]()
  }
}
