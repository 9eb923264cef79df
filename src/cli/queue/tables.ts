/**
 * What machines that play together know of each other: batches, and their tasks with one answer each. Effect's PersistedQueue hands the tasks out. It may
 * do so twice; the table keeps the first answer, and compares the second with it.
 */
import * as Effect from "effect/Effect"
import * as PersistedQueue from "effect/persistence/PersistedQueue"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"
import { SqlClient } from "effect/sql/SqlClient"
import { Swept } from "#explore"
import { canonicalJson } from "#run"
import type { MatrixRow } from "../pool/pool.ts"
import type { Batch, Task } from "../pool/worker-process.ts"

/** A batch that nobody has waited for is dropped: by workers after twice as long as by whoever comes back to it, so that no task is lost between them. */
const leftAfter = "30 seconds"
const droppedAfter = "60 seconds"
/** For so long, whoever asks again goes on where it was. */
const keptFor = "30 days"

export interface AskedBatch {
  readonly id: string
  /** The code that must play it. */
  readonly code: string
  /** In words, and which files it needs. */
  readonly name: string
  readonly load: readonly string[]
  readonly setting: PlaySetting
}

export interface PlaySetting {
  readonly batch?: Batch
  /** How long a run may take before its process is killed, in real milliseconds. */
  readonly watchdogMillis: number
}

/** A task by its number in the batch. */
export interface Asked {
  readonly nth: number
  readonly task: Task
}

export type Answer =
  /** Of a stretch of runs; and whether the story went as before once they had been played. */
  { readonly swept: Swept; readonly isRepeatable: boolean } | { readonly row: MatrixRow }

export interface Answered extends Asked {
  readonly answer: Answer
  /** How long it took on one core, in real milliseconds. */
  readonly millis: number
}

const SweptJson = Schema.toCodecJson(Swept)

const spell = (answer: Answer): string =>
  canonicalJson("swept" in answer ? { ...answer, swept: Schema.encodeSync(SweptJson)(answer.swept) } : answer)

const read = (answer: Answer): Answer =>
  "swept" in answer ? { ...answer, swept: Schema.decodeSync(SweptJson)(answer.swept) } : answer

export const createTables = Effect.gen(function* () {
  const sql = yield* SqlClient
  const statements = Effect.gen(function* () {
    yield* sql`SELECT pg_advisory_xact_lock(hashtext('snowglobe'))`
    yield* sql`CREATE TABLE IF NOT EXISTS snowglobe_batch (
      id text PRIMARY KEY, code text NOT NULL, name text NOT NULL, load json NOT NULL, setting json NOT NULL,
      awaited timestamptz NOT NULL DEFAULT now(), is_over boolean NOT NULL DEFAULT false, last integer)`
    yield* sql`CREATE TABLE IF NOT EXISTS snowglobe_task (
      batch text REFERENCES snowglobe_batch ON DELETE CASCADE, nth integer, task json NOT NULL,
      answer json, millis integer, differs boolean NOT NULL DEFAULT false, PRIMARY KEY (batch, nth))`
  })
  yield* sql.withTransaction(statements)
})

/** Only machines with the same code listen to a queue: others never get to see its tasks. */
export const queueOf = (code: string) =>
  PersistedQueue.make({
    name: code,
    schema: Schema.Struct({ batch: Schema.String, nth: Schema.Int }),
    // A delivery counts as an attempt even where the machine was lost, which is no fault of the task's.
    maxAttempts: 1_000_000,
    retrySchedule: Schedule.spaced(1000),
  })

const offer = Effect.fnUntraced(function* ({ id, code }: AskedBatch, tasks: readonly { readonly nth: number }[]) {
  const queue = yield* queueOf(code)
  yield* Effect.forEach(tasks, ({ nth }) => queue.offer({ batch: id, nth }), { discard: true })
})

/**
 * Says that somebody waits for a batch; what lies behind its run `last` counts no more. If nobody has for a while, workers may have dropped some of
 * its tasks, so they are handed out once more.
 */
export const awaitBatch = Effect.fnUntraced(function* (batch: AskedBatch, last: number | undefined) {
  const sql = yield* SqlClient
  const { id, code, name, load, setting } = batch
  const statements = Effect.gen(function* () {
    yield* sql`INSERT INTO snowglobe_batch (id, code, name, load, setting)
      VALUES (${id}, ${code}, ${name}, ${JSON.stringify(load)}::json, ${canonicalJson(setting)}::json) ON CONFLICT DO NOTHING`
    const [before] = yield* sql<{ readonly wasLeft: boolean }>`
      SELECT is_over OR awaited < now() - ${leftAfter}::interval AS "wasLeft" FROM snowglobe_batch WHERE id = ${id} FOR UPDATE`
    yield* sql`UPDATE snowglobe_batch SET awaited = now(), is_over = false, last = ${last ?? null} WHERE id = ${id}`
    if (before?.wasLeft !== true) return
    yield* offer(
      batch,
      yield* sql<Asked>`SELECT nth FROM snowglobe_task WHERE batch = ${id} AND answer IS NULL ORDER BY nth`,
    )
  })
  yield* sql.withTransaction(statements)
})

/** Nobody waits for it any more. Also removes what nobody has wanted for long. */
export const leaveBatch = Effect.fnUntraced(function* (id: string) {
  const sql = yield* SqlClient
  yield* sql`UPDATE snowglobe_batch SET is_over = true WHERE id = ${id}`
  yield* sql`DELETE FROM snowglobe_batch WHERE awaited < now() - ${keptFor}::interval`
  yield* sql`DELETE FROM snowglobe_queue WHERE updated_at < now() - ${keptFor}::interval`
})

/** The tasks of a batch behind a number. */
export const tasksAfter = Effect.fnUntraced(function* (id: string, nth: number) {
  const sql = yield* SqlClient
  return yield* sql<Asked>`SELECT nth, task FROM snowglobe_task WHERE batch = ${id} AND nth > ${nth} ORDER BY nth`
})

/** Hands out more tasks of a batch. Where somebody else who waits for it has done so meanwhile, theirs count. */
export const askMore = Effect.fnUntraced(function* (batch: AskedBatch, known: number, tasks: readonly Asked[]) {
  const sql = yield* SqlClient
  const statements = Effect.gen(function* () {
    yield* sql`SELECT id FROM snowglobe_batch WHERE id = ${batch.id} FOR UPDATE`
    const others = yield* tasksAfter(batch.id, known)
    if (others.length > 0) return others
    yield* sql`INSERT INTO snowglobe_task (batch, nth, task) SELECT ${batch.id}, nth, task::json
      FROM unnest(${tasks.map(({ nth }) => nth)}::integer[], ${tasks.map(({ task }) => canonicalJson(task))}::text[]) AS asked (nth, task)`
    yield* offer(batch, tasks)
    return tasks
  })
  return yield* sql.withTransaction(statements)
})

/** Those of some tasks that are answered, so many at most. */
export const answersTo = Effect.fnUntraced(function* (id: string, open: readonly number[], most: number) {
  const sql = yield* SqlClient
  const rows = yield* sql<Answered>`SELECT nth, task, answer, millis FROM snowglobe_task
    WHERE batch = ${id} AND nth = ANY(${open}::integer[]) AND answer IS NOT NULL ORDER BY nth LIMIT ${most}`
  return rows.map((row): Answered => ({ ...row, answer: read(row.answer) }))
})

/** Whether two machines have given different answers to the same task. */
export const hasDifferences = Effect.fnUntraced(function* (id: string) {
  const sql = yield* SqlClient
  return (yield* sql`SELECT nth FROM snowglobe_task WHERE batch = ${id} AND differs LIMIT 1`).length > 0
})

/** A task that was handed out, if anybody still waits for its answer. */
export const taskToDo = Effect.fnUntraced(function* (id: string, nth: number) {
  const sql = yield* SqlClient
  const [row] = yield* sql<Asked & { readonly name: string; readonly setting: PlaySetting }>`
    SELECT nth, task, name, setting FROM snowglobe_task JOIN snowglobe_batch ON id = batch
    WHERE batch = ${id} AND nth = ${nth} AND answer IS NULL
      AND NOT is_over AND awaited > now() - ${droppedAfter}::interval AND (last IS NULL OR nth <= last)`
  return row
})

/** Keeps an answer, once. Given twice, it must be the same: each machine that is lost is a test of determinism. */
export const keepAnswer = Effect.fnUntraced(function* (id: string, nth: number, answer: Answer, millis: number) {
  const sql = yield* SqlClient
  const json = spell(answer)
  const kept = yield* sql`UPDATE snowglobe_task SET answer = ${json}::json, millis = ${Math.ceil(millis)}
    WHERE batch = ${id} AND nth = ${nth} AND answer IS NULL RETURNING nth`
  if (kept.length > 0) return true
  const [first] = yield* sql<Answered>`SELECT answer FROM snowglobe_task WHERE batch = ${id} AND nth = ${nth}`
  const isSame = first === undefined || canonicalJson(first.answer) === json
  if (!isSame) yield* sql`UPDATE snowglobe_task SET differs = true WHERE batch = ${id} AND nth = ${nth}`
  return isSame
})

/** Workers say who they are by the name of their connection: the list of connections is the list of workers. */
export const workerName = (code: string, cores: number, who: string): string =>
  `snowglobe ${code} ${cores} ${who}`.slice(0, 63)

export interface Crew {
  readonly workers: number
  readonly cores: number
  /** Workers of other code, or with other files. */
  readonly others: number
}

export const crewOf = Effect.fnUntraced(function* (code: string) {
  const sql = yield* SqlClient
  const rows = yield* sql<{ readonly name: string }>`
    SELECT DISTINCT application_name AS name FROM pg_stat_activity WHERE application_name LIKE 'snowglobe % % %'`
  const crew = rows.map(({ name }) => name.split(" "))
  const same = crew.filter(([, each]) => each === code)
  return {
    workers: same.length,
    cores: same.reduce((sum, [, , cores]) => sum + Number(cores), 0),
    others: crew.length - same.length,
  }
})

/** The batches that somebody waits for and that need other code. */
export const strangeBatches = Effect.fnUntraced(function* (code: string) {
  const sql = yield* SqlClient
  return yield* sql<Pick<AskedBatch, "id" | "name" | "load">>`SELECT id, name, load FROM snowglobe_batch
    WHERE code <> ${code} AND NOT is_over AND awaited > now() - ${leftAfter}::interval`
})
