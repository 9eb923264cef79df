/** A key acts on what the screen shows, and the screen offers only keys that act. */
import * as Result from "effect/Result"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type LessonStep, lessons, noProgress } from "#lessons"
import { scenarioNamed, scenarios } from "#systems"
import { searchInSteps } from "../../src/cli/talk/search-in-steps.ts"
import { parseTalk } from "../../src/cli/talk/talk-file.ts"
import { tenMinutes } from "../../src/cli/talk/ten-minutes.ts"
import type { NavigatorOptions } from "../../src/ui/navigator.ts"
import { TopScreen } from "../../src/ui/screens/top.tsx"
import { isThorough, runs } from "../support/thorough/scale.ts"
import { canvasOf } from "../tools/ink-frame.ts"
import { toLesson, toRun, toSystem, User } from "./user.ts"

const inRun = () => new User(toRun("replication/lost-write"))
const inTalk = () => new User({ _tag: "talk" })
const inRunOfTalk = () => inTalk().does("space space")
/** In CI, most tests have a talk that shows replication, whose runs open much sooner than the cluster's. */
const lightTalk = tenMinutes
  .replace("run cluster/region-lost", "run replication/failover")
  .replace("run cluster/lost-order", "run replication/lost-write")
const slides = Result.getOrThrow(parseTalk(isThorough ? tenMinutes : lightTalk, lessons, scenarios))
const lastSlides = slides.slice(-2)
const inRunOfLightTalk = () =>
  new User({ _tag: "talk" }, { talk: () => ({ slides, begins: () => {} }) }).does("space space")
const atEndOfTalk = () =>
  new User({ _tag: "talk" }, { talk: () => ({ slides: lastSlides, begins: () => {} }) }).does("n")
const inLesson = (name: string, next: LessonStep) =>
  new User(toLesson(name), { notesOf: () => ({ ...noProgress, next }) })

describe("each key in the key bar changes the screen", () => {
  /** These keys move in a list or in time, and may already be at its end. */
  const movements = ["↑↓", "←→", ",", ".", "r"]
  const names: Readonly<Record<string, string>> = { esc: "escape", "←": "left", "1-5": "3", any: "j" }

  /** The keys at the start of each entry, such as `a b c answer`. Quitting would end the walk. */
  const offeredBy = (screen: string): readonly string[] =>
    screen
      .slice(screen.lastIndexOf("\n"))
      .trim()
      .split(/ {2,}| · /)
      .flatMap((entry) => /^(?:(?:\S|space|enter|esc|tab|1-5|any) )+/.exec(entry)?.[0].trim().split(" ") ?? [])
      .filter((key) => key !== "q" && !movements.includes(key))
      .map((key) => names[key] ?? key)

  const step = fc.record({
    detour: fc.constantFrom("", "", "0.5s", "4s", "4s", "tab", "down", "left", "x", "space"),
    choice: fc.noBias(fc.nat(999)),
  })

  it.each<readonly [string, () => User]>([
    ["a scenario", inRun],
    ["a system that is used by hand", () => new User(toSystem("dynamo"))],
    ["the first minute", () => new User(toRun("cluster/first-minute"))],
    ["a question", () => new User(toLesson("quorums"))],
    ["a challenge", () => inLesson("quorums", "break it")],
    ["a puzzle", () => inLesson("consistent-hashing", "break it")],
    ["a repair", () => inLesson("quorums", "repair it")],
    ["the talk", inRunOfLightTalk],
    ["the talk, after a fault of the speaker", () => inRunOfLightTalk().does("down x 1s")],
  ])("in %s", (_, open) =>
    fc.assert(
      fc.property(fc.array(step, { minLength: 12, maxLength: 12 }), (steps) => {
        const user = open()
        let script = ""
        for (const { detour, choice } of steps) {
          const before = user.does(detour).screen
          const offered = offeredBy(before)
          const key = offered[choice % offered.length] ?? expect.fail(before)
          script += ` ${detour}`
          // The searches of this user never finish a run, so they have nothing to skip.
          if (user.navigator.top?._tag === "search") return
          if (user.does(key).screen === before) {
            // A key may change only the speed, which takes a while to show.
            expect(user.does("1s").screen, `${key} after${script}\n${before}`).not.toBe(
              open().does(`${script} 1s`).screen,
            )
            return
          }
          script += ` ${key}`
          if (user.navigator.top !== undefined) continue
          user.does("b")
          script += " b"
        }
      }),
      { numRuns: runs(3), endOnFailure: true },
    ),
  )
})

describe("the key bar", () => {
  it("offers to draw a request only for an event that a request has caused", () => {
    const selecting = (text: string) => inRun().does(`trace / ${[...text].join(" ")} enter`)
    expect(selecting("starts").keyBar).toMatch(/enter details(?!.*v draw)/)
    expect(selecting("write").keyBar).toContain("v draw request")
  })

  it("shows all events on a, also from a filter", () => {
    expect(inRun().does("trace / n 1 enter a").screen).toBe(inRun().does("trace a").screen)
  })

  it("offers only Esc in a menu whose filter matches nothing", () => {
    expect(inRun().does("d / z z z").keyBar.trim()).toBe("esc clear")
  })

  it("turns from the board to the trace if the run proves to have no view", () => {
    expect(inLesson("quorums", "repair it").does("b 4s tab").screen).toContain("╭ trace")
  })
})

describe("no key discards an action of the user without a word", () => {
  const keys = fc.constantFrom(..."x x c h w left left , r space enter d 1s 3s".split(" "))

  /** The session on the screen, if there is one. */
  const actionsOf = ({ navigator }: User) => navigator.lastRun?.session.actions ?? []

  it.each<readonly [string, () => User]>([
    ["a scenario", inRun],
    ["a system that is used by hand", () => new User(toSystem("dynamo"))],
  ])("in %s", (_, open) =>
    fc.assert(
      fc.property(fc.array(keys, { minLength: 10, maxLength: 14 }), (script) => {
        const user = open()
        for (const key of script) {
          const before = actionsOf(user)
          const displayedAt = user.navigator.lastRun?.session.at ?? 0
          const after = actionsOf(user.does(key))
          const lost = before.filter(({ _tag, at }) => !after.some((each) => each._tag === _tag && each.at === at))
          // A fault that ends at its start is removed. After a rewind, the notice counts only the later actions.
          const counts = [lost.length, before.filter(({ at }) => at > displayedAt).length]
          if (lost.length > 0)
            expect(user.screen).toMatch(new RegExp(`your (${counts.join("|")}) (later )?action|No time has passed`))
        }
      }),
      { numRuns: runs(4), endOnFailure: true, examples: [["x 1s h 1s left left left c 1s r".split(" ")]] },
    ),
  )

  it("in the talk", () => expect(inRunOfLightTalk().does("down x 0.5s r").screen).toMatch(/without your \d+ action/))
})

it("space continues from a card that the user has opened after the last step", () => {
  const user = new User(toRun("replication/two-of-five"))
  while (!user.keyBar.includes("enter why")) user.does("space wait")
  expect(user.does("enter").keyBar).toContain("esc close")
  expect(user.does("space 1s").keyBar).not.toContain("esc close")
})

describe("text", () => {
  const texts = fc.array(fc.constantFrom(..."qrsxdnabc.?:/1", "space"), { minLength: 4, maxLength: 10 })

  it.each<readonly [string, () => User]>([
    ["the commands, while an invariant is violated", () => inRun().does("x :")],
    ["the trace, while an invariant is violated", () => inRun().does("x trace /")],
    [
      "the trace, while a script reaches its card",
      () => new User(toRun("dynamo/stale-read")).does("space wait space wait space trace /"),
    ],
    ["the faults of a challenge", () => inLesson("quorums", "break it").does("f /")],
    ["the designs in the talk", () => inRunOfLightTalk().does("d /")],
    ["the trace in the talk", () => inRunOfLightTalk().does("trace /")],
    ["the home screen", () => new User("lessons").does("/")],
  ])("stays in the filter of %s", (_, open) =>
    fc.assert(
      fc.property(texts, texts, (typed, pasted) => {
        const user = open().does(`q ${typed.join(" 3s ")}`)
        user.navigator.paste(pasted)
        expect(user.navigator.hasQuit).toBe(false)
        expect(user.screen).toContain(`q${[...typed, ...pasted].join("").replaceAll("space", " ")}█`)
        expect(user.keyBar).not.toMatch(/q quit|space continue/)
      }),
      { numRuns: runs(2), endOnFailure: true },
    ),
  )

  it.each<readonly [string, () => User]>([
    ["a board", inRun],
    ["a menu with shortcuts", () => inRun().does("f")],
    ["a question", () => inLesson("quorums", "predict")],
    ["the talk", inTalk],
    ["the home screen", () => new User("lessons")],
  ])("that is pasted on %s does nothing", (_, open) => {
    const user = open()
    const before = user.screen
    return fc.assert(
      fc.property(texts, (pasted) => {
        user.navigator.paste(pasted)
        expect([user.screen, user.navigator.hasQuit]).toEqual([before, false])
      }),
      { numRuns: runs(5), endOnFailure: true },
    )
  })
})

describe("s", () => {
  const search: NavigatorOptions["search"] = (playback) => {
    Array.from(searchInSteps(playback, 12))
    return () => {}
  }

  it("finds the violation that the parameters of a scenario cause, and names them", () => {
    expect(new User(toRun("dynamo/stale-read"), { search }).does("s end end").screen).toMatch(
      /COUNTEREXAMPLE.* r=1 w=1/,
    )
  })

  it("searches the storm of a quiet system, until the user sets parameters", () => {
    expect(new User(toSystem("dynamo")).does("s").screen).toContain("dynamo/storm")
    const { screen } = new User(toSystem("dynamo"), { search }).does("d p down down 1 down 1 enter s end end")
    expect(screen).toMatch(/COUNTEREXAMPLE.* r=1 w=1/)
    expect(screen, "no lane of a counterexample is empty").not.toMatch(/^│ \w+ +[─│]+ │$/m)
  })

  it("warns if its runs miss a flaw of the design", () => {
    const onlyScript: NavigatorOptions["search"] = (playback) => {
      Array.from(searchInSteps(playback, 1))
      return () => {}
    }
    const missing = {
      scenario: scenarioNamed("dynamo/by-hand"),
      seed: 1,
      design: { tombstones: "grace-period" },
      first: 0,
    }
    const user = new User({ _tag: "search", search: missing }, { search: onlyScript })
    expect(user.does("end").screen).toContain("WARNING  The design is declared to violate")
  })

  it("keeps the parameters of a recorded run", () => {
    const scenario = scenarioNamed("dynamo/by-hand")
    const input = { ...scenario.script(1), size: { r: 1, w: 1 } }
    expect(new User({ _tag: "run", scenario, session: { input } }).does("s").screen).toMatch(/SEARCHING.* r=1 w=1/)
  })
})

it("the trace keeps its keys at a violation", () => {
  expect(inRun().does("x trace wait /").screen).toContain("filter: █")
})

it("Esc clears the filter of the trace only on the trace, and leaves the invariants at once", () => {
  const filtered = () => inRun().does("trace / n 1 enter")
  expect(filtered().screen).toContain("filter: n1")
  expect(filtered().does("escape").screen).toBe(inRun().does("trace").screen)
  expect(filtered().does("tab escape").screen).toBe(inRun().screen)
})

it.each<readonly [string, () => User]>([
  ["a scenario", () => new User(toRun("replication/failover"))],
  ["a system that is used by hand", () => new User(toSystem("dynamo")).does("w")],
  ["the first minute", () => new User(toRun("cluster/first-minute")).does("j wait")],
  ["the first minute's outage", () => new User(toRun("cluster/first-minute")).does("j wait x 1s")],
])("at the end of %s, the key bar offers to restart, and not to play", (_, open) => {
  const user = open().does(": e n d enter wait")
  expect(user.keyBar).toContain("r restart")
  expect(user.keyBar).not.toContain("space")
  expect(user.does("r").keyBar).not.toContain("r restart")
})

it.each([
  ["replication/split-brain", "finish, next seed", 2],
  ["replication/failover", "continue", 1],
  ["web/too-many-connections", "continue", 1],
])("the card of %s offers space to %s", (name, label, seedAfterwards) => {
  const user = new User(toRun(name))
  for (let stops = 0; stops < 9 && !user.keyBar.includes("esc close"); stops++) user.does("space wait")
  const wide = canvasOf(TopScreen, { scene: user.navigator.scene(), width: 120, height: 40 }).toString()
  expect(wide.split("\n").at(-1)).toMatch(new RegExp(`space ${label} .*esc close`))
  expect(user.does("space").keyBar).toContain("space pause")
  const { top } = user.does("5s").navigator
  expect(top?._tag === "run" && top.model.session.run.input.seed).toBe(seedAfterwards)
})

it("a narrow key bar keeps the tiers of the quiet cluster, and the selection of a board that plays", () => {
  expect(new User(toSystem("cluster")).keyBar).toContain("1-5 tier")
  expect(new User(toSystem("replication")).does("t x").keyBar).toMatch(/↑↓ select.*x crash.*h heal/)
})

describe("a lesson", () => {
  it("lists only the keys that a question allows", () => {
    const { screen } = inLesson("quorums", "predict").does("?")
    expect(screen).toContain("select a node")
    expect(screen).not.toMatch(/crash, isolate|previous or next|tier|click/)
  })

  it("has no way to change the design of a challenge", () => {
    const user = inLesson("quorums", "break it").does("wait")
    const before = user.screen
    for (const key of ":ds") expect(user.does(key).screen).toBe(before)
  })
})

describe("the talk", () => {
  it.each(["space", "pageup", "escape", "q"])("returns from a blank screen to the same slide on %s", (key) => {
    const user = inTalk().does("space")
    const slide = user.screen
    expect([user.does(`. ${key}`).screen, user.navigator.hasQuit]).toEqual([slide, false])
  })

  it("lists none of a run's keys that it uses itself", () => {
    expect(inRunOfLightTalk().does("?").screen).not.toMatch(/one event back|search|next scenario/)
  })

  const timeOf = ({ screen }: User) => Number(/[‖▸] ([\d.]+) s/.exec(screen)?.[1] ?? expect.fail(screen))

  it("plays on after the speaker's own fault, a pause, and space or h", () => {
    const user = inRunOfTalk().does("down x 2s")
    for (const key of ["space", "h"]) {
      const pausedAt = timeOf(user.does("space"))
      expect(user.keyBar).toMatch(/space play .*n next slide/)
      expect(timeOf(user.does("1s"))).toBe(pausedAt)
      expect(timeOf(user.does(`${key} 2s`)), key).toBeGreaterThan(pausedAt)
      expect(user.screen).toMatch(/cluster\/region-lost.*space pause/s)
    }
  })

  it.each(["n", "pagedown"])("leaves a run with the speaker's fault on %s", (key) => {
    expect(inRunOfLightTalk().does(`down x 2s ${key}`).screen).toContain("An invariant is a rule")
  })

  it("shows its end after the last slide, and returns from there", () => {
    const user = atEndOfTalk()
    const last = user.screen
    expect(user.does("space").keyBar).toContain("space back to the last slide")
    expect(user.does("space").screen).toBe(last)
    expect(user.does("space q").navigator.hasQuit).toBe(true)
  })
})
