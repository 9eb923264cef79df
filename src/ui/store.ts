/**
 * Connects a mutable model to React's `useSyncExternalStore`, and drives it with the frame clock.
 *
 * A model changes only in callbacks of the event loop. React renders in microtasks, where simulated programs cannot await promises.
 */
import { FrameClock } from "./terminal/frame-clock.ts"

/** The state behind a screen. It imports neither Ink nor React, so tests and recordings can drive it at any speed. */
export interface ScreenModel<Scene> {
  /** Everything that the next frame shows. */
  scene(): Scene
  /** Handles a key such as "a", "space" or "shift+left". */
  press(key: string): void
  /** Handles the characters of a paste, by their key names. Only a text field takes them. */
  paste?(keys: readonly string[]): void
  /** Advances by the elapsed wall time. Returning false stops the clock until the next update. */
  frame(wallMillis: number): boolean
  /** Does a few milliseconds of background work, such as reruns for a card. Returns whether any remains. */
  work?(): boolean
  resize?(width: number, height: number): void
  readonly hasQuit: boolean
}

/** Ink lays out and encodes the whole screen for each frame. At this rate, the largest board takes about a third of a core. */
const fps = 12
/** A longer gap between frames, such as after Ctrl+Z, does not skip what was about to be shown. */
const maxFrameMillis = 250

export class Store<Scene> {
  readonly model: ScreenModel<Scene>
  /** Resolves when the model has quit, and rejects when it has thrown. */
  readonly finished: Promise<void>
  readonly #end = Promise.withResolvers<void>()
  readonly #changes: (() => void)[] = []
  readonly #clock = new FrameClock(fps, (wallMillis) => this.#frame(wallMillis))
  #snapshot: { readonly scene: Scene } | undefined
  /** React's callback. Without one, the screen is closed and the model stands still. */
  #listener: (() => void) | undefined
  #worker: NodeJS.Immediate | undefined

  constructor(model: ScreenModel<Scene>) {
    this.model = model
    this.finished = this.#end.promise
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listener = listener
    this.update()
    return () => this.#stop()
  }

  /** It is undefined until the first update. The first frame therefore appears only once the terminal is ready for keys. */
  readonly getSnapshot = (): { readonly scene: Scene } | undefined => this.#snapshot

  /** Applies a change, paints it, and starts the clock. Changes that arrive together share one frame. */
  update(change: () => void = () => {}): void {
    if (this.#changes.push(change) > 1) return
    setImmediate(() => {
      for (const each of this.#changes.splice(0)) this.#guarded(each)
      this.#publish()
      this.#wake()
    })
  }

  /** Every frame is published, including the one that stops the clock. */
  #frame(wallMillis: number): boolean {
    const moves = this.#guarded(() => this.model.frame(Math.min(wallMillis, maxFrameMillis)))
    this.#publish()
    this.#work()
    return moves === true && this.#listener !== undefined
  }

  /** Gives the time between frames to the background work. The event loop reads keys after each slice. */
  #work(): void {
    this.#worker ??= setImmediate(() => {
      this.#worker = undefined
      if (this.#guarded(() => this.model.work?.()) !== true) return
      this.#wake()
      this.#work()
    })
  }

  #wake(): void {
    if (this.#listener !== undefined) this.#clock.wake()
  }

  #publish(): void {
    this.#guarded(() => {
      this.#snapshot = { scene: this.model.scene() }
      this.#listener?.()
    })
  }

  #guarded<A>(act: () => A): A | undefined {
    if (this.#listener === undefined) return undefined
    try {
      const result = act()
      if (!this.model.hasQuit) return result
      this.#end.resolve()
    } catch (error) {
      this.#end.reject(error)
    }
    this.#stop()
    return undefined
  }

  #stop(): void {
    this.#listener = undefined
    this.#clock.stop()
  }
}
