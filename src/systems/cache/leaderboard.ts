/** A leaderboard: a sorted set of players, maintained from the change feed of scores. */
import * as Effect from "effect/Effect"
import { client, memory, serve } from "#kit"
import { follow } from "./database.ts"
import type { NodeSelf } from "./design.ts"
import { Database, Leaderboard, playerOf, type Row } from "./protocol.ts"

interface Ranked {
  readonly player: number
  readonly score: number
}

/** Higher scores rank first. Ties go to the lower player number. */
const isAhead = (one: Ranked, other: Ranked): boolean =>
  one.score > other.score || (one.score === other.score && one.player < other.player)

/** Returns the board with the player moved to the correct rank. */
const ranked = (board: readonly Ranked[], its: Ranked): readonly Ranked[] => {
  const others = board.filter(({ player }) => player !== its.player)
  const place = others.findIndex((other) => isAhead(its, other))
  return others.toSpliced(place < 0 ? others.length : place, 0, its)
}

/** The interval and the duration of a full rebuild, in milliseconds. */
const replaceEvery = 500
const replaceTakes = 50

export const leaderboard = ({ design }: NodeSelf) =>
  serve(
    Leaderboard,
    Effect.gen(function* () {
      /** The players, by rank. */
      const board = yield* memory<number, Ranked>("board", ({ player, score }) => `player ${player} has ${score}`)
      const add = (key: string, { value }: Row) => {
        const player = playerOf(key)
        if (player === undefined) return
        for (const [nth, its] of ranked([...board.values()], { player, score: value }).entries())
          if (board.get(nth + 1) !== its) board.set(nth + 1, its)
      }
      const follower = yield* follow(0, add)
      const { changes } = client(Database, "db")
      const replace = Effect.gen(function* () {
        const { rows } = yield* changes({ since: 0 })
        yield* Effect.sleep(replaceTakes)
        board.clear()
        for (const [key, row] of rows) add(key, row)
      })
      if (design.leaderboard === "replace")
        yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep(replaceEvery), Effect.ignore(replace))))
      return {
        top: () =>
          Effect.sync(() => ({ players: Array.from(board.values(), ({ player }) => player), at: follower.at() })),
      }
    }),
  )
