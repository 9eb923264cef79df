/// <reference lib="dom" />
/**
 * Plays films in a page, one beside the other on one clock. Runs are played in slices between two frames, so that the page stays alive however
 * long they are.
 */
import { type Film, frameMillis, type Shot } from "#ui/stage"

/** So many events are played at once, and so long in a frame (milliseconds) while somebody watches, or waits. */
const slice = 500
const beside = 8
const waiting = 40
/** So long nobody wonders what goes on, in milliseconds. */
const patience = 300
/** So many frames are enough in advance. */
const ahead = 30

/** Where it goes on: at an instant, where it is told how something broke, or at the end. */
export type Where = number | "story" | "end"

/** Films, and where they go on. */
interface Scene {
  readonly films: readonly Film[]
  readonly at: Where
  /** What comes after this instant stays hidden, in microseconds. */
  readonly until?: number | undefined
}

export class Player {
  readonly #draw: () => void
  #films: readonly Film[] = []
  #lead: Film | undefined
  #next: (Scene & { readonly since: number }) | undefined
  #frame = 0
  #until: number | undefined
  #isPlaying = false
  #isAwake = false
  #since = 0

  /** `draw` shows what is to be seen now. */
  constructor(draw: () => void) {
    this.#draw = draw
  }

  /** What is seen. */
  get films(): readonly Film[] {
    return this.#films
  }

  /** The one that has the clock: in which something breaks, if it does in any. */
  get lead(): Film | undefined {
    return this.#lead
  }

  /** Whether something else will be seen as soon as it is ready. */
  get isChanging(): boolean {
    return this.#next !== undefined
  }

  /** How far that has come for which somebody has waited long enough to wonder; undefined where nobody has. */
  get waits(): number | undefined {
    if (this.#next === undefined || performance.now() < this.#next.since + patience) return undefined
    return Math.min(...this.#next.films.map(({ share }) => share))
  }

  get frame(): number {
    return this.#frame
  }

  get isPlaying(): boolean {
    return this.#isPlaying
  }

  get isAtEnd(): boolean {
    const { isWhole = false } = this.lead?.frames ?? {}
    return (isWhole || this.#isHeld) && this.#frame >= this.last
  }

  /** The last frame that may be seen by now. */
  get last(): number {
    const { count = 1 } = this.lead?.frames ?? {}
    const until = this.#until === undefined ? undefined : this.lead?.frameAt(this.#until)
    return Math.max(0, Math.min(count - 1, until ?? count))
  }

  /** Whether all has been played up to where time stands still. */
  get #isHeld(): boolean {
    return this.#until !== undefined && (this.lead?.now ?? 0) >= this.#until
  }

  get shot(): Shot {
    if (this.#until !== undefined && this.#isHeld && this.#frame >= this.last) return { at: this.#until, rate: 1 }
    return this.lead?.shot(this.#frame) ?? { at: 0, rate: 1 }
  }

  /** Shows other films as soon as they have come so far; until then, one sees what was there. */
  load(scene: Scene): void {
    this.#next = { ...scene, since: performance.now() }
    this.#wake()
  }

  go(frame: number): void {
    this.#frame = Math.max(0, Math.min(this.last, frame))
    this.#draw()
  }

  turn(isPlaying: boolean): void {
    if (isPlaying && this.isAtEnd && this.#next === undefined) this.#frame = 0
    this.#isPlaying = isPlaying
    this.#since = performance.now()
    this.#wake()
    this.#draw()
  }

  #wake(): void {
    if (this.#isAwake) return
    this.#isAwake = true
    requestAnimationFrame(this.#tick)
  }

  readonly #tick = (now: number): void => {
    this.#work()
    this.#change()
    if (this.#isPlaying) this.#play(now)
    this.#draw()
    this.#isAwake = this.#isPlaying || this.#next !== undefined || this.#unfinished.length > 0
    if (this.#isAwake) requestAnimationFrame(this.#tick)
  }

  get #unfinished(): readonly Film[] {
    return (this.#next?.films ?? this.#films).filter(({ result }) => result === undefined)
  }

  #work(): void {
    const { count = 0 } = this.lead?.frames ?? {}
    const isEasy = this.#next === undefined && this.#isPlaying && count > this.#frame + ahead
    const end = performance.now() + (isEasy ? beside : waiting)
    for (let left = this.#unfinished; left.length > 0 && performance.now() < end; left = this.#unfinished) {
      // Those that are behind catch up.
      left.reduce((last, each) => (each.share < last.share ? each : last)).make(slice)
    }
  }

  /** Takes up the other films where they are ready. */
  #change(): void {
    if (this.#next !== undefined) {
      const { films, at, until } = this.#next
      const lead = leadOf(films)
      if (lead === undefined || !isReady(films, lead, at)) return
      this.#next = undefined
      this.#films = films
      this.#lead = lead
      this.#until = until
      const { count, told } = lead.frames
      this.#frame = at === "end" ? count - 1 : at === "story" ? (told < count ? told : 0) : lead.frameAt(at)
      return
    }
    const lead = leadOf(this.#films)
    if (lead === this.#lead || lead === undefined) return
    const { at } = this.shot
    this.#lead = lead
    this.#frame = lead.frameAt(at)
  }

  #play(now: number): void {
    const passed = Math.floor((now - this.#since) / frameMillis)
    if (passed <= 0) return
    // Who was away goes on where they were.
    this.#since = passed > 15 ? now : this.#since + passed * frameMillis
    this.#frame = Math.min(this.last, this.#frame + Math.min(passed, 4))
    if (this.isAtEnd) this.#isPlaying = false
  }
}

const leadOf = (films: readonly Film[]): Film | undefined =>
  films.find(({ broken }) => broken !== undefined) ?? films[0]

/** Whether films can be seen from somewhere on. */
const isReady = (films: readonly Film[], lead: Film, at: Where): boolean => {
  const { count, isWhole } = lead.frames
  return typeof at === "number"
    ? count > 0 && (isWhole || lead.shot(count - 1).at >= at)
    : films.every(({ broken, result }) => broken !== undefined || result !== undefined) && isWhole
}
