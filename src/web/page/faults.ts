/// <reference lib="dom" />
/** Adds the user's faults to the run of a page, and ends them. */

import * as Result from "effect/Result"
import { formatTime, type Input, withFaults } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { regionalFaults } from "#ui/board"
import { leadMicros } from "#ui/film"
import type { Allowed } from "./controls.ts"
import { element } from "./dom.ts"
import { tools } from "./menus.ts"
import { type Playback, shortestFault } from "./playback.ts"
import type { FilmScene } from "./player.ts"

/** A lesson changes these rules with each step. */
export interface FaultRules {
  readonly allows: Allowed
  readonly whyForbidden: (fault: Fault) => string | undefined
}

export class FaultEditor {
  readonly #playback: Playback
  readonly #rules: FaultRules
  /** A click on a node while a scene was loading. */
  #waiting: { readonly tool: string; readonly node: string; readonly scene: FilmScene } | undefined

  constructor(playback: Playback, rules: FaultRules) {
    this.#playback = playback
    this.#rules = rules
  }

  /** Applies the click that has waited for the scene on display. Returns whether there was one. */
  applyWaiting(): boolean {
    const waiting = this.#waiting
    this.#waiting = undefined
    if (waiting?.scene !== this.#playback.current.scene) return false
    this.toggle(waiting.tool, waiting.node)
    return true
  }

  /** Injects a fault into a node at the displayed time, or ends the one that it has. */
  toggle(tool: string, node: string): void {
    if (!this.#rules.allows.faults) return
    if (this.#playback.player.isChanging) {
      this.#waiting = { tool, node, scene: this.#playback.current.scene }
      return
    }
    const { scenario, from, pauses } = this.#playback.shown
    const { input } = this.#playback.current
    // The recovery phase has no faults, so the run then starts over.
    const isLate = pauses === undefined && this.#playback.player.at >= input.calmAt
    const at = shortestFault * Math.ceil((isLate ? from : this.#playback.player.at) / shortestFault)
    const { activeFaults, cast } = this.#playback.view
    const { client } = cast.find(({ id }) => id === node) ?? {}
    const isRegion = client === undefined
    const kind = (isRegion && regionalFaults[tool]) || tool
    const servers = cast.flatMap((each) => (each.client || each.id === node ? [] : each.id))
    const target = kind === "partition" ? `${node}|${servers.join("+")}` : node
    const active = activeFaults.find(({ fault }) => fault.kind === kind && fault.target === target)?.fault
    const ended = input.faults.map((each) =>
      each.id === active?.id ? { ...each, for: Math.max(shortestFault, at - each.at) } : each,
    )
    const { value = "" } = tools.find((each) => each.kind === kind) ?? {}
    const changed = active
      ? Result.succeed({ ...input, faults: ended })
      : withFaults(scenario, input, `${kind}:${target}${value}@${formatTime(at)}`)
    const explain = (failure: string): string => {
      if (client) return `${node} is a client, so it can only be isolated.`
      return isRegion ? `${node} is a region, so it can only crash or be isolated.` : failure
    }
    const allowed = Result.flatMap(Result.mapError(changed, explain), (each) => this.#ifAllowed(each))
    if (Result.isSuccess(allowed)) this.#playback.change(allowed.success, at)
    else this.#playback.refuse(allowed.failure)
  }

  /** Fails with the reason if a changed input adds a fault that is forbidden. */
  #ifAllowed(changed: Input): Result.Result<Input, string> {
    const added = changed.faults.slice(this.#playback.current.input.faults.length)
    const [refusal] = added.flatMap((fault) => this.#rules.whyForbidden(fault) ?? [])
    return refusal === undefined ? Result.succeed(changed) : Result.fail(refusal)
  }

  /** Adds faults in the syntax of `--faults` and plays from before the first of them, or shows why they are invalid. */
  addFaults(text: string): void {
    const { input } = this.#playback.current
    const changed = Result.flatMap(withFaults(this.#playback.shown.scenario, input, text), (each) =>
      this.#ifAllowed(each),
    )
    element("wrong").textContent = Result.isFailure(changed) ? changed.failure : ""
    if (Result.isFailure(changed)) return
    const starts = changed.success.faults.slice(input.faults.length).map(({ at }) => Math.max(0, at - leadMicros))
    this.#playback.change(changed.success, starts.length === 0 ? this.#playback.shown.from : Math.min(...starts))
    scrollTo(0, 0)
  }
}
