/** The flags that several commands share. Their values are read as text and judged by us, so that every answer is one line. */
import * as Flag from "effect/cli/Flag"
import * as Option from "effect/Option"
import * as Result from "effect/Result"

export const json = Flag.Boolean("json").pipe(
  Flag.withoutNegation,
  Flag.withDefault(false),
  Flag.withDescription("Print one line of JSON"),
)

const valued = (name: string, metavar: string, description: string) =>
  Flag.String(name).pipe(Flag.withMetavar(metavar), Flag.withDescription(description))

export const text = (name: string, metavar: string, description: string) =>
  valued(name, metavar, description).pipe(Flag.optional)

export const seed = text("seed", "N", "Which dice are thrown, 0 to 4294967295 (default 1)")

export const design = valued("design", "CHOICE=VALUE", "Chooses another design; repeatable").pipe(Flag.atLeast(0))

export const param = valued("param", "NAME=N", "Set a parameter, such as nodes=5 (repeatable; see `list SYSTEM`)").pipe(
  Flag.atLeast(0),
)

export const tui = Flag.Boolean("tui").pipe(
  Flag.withoutNegation,
  Flag.withDefault(false),
  Flag.withDescription("Opens the screen on it"),
)

export const trace = Flag.Boolean("trace").pipe(
  Flag.withoutNegation,
  Flag.withDefault(false),
  Flag.withDescription("Tells everything that happened: messages, disks, facts and logs"),
)

/** How far a run may go. */
export const limits = {
  maxEvents: text("max-events", "N", "Stops a run after so many events (default 1500000)"),
  maxMemory: text("max-memory", "SIZE", "Stops a run that needs more, like 2GB (default 250MB)"),
  maxTime: text(
    "max-time",
    "TIME",
    "Stops a run that takes more of the processor, like 60s (default for what was recorded: 5s)",
  ),
}

/** Where the URL of the queue may be, too: it holds a password, and others can read a command line. */
export const queueVariable = "SNOWGLOBE_QUEUE"

export const queue = text("queue", "URL", `A Postgres by which machines share runs (default: $${queueVariable})`)

export const queueOf = (typed: { readonly queue: Option.Option<string> }): string | undefined =>
  Option.getOrUndefined(typed.queue) ?? (process.env[queueVariable] || undefined)

/** The queue whose workers are to play; none where `--jobs` says that it is done here. */
export const othersOf = (typed: {
  readonly queue: Option.Option<string>
  readonly jobs: Option.Option<string>
}): Result.Result<string | undefined, string> => {
  if (Option.isNone(typed.jobs)) return Result.succeed(queueOf(typed))
  return Option.isNone(typed.queue)
    ? Result.succeed(undefined)
    : Result.fail("--queue has others play, and --jobs plays here; take one of the two")
}
export const save = text(
  "save",
  "FILE",
  "Writes a page that plays it (.html), a moving picture (.svg), a diagram (.mmd), or else the input",
)
