/**
 * A Redis server with the list commands: pushes go to the head, index 0 is the newest, ranges are inclusive, and negative indexes count from
 * the tail. An empty list is deleted. Sources: redis.io/docs, commands LPUSH, LRANGE, LTRIM, RPOPLPUSH, LREM.
 */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { journal, memory, serve } from "#simulator/kit"

export const Values = Schema.Array(Schema.String)
type Values = typeof Values.Type

const range = { key: Schema.String, start: Schema.Int, stop: Schema.Int }

export const Command = Schema.Union([
  Schema.TaggedStruct("LPUSH", { key: Schema.String, values: Values }),
  Schema.TaggedStruct("LRANGE", range),
  Schema.TaggedStruct("LTRIM", range),
  /** Moves the tail of one list to the head of another. */
  Schema.TaggedStruct("RPOPLPUSH", { key: Schema.String, to: Schema.String }),
  /** Removes all elements equal to `value`, which is the meaning of count 0. */
  Schema.TaggedStruct("LREM", { key: Schema.String, count: Schema.Literal(0), value: Schema.String }),
])
export type Command = typeof Command.Type

/** The lists by key, head first. */
export type Lists = Map<string, Values>

/** Whether a command may change a list. Other commands need not be logged. */
export const mayChange = (lists: Lists, { _tag: tag, key }: Command): boolean =>
  tag === "LPUSH" || (tag !== "LRANGE" && lists.has(key))

/** Executes a command. Returns its reply and the elements that it discarded. */
export const execute = (lists: Lists, command: Command): { readonly reply: Values; readonly discarded: Values } => {
  const listAt = (key: string): Values => lists.get(key) ?? []
  const store = (key: string, values: Values) => (values.length === 0 ? lists.delete(key) : lists.set(key, values))
  const values = listAt(command.key)
  switch (command._tag) {
    case "LPUSH":
      store(command.key, [...command.values.toReversed(), ...values])
      return { reply: [], discarded: [] }
    case "RPOPLPUSH": {
      const oldest = values.slice(-1)
      store(command.key, values.slice(0, -1))
      store(command.to, [...oldest, ...listAt(command.to)])
      return { reply: oldest, discarded: [] }
    }
    case "LREM": {
      const matches = (value: string) => value === command.value
      store(
        command.key,
        values.filter((value) => !matches(value)),
      )
      return { reply: [], discarded: values.filter(matches) }
    }
    default: {
      const [start = 0, stop = 0] = [command.start, command.stop].map((at) => (at < 0 ? at + values.length : at))
      const inside = values.filter((_, at) => start <= at && at <= stop)
      if (command._tag === "LRANGE") return { reply: inside, discarded: [] }
      store(command.key, inside)
      return { reply: [], discarded: values.filter((_, at) => at < start || at > stop) }
    }
  }
}

export const RedisApi = RpcGroup.make(Rpc.make("run", { payload: Command, success: Values }))

/** The append-only file: every command that has changed a list. */
export const Commands = journal("/commands", Command)

/** The server syncs a command before it responds, and replays its commands after a restart. */
export const redis = serve(
  RedisApi,
  Effect.gen(function* () {
    const commands = yield* Commands
    const lists: Lists = yield* memory<string, Values>("lists", ({ length }) => length)
    for (const command of commands.restored) execute(lists, command)
    return {
      run: (command) =>
        Effect.map(
          mayChange(lists, command) ? commands.append(command) : Effect.void,
          () => execute(lists, command).reply,
        ),
    }
  }),
  { concurrency: 1 },
)
