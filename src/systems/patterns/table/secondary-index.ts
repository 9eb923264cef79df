/**
 * A table with a secondary index. The table and its indexes are B-trees (Bayer and McCreight, 1972), of which only the
 * cost is modeled: the number of pages that each request reads or writes.
 */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { journal, recorder, serve } from "#simulator/kit"

// Messages and facts

const person = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 99 }))
const ActionIds = Schema.Array(Schema.String)

/** The client API. */
export const UserActions = RpcGroup.make(
  /** Stores an action of a user. */
  Rpc.make("act", { payload: { person } }),
  /** Returns a user's actions. */
  Rpc.make("find", { payload: { person }, success: ActionIds }),
)

export const Action = Schema.Struct({ id: Schema.String, person })
export const Table = RpcGroup.make(
  Rpc.make("insert", { payload: Action }),
  Rpc.make("select", { payload: { person }, success: ActionIds }),
)
const Actions = journal("/actions", Action)

/** The number of pages that the database read or wrote for one request. */
export const PagesRead = Schema.TaggedStruct("PagesRead", { pages: Schema.Int })
export const PagesWritten = Schema.TaggedStruct("PagesWritten", { id: Schema.String, pages: Schema.Int })

// The cost model

/** Rows in a page of the table, and keys in a page of an index. */
const rowsPerPage = 100
const keysPerPage = 200

/** The time for a sequential and for a random page access, in milliseconds. */
export const pageTime = { sequential: 0.04, random: 0.5 } as const

/** The height of an index over `rows` rows, in pages. */
const heightOf = (rows: number): number => {
  let height = 1
  for (let capacity = keysPerPage; capacity < rows; capacity *= keysPerPage) height++
  return height
}

interface Cost {
  readonly pages: number
  readonly millis: number
}

const randomAccess = (pages: number): Cost => ({ pages, millis: pages * pageTime.random })

/** The cost of a full table scan. */
const scanCost = (rows: number): Cost => {
  const pages = Math.ceil(rows / rowsPerPage)
  return { pages, millis: pages * pageTime.sequential }
}

/** The cost of an index lookup, including the table page that it points to. */
const lookupCost = (rows: number): Cost => randomAccess(heightOf(rows) + 1)

/** The cost of writing `rows` rows to the table and to each index. */
const writeCost = (rows: number, indexes: number): Cost => randomAccess(rows * (1 + indexes))

// The database

/** The number of non-key columns, and the number of counters that `action=eight-counters` updates. */
const columns = 6
export const counters = 8
/** The lag of an asynchronous index, in milliseconds. */
const indexLag = 400

interface Design {
  readonly index: "searched" | "none" | "every-column" | "async"
  readonly action: "append" | "eight-counters"
}

/** The database. Its table starts with `existingRows` rows of other users. */
export const database = (design: Design, existingRows: number) =>
  serve(
    Table,
    Effect.gen(function* () {
      const record = yield* recorder
      const actions = yield* Actions
      const ids = new Set<string>()
      const actionsByUser = new Map<number, string[]>()
      const addToIndex = ({ id, person }: typeof Action.Type): void => {
        actionsByUser.set(person, [...(actionsByUser.get(person) ?? []), id])
      }
      const indexLater = (action: typeof Action.Type) =>
        Effect.sync(() => addToIndex(action)).pipe(Effect.delay(indexLag))
      for (const action of actions.restored) {
        ids.add(action.id)
        addToIndex(action)
      }
      /** The number of indexes that an insert updates before it is acknowledged. */
      const indexes = { searched: 1, none: 0, "every-column": columns, async: 0 }[design.index]
      return {
        insert: Effect.fnUntraced(function* (action) {
          if (ids.has(action.id)) return
          const cost = writeCost(design.action === "eight-counters" ? counters : 1, indexes)
          yield* Effect.sleep(cost.millis)
          yield* actions.append(action)
          ids.add(action.id)
          record(PagesWritten, { id: action.id, pages: cost.pages })
          if (design.index === "async") yield* Effect.forkDetach(indexLater(action))
          else addToIndex(action)
        }),
        select: ({ person }) => {
          const rows = existingRows + ids.size
          const cost = design.index === "none" ? scanCost(rows) : lookupCost(rows)
          return Effect.map(Effect.sleep(cost.millis), () => {
            record(PagesRead, { pages: cost.pages })
            return actionsByUser.get(person) ?? []
          })
        },
      }
    }),
    // There is one disk, which handles one request at a time.
    { concurrency: 1 },
  )
