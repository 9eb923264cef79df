/**
 * Redis lists: pushes go to the head, index 0 is the newest, ranges are inclusive, and negative indexes count from
 * the tail. An empty list is deleted. Sources: redis.io/docs, commands LPUSH, LRANGE, LTRIM, RPOPLPUSH, LREM.
 */
import * as Schema from "effect/Schema"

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
export const changes = (lists: Lists, { _tag: tag, key }: Command): boolean =>
  tag === "LPUSH" || (tag !== "LRANGE" && lists.has(key))

/** Executes a command. Returns its reply and the elements that it discarded. */
export const run = (lists: Lists, command: Command): { readonly answer: Values; readonly gone: Values } => {
  const of = (key: string): Values => lists.get(key) ?? []
  const keep = (key: string, values: Values) => (values.length === 0 ? lists.delete(key) : lists.set(key, values))
  const values = of(command.key)
  switch (command._tag) {
    case "LPUSH":
      keep(command.key, [...command.values.toReversed(), ...values])
      return { answer: [], gone: [] }
    case "RPOPLPUSH": {
      const oldest = values.slice(-1)
      keep(command.key, values.slice(0, -1))
      keep(command.to, [...oldest, ...of(command.to)])
      return { answer: oldest, gone: [] }
    }
    case "LREM": {
      const isMeant = (value: string) => value === command.value
      keep(
        command.key,
        values.filter((value) => !isMeant(value)),
      )
      return { answer: [], gone: values.filter(isMeant) }
    }
    default: {
      const [start = 0, stop = 0] = [command.start, command.stop].map((at) => (at < 0 ? at + values.length : at))
      const inside = values.filter((_, at) => start <= at && at <= stop)
      if (command._tag === "LRANGE") return { answer: inside, gone: [] }
      keep(command.key, inside)
      return { answer: [], gone: values.filter((_, at) => at < start || at > stop) }
    }
  }
}
