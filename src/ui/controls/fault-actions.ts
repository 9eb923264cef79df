/** Injects and heals faults on the selected node or link, and reports each action in a toast. */
import { describeFault } from "#run"
import { type Fault, type FaultKind, faultShape } from "#world"
import type { FaultRequest } from "../session/session.ts"
import type { NodeView } from "../session/view.ts"
import type { Commands } from "./commands.ts"
import { type FaultChoice, faultMenu, type Target } from "./menus.ts"

export class FaultActions {
  readonly #controller: Commands
  /** Whether the user has injected any fault yet. */
  hasInjected = false

  constructor(controller: Commands) {
    this.#controller = controller
  }

  /** The selected node. */
  get node(): NodeView | undefined {
    return this.#controller.session.view.nodes[this.#controller.selection.node]
  }

  /** The selected link, or else the selected node. */
  get target(): Target | undefined {
    const { nodes } = this.#controller.session.view
    const { link } = this.#controller.selection
    const [from, to] = [nodes[link?.from ?? -1], nodes[link?.to ?? -1]]
    return from === undefined || to === undefined ? this.#nodeTarget : { _tag: "link", from: from.id, to: to.id }
  }

  get #nodeTarget(): Target | undefined {
    const { node } = this
    return node === undefined ? undefined : { _tag: "node", id: node.id, client: node.client, region: node.region }
  }

  #activeFaults(): readonly Fault[] {
    return this.#controller.session.view.activeFaults.map(({ fault }) => fault)
  }

  /** Toggles a fault of default strength on the selected node. */
  toggleOnNode(kind: FaultKind): void {
    const target = this.#nodeTarget
    if (target !== undefined) this.#toggle(kind, target)
  }

  /** Toggles a fault of default strength on the selected link, or on the selected node's outgoing links. */
  toggleOnLinks(kind: FaultKind): void {
    const target = this.target
    if (target !== undefined) this.#toggle(kind, target)
  }

  #toggle(kind: FaultKind, target: Target): void {
    if (kind === "crash" && target._tag === "node" && this.#restart(target.id)) return
    const row = faultMenu(target, this.#controller.session, new Map()).find(({ value }) => value.kind === kind)
    if (row !== undefined) this.apply(row.value)
    else if (target._tag === "node" && target.client)
      this.#controller.showToast(`${target.id} is a client: only network faults apply to it`, "warn")
  }

  /** Heals the faults that keep a node down. Returns false if the node is not down. */
  #restart(id: string): boolean {
    const node = this.#controller.session.view.nodes.find((each) => each.id === id)
    if (node?.health !== "down" && node?.health !== "stopping") return false
    const down = this.#activeFaults().filter(
      ({ kind, target }) => (kind === "crash" || kind === "stop" || kind === "wipe") && target === id,
    )
    if (down.length === 0) {
      this.#controller.showToast(`${id} is down because of another fault: H heals all faults`, "warn")
      return true
    }
    this.#controller.session.heal(down.map((fault) => fault.id))
    this.#controller.showToast(`${id} restarts`)
    return true
  }

  apply({ healed, ...request }: FaultChoice): void {
    if (this.#controller.isOpening) this.#controller.session.playing = true
    this.hasInjected = true
    if (healed !== undefined) {
      this.#controller.session.heal([healed])
      this.#controller.showToast(`${describeFault(request)} ends`)
    } else if (this.#controller.session.at >= this.#controller.session.run.input.calmAt) {
      this.#controller.showToast("the recovery phase has no faults; go back in time to inject one", "warn")
    } else {
      this.#controller.session.inject(request)
      const { description, instant } = faultShape(request.kind)
      this.#controller.showToast(
        `${describeFault(request)}: ${description}${instant ? "" : request.kind === "crash" ? " (x restarts it)" : " (H heals all faults)"}`,
        "bad",
      )
    }
    this.#controller.showNewViolation()
  }

  /** Toggles interception of the selected link, or reopens the delivery menu if a message is pending. */
  intercept(): void {
    const { session } = this.#controller
    if (session.pendingMessage !== undefined) this.#controller.open("delivery")
    else if (session.isIntercepting) this.#stopIntercepting()
    else {
      const target = this.target
      if (target?._tag !== "link") {
        this.#controller.showToast("select a link first: press shift and an arrow key", "warn")
        return
      }
      this.hasInjected = true
      session.intercept(target.from, target.to)
      session.playing = true
      this.#controller.showToast(`intercepting each message from ${target.from} to ${target.to}`, "bad")
    }
  }

  #stopIntercepting(): void {
    this.#controller.session.stopIntercepting()
    this.#controller.session.playing = true
    this.#controller.showToast("stopped intercepting messages")
  }

  decide(delivery: FaultRequest | "let go"): void {
    const { session } = this.#controller
    if (delivery === "let go") {
      this.#stopIntercepting()
      return
    }
    const text = this.pendingDescription
    session.inject(delivery)
    const then = delivery.kind === "late" && delivery.value === 0 ? "arrives" : faultShape(delivery.kind).description
    this.#controller.showToast(`“${text}”: ${then}`, delivery.kind === "late" && delivery.value === 0 ? "ok" : "bad")
    this.#controller.showNewViolation()
    if (session.pendingMessage !== undefined) this.#controller.open("delivery")
    else session.playing = true
  }

  /** The description of the pending intercepted message. */
  get pendingDescription(): string | undefined {
    const { pendingMessage, run } = this.#controller.session
    return pendingMessage === undefined
      ? undefined
      : this.#controller.list().describe(run.trace.entry(pendingMessage.entry))
  }

  healAll(): void {
    const ids = this.#activeFaults().map(({ id }) => id)
    this.#controller.session.heal(ids)
    this.#controller.showToast(`${ids.length} ${ids.length === 1 ? "fault healed" : "faults healed"}`)
    this.#controller.showNewViolation()
  }
}
