/** The explanation cards of the `list` scenarios. */
import { appended, responses, sentRequests } from "#simulator/kit"
import { type CardSpec, logs, mark, prose, type Recording, sequence } from "#simulator/run"
import { eventsIn } from "./invariants.ts"
import { type Command, Commands, execute, type Lists, RedisApi } from "./redis.ts"
import { eventsKey, processingKey, TableApi } from "./reliable-queue.ts"

/** The commands that are sent to Redis. The tag of a command replaces that of its request. */
const commands = sentRequests(RedisApi, "run").map(({ request }): Command => request)

/** Returns a function that shows consecutive events by their numbers in push order, such as `496–500`. */
const rangesOf = (run: Recording) => {
  const numbers = new Map(run.events(eventsIn("pushed")).map(({ value }, nth) => [value, nth + 1]))
  return (events: readonly string[]) => {
    const all = events.map((event) => numbers.get(event) ?? 0)
    return `${Math.min(...all)}–${Math.max(...all)}`
  }
}

/** The first flush: its first command, its insert, its first removal, and the first push that overlaps it. */
const firstFlushOf = (run: Recording) => {
  const start = run.first(commands.filter((command) => command._tag !== "LPUSH"))
  const pushes = commands.map((command) => (command._tag === "LPUSH" ? command.values : undefined))
  return {
    start,
    push: run.first(pushes, start.at),
    insert: run.first(sentRequests(TableApi, "insert")),
    removal: run.first(commands.filter((command) => command._tag === "LTRIM" || command._tag === "LREM")),
  }
}

const listAt = (run: Recording, key: string, time: number) => {
  const lists: Lists = new Map()
  for (const { at, value } of run.events(appended(Commands))) if (at <= time) execute(lists, value)
  return lists.get(key) ?? []
}

export const trimRace: CardSpec = {
  concept: "Race condition",
  hook: "LTRIM removes by position",
  headings: ["Read, store, then trim", "Move, store, then remove"],
  views: (run) => {
    const moves = !run.uses("flush=lrange-ltrim")
    const [show, { start, push, insert, removal }] = [rangesOf(run), firstFlushOf(run)]
    const [batch, size] = [insert.value.request.events, push.value.length]
    const rowAt = (name: string, time: number) => {
      const list = listAt(run, moves ? processingKey(start.node) : eventsKey, time)
      const pushes = Array.from({ length: Math.min(3, list.length / size) }, (_, nth) =>
        list.slice(nth * size, (nth + 1) * size),
      )
      const entries = pushes.map((events, nth) => {
        const isCut = nth * size < run.parameter("batch")
        const isStored = events.every((event) => batch.includes(event))
        const toneIfMissing = isCut ? "bad" : "plain"
        return { label: show(events), tone: isStored ? "info" : toneIfMissing, isCommitted: isCut } as const
      })
      return { name, role: "", entries }
    }
    return [
      sequence(
        run,
        {
          actors: { [push.node]: "producer", list: "Redis", [start.node]: "flush job", db: "table" },
          from: start.at,
          to: removal.at + 0.006,
        },
        responses(RedisApi, "run").map((reply) => {
          if (!reply.isOk || !reply.response.includes(batch[0] ?? "")) return undefined
          return mark(`${moves ? "move" : "read"} ${show(batch)}`, "plain", 1)
        }),
        commands.map((_, { entry }) => {
          if (entry === push.entry) return mark(`push ${show(push.value)}`, "plain", 2)
          if (entry !== removal.entry) return undefined
          return moves ? mark(`remove ${show(batch)}`, "ok") : `trim first ${run.parameter("batch")}`
        }),
        sentRequests(TableApi, "insert").map(() => `store ${show(batch)}`),
        eventsIn("lost").map((event) =>
          event === push.value[0] ? mark(`${show(push.value)} are lost`, "bad", 3) : undefined,
        ),
      ),
      logs(
        {
          title: `${moves ? "the job's own list" : "the list"}, newest push first`,
          legend: ["to be removed", moves ? "" : "kept"],
        },
        [
          rowAt("at the read", moves ? insert.at : start.at),
          rowAt("at the store", insert.at),
          rowAt("at the removal", removal.at),
        ],
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`Yes: ${problem.metric("lost")} events.`,
    steps: [
      "The job reads the newest events (LRANGE).",
      prose`A push shifts them by ${firstFlushOf(problem).push.value.length} positions.`,
      "The trim (LTRIM) removes the unread events.",
    ],
    why: "Reading and trimming are not atomic, and the same positions hold other events by then.",
    fix: prose`Move each event atomically to the job's own list (RPOPLPUSH), and remove it by value once it is stored. All ${fix.metric("stored")} events are stored.`,
    price: "Each event costs 2 Redis commands.",
  }),
  read: "Gray and Reuter, Transaction Processing: Concepts and Techniques (1993)",
}
