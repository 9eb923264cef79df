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
    const canvas = Canvas.floating(talkSize.columns, talkSize.rows + talkSize.spoken)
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

const screen = (of = controller, { columns, rows } = size) => frameOf(of, columns, rows, Canvas.floating(columns, rows))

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

/** Advances a UI until its card has been computed. This takes no time in the animation. */
const finishCard = (of: Controller): void => {
  while (of.scene().cardMillis !== undefined) of.frame(40)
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
hold(1200)
finishCard(controller)
hold(9000)
save("2-broken.svg", screen())
press("{", "2")
save("3-looking-back.svg", screen())
press("2", "E", "d")
hold(1800)
press("enter")
wait(4400)
save("4-survived.svg", screen())
hold(2600)
save("first-minute.svg", film)

save("talk.svg", recordTalk())
save("search.svg", recordSearch())

// At this time, a third of the lost region's users have failed over, and the rest are still routed to it.
const world = controllerAt("geodns/region-lost", 171_000_000)
save("world.svg", screen(world))

/** Runs a scenario until `isSeen` is true, and then waits for the card of any violation. */
const until = (name: string, isSeen: (controller: Controller) => boolean): Controller => {
  const watched = controllerAt(name)
  watched.press("space")
  while (!isSeen(watched)) watched.frame(20)
  finishCard(watched)
  return watched
}
const hasViolation = (watched: Controller): boolean => watched.scene().violation !== undefined

// One screenshot for each of several other failures.
const others = {
  "a-partition.svg": until("replication/split-brain", ({ session }) => session.view.activeFaults.length > 0),
  "keys-that-move.svg": until("ring/join-under-load", (watched) => screen(watched).toString().includes("moved keys")),
  "missing-money.svg": until("ring/transfer", hasViolation),
  "a-deadlock.svg": until("row-locks/deadlock", ({ session }) => session.at > 900_000),
  "two-active-regions.svg": until("geodns/split-brain", hasViolation),
}
for (const [name, watched] of Object.entries(others)) save(name, screen(watched))
const beside = controllerAt("replication/lost-write")
beside.press("space")
for (let frame = 0; frame < 40; frame++) beside.frame(40)
beside.press("x")
while (!hasViolation(beside)) beside.frame(40)
for (const key of ["d", "enter"]) {
  beside.press(key)
  while (beside.session.mode === "working") beside.frame(40)
}
for (let frame = 0; frame < 200; frame++) beside.frame(40)
save("two-designs.svg", screen(beside))

// At this time, a few orders are complete and one is in progress.
const shop = controllerAt("shop/end-to-end", 6_400_000)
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

pressAndWait("2")
seek("up", /▸.*: placed in ap-southeast/)
pressAndWait("r")
save("an-order.svg", screen(walk, wide))
pressAndWait("escape", "1")
screen(walk, wide)
pressAndWait("right", "up", "right", "up", "shift+down", "f")
seek("escape", /faults for events\.store→events\.p1/)
pressAndWait("u", "end", "space")
while (walk.session.playing) walk.frame(40)
while (walk.moving) walk.frame(40)
save("an-order-spoiled.svg", screen(walk, wide))
pressAndWait("tab", "d")
seek("down", /▸ page=same-session/)
pressAndWait("enter")
for (let frame = 0; frame < 50; frame++) walk.frame(40)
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
