/** Injects and heals faults. The board's captions report their effects, so a notice appears only if nothing could be done. */

import { type Fault, type FaultKind, faultShape } from "#simulator/world"
import { regionalFaults } from "#ui/board"
import { interceptingKind } from "../session/actions.ts"
import type { FaultRequest } from "../session/session.ts"
import type { Commands } from "./commands.ts"
import { deliveryMenu, faultRows } from "./fault-menus.ts"

/** Whether a fault targets this very node, and has ended its process. */
const keepsDown = ({ kind, target }: Fault, node: string): boolean => {
  const { process, targetKind } = faultShape(kind)
  return process === "ended" && targetKind === "node" && target === node
}

/** Why the user cannot end a fault that is active. */
export const scriptedFaultNotice = "You can heal only your own faults, and not those of the challenge."

export class FaultActions {
  readonly #controller: Commands

  constructor(controller: Commands) {
    this.#controller = controller
  }

  /** The active faults that the user may end. A challenge is graded with all faults of its script, so the run must keep those. */
  get healable(): readonly Fault[] {
    const { session, options } = this.#controller
    const fixed = options.isLesson === true ? session.originalFaults : []
    return session.view.activeFaults.map(({ fault }) => fault).filter(({ id }) => fixed.every((each) => each.id !== id))
  }

  /** Toggles a fault of default strength on the selected node or region. */
  toggle(kind: FaultKind): void {
    const { node, session, focus } = this.#controller
    if (focus.region !== undefined) {
      this.#chooseRow(regionalFaults[kind], "That fault applies to one node. Click it, or open its tier with 1 to 5.")
      return
    }
    const health = session.view.healthOf(focus.selected)
    const isDown = health === "down" || health === "stopping"
    if (kind === "crash" && isDown) this.#restart(node.id)
    else this.#chooseRow(kind, `${node.id} is a client, so only network faults apply to it.`)
  }

  /** Does what the fault's row in the menu does. If the selection has no such row, it shows `refusal`. */
  #chooseRow(kind: FaultKind | undefined, refusal: string): void {
    const row = faultRows(this.#controller, this.#controller.node).find((each) => each.kind === kind)
    if (row === undefined) this.#controller.notify(refusal)
    else row.act()
  }

  /** Heals the faults that keep a node down, or says why it cannot restart. */
  #restart(node: string): void {
    const { view, run, at } = this.#controller.session
    const causes = this.healable.filter((fault) => keepsDown(fault, node))
    const hasFixedCause = view.activeFaults.some(({ fault }) => keepsDown(fault, node))
    const state = run.world.directory.node(node)
    const isShutDown = state?.gone === true && state.bootedAt <= at
    if (causes.length > 0) this.heal(causes.map(({ id }) => id))
    else if (hasFixedCause) this.#controller.notify(scriptedFaultNotice)
    else if (isShutDown) this.#controller.notify(`${node} is shut down for the rest of the run.`)
    else this.#controller.notify(`${node} is down because of another fault. Press h to heal all faults.`)
  }

  inject(request: FaultRequest): void {
    const { session, options } = this.#controller
    const refusal = options.whyForbidden?.(request.kind)
    if (refusal !== undefined) this.#controller.notify(refusal)
    else if (session.at < session.run.input.calmAt) this.#controller.change(() => session.inject(request))
    else this.#controller.notify("The recovery phase has no faults. Press ← to go back, or r to restart.")
  }

  heal(ids: readonly string[]): void {
    this.#controller.change((session) => session.heal(ids))
  }

  healAll(): void {
    this.heal(this.healable.map(({ id }) => id))
  }

  /** Holds every message on a link until the user decides what happens to it. */
  intercept(from: string, to: string): void {
    const refusal = this.#controller.options.whyForbidden?.(interceptingKind)
    if (refusal !== undefined) {
      this.#controller.notify(refusal)
      return
    }
    this.#controller.change((session) => session.intercept(from, to))
    this.#controller.player.resume()
  }

  /** Opens the menu of the oldest intercepted message, if there is one. */
  offerDelivery(): void {
    const { session, overlays } = this.#controller
    const pending = session.pendingMessage
    if (pending === undefined) return
    const title = this.#controller.pager.list().describe(session.run.trace.entry(pending.entry))
    overlays.open(deliveryMenu(this.#controller, title, pending.target))
  }

  /** Applies the user's decision to the intercepted message. */
  decide(delivery: FaultRequest): void {
    this.#controller.change((session) => session.inject(delivery))
    this.#offerNextOrResume()
  }

  stopIntercepting(): void {
    this.#controller.change((session) => session.stopIntercepting())
    this.#offerNextOrResume()
  }

  #offerNextOrResume(): void {
    const hasAnotherMessage = this.#controller.session.pendingMessage !== undefined
    this.offerDelivery()
    if (hasAnotherMessage) this.#controller.player.pause()
    else this.#controller.player.resume()
  }
}
