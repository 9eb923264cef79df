/** A leaderboard: a sorted set of players, maintained from the change feed of scores. */
import * as Effect from "effect/Effect"
import { client, memory, serve } from "#simulator/kit"
import { followFeed } from "./database.ts"
import { Database, Leaderboard, playerOf, type Row } from "./messages.ts"

interface Standing {
  readonly player: number
  readonly score: number
}

export const formatStanding = ({ player, score }: Standing): string => `player ${player} has ${score}`

/** The players, by rank. */
export const Board = memory<number, Standing, string>("board", formatStanding)

/** Higher scores rank first. Ties go to the lower player number. */
const isAhead = (a: Standing, b: Standing): boolean => a.score > b.score || (a.score === b.score && a.player < b.player)

/** Returns the board with the player moved to the correct rank. */
const withStanding = (board: readonly Standing[], standing: Standing): readonly Standing[] => {
  const others = board.filter(({ player }) => player !== standing.player)
  const index = others.findIndex((other) => isAhead(standing, other))
  return others.toSpliced(index < 0 ? others.length : index, 0, standing)
}

const rebuildIntervalMillis = 500
const rebuildMillis = 50

export const leaderboard = ({ design }: { readonly design: { readonly leaderboard: "incremental" | "replace" } }) =>
  serve(
    Leaderboard,
    Effect.gen(function* () {
      const board = yield* Board
      const apply = (key: string, { value }: Row) => {
        const player = playerOf(key)
        if (player === undefined) return
        for (const [index, standing] of withStanding([...board.values()], { player, score: value }).entries())
          if (board.get(index + 1) !== standing) board.set(index + 1, standing)
      }
      const feed = yield* followFeed(0, apply)
      const { changes } = client(Database, "db")
      // A rebuild overwrites the changes that the feed delivers while it runs.
      const rebuild = Effect.gen(function* () {
        const { rows } = yield* changes({ since: 0 })
        yield* Effect.sleep(rebuildMillis)
        board.clear()
        for (const [key, row] of rows) apply(key, row)
      })
      if (design.leaderboard === "replace")
        yield* Effect.forkScoped(
          Effect.forever(Effect.andThen(Effect.sleep(rebuildIntervalMillis), Effect.ignore(rebuild))),
        )
      return {
        top: () =>
          Effect.sync(() => ({ players: Array.from(board.values(), ({ player }) => player), asOf: feed.position() })),
      }
    }),
  )
