// @module-tag slow
/** Tests of the growing-site game, played with the right remedies and with three wrong strategies. */
import { beforeEach, describe, expect, it } from "vitest"
import { run, type Scenario } from "#run"
import { scenarios } from "#scenarios"
import { Game, gameFaults } from "../../../src/ui/growing/game.ts"
import { paintGrowing } from "../../../src/ui/growing/paint.ts"
import { GamePlayer } from "../../../src/ui/growing/player.ts"
import type { Remedy } from "../../../src/ui/growing/remedies.ts"
import { symptomText } from "../../../src/ui/growing/text.ts"
import { Canvas } from "../../../src/ui/terminal/canvas.ts"

const scenario = scenarios.find(({ name }) => name === "site/growing-up") as Scenario

/** Advances until a day fails or the game ends. */
const playUntilChoice = (game: Game): void => {
  do game.proceed()
  while (game.step === "play")
}

/** Builds remedies in a fixed order, regardless of the symptoms, until the site lasts. */
const playedBy = (order: readonly Remedy[]): Game => {
  const game = new Game(scenario)
  playUntilChoice(game)
  for (const remedy of order) {
    if (game.step === "end") break
    game.build(remedy)
    playUntilChoice(game)
  }
  return game
}

describe("the growing site", () => {
  it("lasts 12 days if each symptom gets its remedy", { tags: "thorough" }, () => {
    const game = playedBy(["index", "servers", "rolling", "cdn", "queue", "cache", "pooler", "shards", "regions"])
    expect(game.step).toBe("end")
    expect(game.wastedRemedies).toBe(0)
    expect(
      [...game.failedDays].map(
        ([
          day,
          {
            day: { worst },
            ended,
          },
        ]) => [day, worst.cause, ended],
      ),
    ).toEqual([
      [3, "searches", "index"],
      [4, "pages", "servers"],
      [5, "releases", "rolling"],
      [6, "images", "cdn"],
      [7, "emails", "queue"],
      [8, "queries", "cache"],
      [9, "connections", "pooler"],
      [10, "commits", "shards"],
      [11, "power", "regions"],
    ])
  })

  it.each<[string, number, readonly Remedy[]]>([
    ["a cache", 6, ["cache", "replicas", "cdn", "servers", "regions", "queue", "shards", "index", "pooler", "rolling"]],
    [
      "a second region",
      6,
      ["regions", "shards", "replicas", "cores", "pooler", "cache", "queue", "cdn", "rolling", "servers", "index"],
    ],
    [
      "a larger machine",
      6,
      ["index", "cores", "servers", "replicas", "pooler", "rolling", "queue", "cache", "shards", "regions", "cdn"],
    ],
  ])(
    "also lasts if the player starts with %s, and %i remedies gain no day",
    { tags: "thorough" },
    (_, inVain, order) => {
      const game = playedBy(order)
      expect(game.step).toBe("end")
      expect(game.wastedRemedies).toBe(inVain)
    },
  )

  it("accepts a fault at any hour, heals it, and produces a replayable result", () => {
    const game = playedBy(["index"])
    const before = game.attempts.at(-1)?.end
    game.inject(gameFaults[0] as (typeof gameFaults)[number], { day: 2, hour: 9 })
    playUntilChoice(game)
    expect(game.today).toMatchObject({ day: 2, isFailed: true, worst: { cause: "power", hour: 9 } })
    const { input, digest } = game.end()
    expect(run(scenario, input).digest).toBe(digest)
    game.heal()
    playUntilChoice(game)
    expect(game.today).toEqual(before)
  })

  it("undoes the last remedy and reruns the same days", () => {
    const game = playedBy(["index"])
    const before = game.attempts.map(({ end }) => end)
    game.undo()
    playUntilChoice(game)
    expect(game.built).toEqual([])
    expect(game.attempts.at(-1)?.end).toEqual(before[0])
  })
})

describe("the game's UI", () => {
  let player: GamePlayer
  beforeEach(() => {
    player = new GamePlayer(new Game(scenario), scenarios)
  })
  const seen = (columns: number, rows: number): string => {
    const canvas = new Canvas(columns, rows)
    paintGrowing(canvas, player.scene(true))
    return canvas.toString()
  }

  it("describes the symptom without naming the remedy", () => {
    expect(seen(80, 24)).toContain("How many days will the site last?")
    playUntilChoice(player.game)
    for (const [columns, rows] of [
      [80, 24],
      [120, 40],
    ] as const)
      expect(seen(columns, rows)).toMatch(
        /✗ Day 3, \d+:00: \d+ requests slow or failed\.\n A page renders in \d+ ms\. A search takes/,
      )
  })

  it("describes the effect of a remedy that did not help", () => {
    playUntilChoice(player.game)
    player.press("j")
    playUntilChoice(player.game)
    expect(seen(80, 24)).toMatch(/% of the pages were cache hits\. A search still takes \d+ ms\./)
  })

  it("opens the scenario that simulates the symptom in detail", () => {
    playUntilChoice(player.game)
    player.press("e")
    expect(player.exit).toMatchObject({ name: "web/slow-query" })
  })

  it("links only to scenarios that exist", () => {
    const named = Object.values(symptomText).flatMap((words) => words.scenarios)
    expect(named.filter((name) => !scenarios.some((each) => each.name === name))).toEqual([])
  })
})
