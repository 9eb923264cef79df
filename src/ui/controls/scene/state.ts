/** The state of the controller, as a scene reads it, and the offers that both the board and the key bar make. */
import type { Size } from "../../terminal/canvas.ts"
import type { Commands } from "../commands.ts"
import type { Focus } from "../focus.ts"
import type { Pager } from "../pager.ts"
import type { CardDisplay } from "../playback/card-display.ts"
import type { Follower } from "../playback/request-follower.ts"
import type { Tour } from "../tour/tour.ts"
import type { TracePanelState } from "../trace-list.ts"

export interface ControllerState {
  readonly controller: Commands & {
    readonly focus: Focus
    readonly pager: Pager
    readonly tracePanel: TracePanelState
    readonly tour: Tour | undefined
    readonly hasDialog: boolean
    readonly isAtStop: boolean
  }
  readonly card: CardDisplay
  readonly follower: Follower
  readonly size: Size
  /** The factor on the speed that the user has selected. */
  readonly speed: number
  /** The wall time, in milliseconds. */
  readonly wall: number
  readonly notice: string | undefined
  /** Whether playback has paused at the end of the run. */
  readonly isOver: boolean
  /** Whether a counterexample has passed. */
  readonly isFixConfirmed: boolean
  /** What Esc does within the screen, if anything. */
  readonly escapeLabel: string | undefined
}

/** The concept of the next scenario, once this one has stopped at its end, at a violation or on its card. */
export const offeredNext = ({ controller, card, isOver }: ControllerState): string | undefined => {
  const { session, player, options } = controller
  const end = player.stops.at(-1)?.at ?? session.violations[0]?.at ?? session.scriptEnd
  const hasEnded = isOver || card.shown !== undefined || (!player.isPlaying && session.at >= end)
  return hasEnded ? options.navigation?.next?.concept : undefined
}

/** A search tests a confirmed fix on other inputs. */
export const offersSearch = ({ controller, isFixConfirmed }: ControllerState): boolean =>
  isFixConfirmed && controller.options.navigation !== undefined
