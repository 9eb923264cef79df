/**
 * The talk of ten minutes, as an audience sees it who needs no time to vote: with what the speaker says below, and a hand that presses the
 * keys that are asked for.
 */
import { parseTalk, tenMinutes } from "#cli"
import type { Frame } from "#export"
import { lessons, Played } from "#lessons"
import { scenarios } from "#scenarios"
import { Presenter } from "#ui/headless"
import { Canvas } from "#ui/terminal"

/** As many columns and rows as a talk is laid out for, and two rows for the speaker. */
const talkSize = { columns: 80, rows: 24, spoken: 2 }
/** Milliseconds between two frames, for which something is read that stands still, and that anything moves for at most. */
const frameMillis = 250
const readingMillis = 4500
const maxAnimationMillis = 24_000

/** What the audience asks for, one thing after the other, by the line of the beat. */
const keysOf: Readonly<Record<string, readonly string[]>> = { "2 predict": ["b", "y"], "2 break": ["hhh"] }

export const recordTalk = (): readonly Frame[] => {
  const parsed = parseTalk(tenMinutes, lessons, scenarios)
  if (parsed._tag === "Failure") throw new Error(parsed.failure)
  const beats = parsed.success
  let now = 0
  const begins = (nth: number): void => {
    now = nth
  }
  const presenter = new Presenter({ beats, scenarios, played: new Played(scenarios), begins })
  const film: Frame[] = []
  const show = (millis: number): void => {
    const canvas = Canvas.floating(talkSize.columns, talkSize.rows + talkSize.spoken)
    presenter.paint(canvas.within({ x: 0, y: 0, width: talkSize.columns, height: talkSize.rows }))
    canvas.text(1, talkSize.rows + 1, `“${beats[now]?.note}”`, "strong", talkSize.columns - 2)
    film.push({ canvas, millis })
  }
  /** Lets time go by until nothing moves any more, and then lets people read. */
  const play = (): void => {
    for (let millis = 0; millis < maxAnimationMillis; millis += frameMillis) {
      while (presenter.work()) {}
      if (!presenter.frame(frameMillis)) break
      show(frameMillis)
    }
    show(readingMillis)
  }
  for (let nth = -1; nth < now; presenter.press("space")) {
    nth = now
    play()
    for (const keys of keysOf[beats[now]?.line ?? ""] ?? []) {
      for (const key of keys) presenter.press(key)
      play()
    }
  }
  return film
}
