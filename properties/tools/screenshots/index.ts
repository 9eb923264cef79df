/**
 * `npm run record` renders the screenshots and animations in demos/guide/pictures from real UI sessions. The main one is the first minute: a
 * running cluster, a violated invariant, its card, and a design that survives it.
 */
import { mkdirSync, writeFileSync } from "node:fs"
import { type Frame, renderSvg } from "#export"
import type { Design } from "#kit"
import { LessonRunner, lessons, noProgress } from "#lessons"
import { scenarios } from "#scenarios"
import { Canvas } from "#ui/terminal"
import { parseTalk, tenMinutes } from "../../../src/cli/lesson/talk.ts"
import { Controller } from "../../../src/ui/controls/controller.ts"
import { Game } from "../../../src/ui/growing/game.ts"
import { Player } from "../../../src/ui/growing/player.ts"
import { Guide } from "../../../src/ui/lesson/guide.ts"
import { Presenter } from "../../../src/ui/lesson/presenter.ts"
import { Session } from "../../../src/ui/session/session.ts"
import { frameOf, growingFrameOf, lessonFrameOf } from "../headless.ts"
import { recordSearch } from "./search.ts"

/** The size that a talk is laid out for, plus 2 rows for the speaker's notes. */
const talkSize = { columns: 80, rows: 24, spoken: 2 }
/** In milliseconds: the time between frames, the time to read a still screen, and the longest animation. */
const talkFrameMillis = 250
const readingMillis = 4500
const maxAnimationMillis = 24_000

/** With a clock that never advances, views and cards are computed within one frame. */
const stoppedClock = () => 0

/** The keys to press during each slide, by the slide's line in the talk file. */
const keysOf: Readonly<Record<string, readonly string[]>> = { "async-replication predict": ["b"] }

/** Records the built-in 10-minute talk as an animation, with the speaker's notes below the screen and no pauses for voting. */
const recordTalk = (): readonly Frame[] => {
  const parsed = parseTalk(tenMinutes, lessons, scenarios)
  if (parsed._tag === "Failure") throw new Error(parsed.failure)
  const beats = parsed.success
  let now = 0
  const begins = (nth: number): void => {
    now = nth
  }
  const presenter = new Presenter({
    beats,
    scenarios,
    runner: new LessonRunner(scenarios),
    begins,
    live: { now: stoppedClock, wake: () => {} },
  })
  const film: Frame[] = []
  const show = (millis: number): void => {
    const canvas = new Canvas(talkSize.columns, talkSize.rows + talkSize.spoken)
    presenter.paint(canvas.within({ x: 0, y: 0, width: talkSize.columns, height: talkSize.rows }))
    canvas.text(1, talkSize.rows + 1, `“${beats[now]?.note}”`, "strong", talkSize.columns - 2)
    film.push({ canvas, millis })
  }
  /** Records frames until the animation ends, and then holds the last one for reading. */
  const record = (): void => {
    for (let millis = 0; millis < maxAnimationMillis; millis += talkFrameMillis) {
      while (presenter.work()) {}
      if (!presenter.frame(talkFrameMillis)) break
      show(talkFrameMillis)
    }
    show(readingMillis)
  }
  for (let nth = -1; nth < now; presenter.press("space")) {
    nth = now
    record()
    for (const keys of keysOf[beats[now]?.line ?? ""] ?? []) {
      for (const key of keys) presenter.press(key)
      record()
    }
  }
  return film
}

const folder = new URL("../../../demos/guide/pictures/", import.meta.url)
const size = { columns: 120, rows: 40 }

/** The time between animation frames. It is long because each frame adds to the file size. */
const frameMillis = 200

/** A UI controller for a scenario, positioned at `at` microseconds or at the scenario's opening. */
const controllerAt = (name: string, at?: number, design: Design = {}): Controller => {
  const scenario = scenarios.find((each) => each.name === name)
  if (scenario === undefined) throw new Error(`The catalogue has lost ${name}.`)
  return new Controller({
    session: new Session(scenario, { design }),
    scenarios,
    now: stoppedClock,
    ...(at === undefined ? {} : { at }),
  })
}

const controller = controllerAt("replication/lost-write")
const film: Frame[] = []

const screen = (of = controller, { columns, rows } = size) => frameOf(of, columns, rows)

/** Advances the UI by `millis` of wall-clock time, and records the frames. */
const wait = (millis: number): void => {
  for (let passed = 0; passed < millis; passed += frameMillis) {
    film.push({ canvas: screen(), millis: frameMillis })
    for (let frame = 0; frame < frameMillis; frame += 40) controller.frame(40)
  }
}

/** Presses keys in order. Any re-execution that they cause takes no time in the animation. */
const press = (...keys: readonly string[]): void => {
  for (const key of keys) {
    controller.press(key)
    while (controller.session.mode === "working") controller.frame(40)
  }
}

/** Advances a UI until it stands still, at a step or on a card. This takes no time in the animation. */
const settle = (of: Controller): void => {
  while (of.moving) of.frame(40)
}

/** Records a still frame that lasts `millis`. */
const hold = (millis: number): void => {
  film.push({ canvas: screen(), millis })
}

mkdirSync(folder, { recursive: true })
const save = (name: string, shown: Canvas | readonly Frame[]): void => {
  const svg = renderSvg(shown instanceof Canvas ? [{ canvas: shown, millis: 0 }] : shown, "snowglobe")
  writeFileSync(new URL(name, folder), svg)
  process.stdout.write(`demos/guide/pictures/${name}  ${Math.round(svg.length / 1000)} kB\n`)
}

/** A lesson, after a wrong answer. */
const lesson = lessons.find(({ name }) => name === "async-replication")
if (lesson === undefined) throw new Error("There is no lesson async-replication.")
const guide = new Guide({
  lesson,
  number: lessons.indexOf(lesson) + 1,
  runner: new LessonRunner(scenarios),
  scenarios,
  notes: noProgress,
  keep: () => {},
  share: () => "",
  now: stoppedClock,
})
guide.press("space")
guide.press("a")
while (guide.frame(100)) {}
save("lesson.svg", lessonFrameOf(guide, size.columns, size.rows))

press("space")
wait(1600)
save("1-running.svg", screen())
press("x")
while (controller.scene().violation === undefined) wait(frameMillis)
hold(2000)
settle(controller)
hold(9000)
save("2-broken.svg", screen())
press("d")
hold(1800)
press("enter")
while (controller.moving) wait(frameMillis)
save("4-survived.svg", screen())
hold(5000)
save("first-minute.svg", film)

save("talk.svg", recordTalk())
save("search.svg", recordSearch())

// At this time, a third of the lost region's users have failed over, and the rest are still routed to it.
const world = controllerAt("geodns/region-lost", 171_000_000)
save("world.svg", screen(world))

/** Runs a scenario to a step of its card, or to the card after the last one. */
const atStep = (name: string, step: number): Controller => {
  const watched = controllerAt(name)
  for (let steps = 0; steps < step; steps++) {
    watched.press("space")
    settle(watched)
  }
  return watched
}

// One screenshot for each of several other failures.
const others = {
  "a-partition.svg": atStep("replication/split-brain", 2),
  "keys-that-move.svg": atStep("ring/join-under-load", 1),
  "missing-money.svg": atStep("ring/transfer", 4),
  "a-deadlock.svg": atStep("row-locks/deadlock", 3),
  "two-active-regions.svg": atStep("geodns/split-brain", 4),
}
for (const [name, watched] of Object.entries(others)) save(name, screen(watched))

// At this time, a few orders are complete and one is in progress.
const shop = controllerAt("shop/end-to-end", 6_400_000)
shop.page = "board"
save("whole-shop.svg", screen(shop, { columns: 200, rows: 60 }))

// Follow one order. Then stop the events to the projection, so that the confirmation page is stale.
const walk = controllerAt("shop/end-to-end", 6_200_000, { page: "other-session" })
const wide = { columns: 160, rows: 48 }

/** Presses a key until the screen matches `pattern`. Throws after 300 presses. */
const seek = (key: string, pattern: RegExp): void => {
  for (let times = 0; times < 300; times++) {
    if (pattern.test(screen(walk, wide).toString())) return
    walk.press(key)
  }
  throw new Error(`Nothing says ${pattern}.`)
}

/** Presses keys, and waits after each until the session has finished re-executing. */
const pressAndWait = (...keys: readonly string[]): void => {
  for (const key of keys) {
    walk.press(key)
    while (walk.session.mode === "working") walk.frame(40)
  }
}

seek("tab", /╭ trace/)
seek("up", /▸.*: placed in ap-southeast/)
pressAndWait("v")
save("an-order.svg", screen(walk, wide))
walk.select("events.store")
pressAndWait("escape", "escape", ..."fi/events.p1", "enter", "u", "space")
while (walk.scene().card === undefined) {
  if (!walk.moving) walk.press("space")
  walk.frame(40)
}
save("an-order-spoiled.svg", screen(walk, wide))
pressAndWait("enter")
settle(walk)
save("an-order-kept.svg", screen(walk, wide))

// The growing site after 4 decisions, showing the fifth symptom.
const growing = scenarios.find(({ name }) => name === "site/growing-up")
if (growing === undefined) throw new Error("The catalogue has lost site/growing-up.")
const player = new Player(new Game(growing), scenarios)
for (const key of ["space", "a", "c", "d", "g"]) {
  player.press(key)
  while (player.game.step === "play") player.game.proceed()
}
save("growing-site.svg", growingFrameOf(player, 80, 24))
