/** Workloads for the history checkers: generated register and transaction histories, real histories, and large Jepsen files. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Result from "effect/Result"
import {
  checkRecording,
  type Element,
  type MicroOperation,
  parseRecording,
  type RecordedTransaction,
  type Recording,
  type TransactionHistory,
} from "#check"
import {
  type CasRegisterInput,
  casRegister,
  checkLinearizable,
  decideLinearizable,
  type History,
  keyValue,
  type Model,
  ok,
  type Recorded,
  type RegisterInput,
  unknown,
} from "#consistency"
import { below, draw, hashText, withProbability } from "#sim"
import { type Cost, costOf } from "../command.ts"
import { assertCount, type Workload } from "../measure.ts"

interface HistorySpec<Input> {
  readonly seed: number
  readonly operations: number
  readonly clients: number
  /** `lost` is how many of 1,000 operations get no response. `stale` is how many reads return the previous value. */
  readonly lost: number
  readonly stale: number
  readonly input: (draw: (what: string, bound: number) => number, nth: number) => Input
}

const generateHistory = (spec: HistorySpec<CasRegisterInput>): History<CasRegisterInput> => {
  const { seed, operations, clients, lost, stale, input } = spec
  const clocks = new Float64Array(clients)
  const planned = Array.from({ length: operations }, (_, nth) => {
    const random = (what: string): number => draw(seed, hashText(what), nth)
    const client = below(random("client"), clients)
    const calledAt = (clocks[client] as number) + 1 + below(random("wait"), 20)
    const takes = 1 + below(random("takes"), 30)
    clocks[client] = calledAt + takes
    return {
      id: `${nth}`,
      process: `${client}`,
      calledAt,
      returnedAt: calledAt + takes,
      effectAt: calledAt + below(random("effect"), takes),
      input: input((what, bound) => below(random(what), bound), nth),
      isLost: withProbability(random("lost"), lost),
      isStale: withProbability(random("stale"), stale),
      answer: null as unknown,
    }
  })
  let current: unknown = null
  let before: unknown = null
  for (const each of planned.toSorted((a, b) => a.effectAt - b.effectAt)) {
    const { input, isStale } = each
    if (input._tag === "read") each.answer = isStale ? before : current
    if (input._tag === "cas") each.answer = current === input.expected
    if (input._tag === "write" || each.answer === true) {
      before = current
      current = (input as { readonly value: unknown }).value
    }
  }
  return planned
    .sort((a, b) => a.calledAt - b.calledAt)
    .map(({ id, process, calledAt, returnedAt, input, isLost, answer }) => ({
      id,
      process,
      calledAt,
      returnedAt,
      input,
      outcome: isLost ? unknown("timed out") : ok(answer),
    }))
}

/** One long history of a register in which each value is written once. */
export const uniqueRegister = (operations: number): History<RegisterInput> =>
  generateHistory({
    seed: 1,
    operations,
    clients: 20,
    lost: 0,
    stale: 0,
    input: (random, nth) => (random("kind", 2) === 0 ? { _tag: "read" } : { _tag: "write", value: nth }),
  }) as History<RegisterInput>

/** One long linearizable history of a compare-and-set register with 5 values. */
export const longCasRegister = (operations: number): History<CasRegisterInput> =>
  generateHistory({ ...casOperations(1), operations, clients: 20, lost: 0, stale: 0 })

/** Short histories of a compare-and-set register, like Jepsen's. Most are not linearizable. */
export const casRegisters = (histories: number): readonly History<CasRegisterInput>[] =>
  Array.from({ length: histories }, (_, seed) =>
    generateHistory({ ...casOperations(seed), operations: 84, clients: 5, lost: 150, stale: 400 }),
  )

const casOperations = (seed: number): Pick<HistorySpec<CasRegisterInput>, "seed" | "input"> => ({
  seed,
  input: (random) => {
    const [kind, value, expected] = [random("kind", 3), random("value", 5), random("expected", 5)]
    if (kind === 0) return { _tag: "read" }
    return kind === 1 ? { _tag: "write", value } : { _tag: "cas", expected, value }
  },
})

const checking = <Input>(
  name: string,
  model: Model<unknown, Input, unknown>,
  histories: readonly History<Input>[],
  check: (model: Model<unknown, Input, unknown>, history: History<Input>) => { readonly verdict: string },
): Workload => {
  const operations = histories.reduce((sum, { length }) => sum + length, 0)
  const verdicts = histories.map((history) => decideLinearizable(model, history))
  return {
    name,
    run: (size) => {
      for (let pass = 0; pass < size; pass++) {
        const wrong = histories.filter((history, i) => check(model, history).verdict !== verdicts[i])
        assertCount(`${name}: wrong verdicts`, wrong.length, 0)
      }
      return size * operations
    },
  }
}

/** Computes only the verdicts. */
export const verdictsOnly = <Input>(
  name: string,
  model: Model<unknown, Input, unknown>,
  histories: readonly History<Input>[],
): Workload => checking(name, model, histories, (model, history) => ({ verdict: decideLinearizable(model, history) }))

/** Computes the verdicts and their proofs. */
export const verdictsWithProofs = <Input>(
  name: string,
  model: Model<unknown, Input, unknown>,
  histories: readonly History<Input>[],
): Workload => checking(name, model, histories, checkLinearizable)

/**
 * Reads one of Porcupine's test histories. They are third-party files, in the folder that the environment variable SNOWGLOBE_HISTORIES
 * names. Without that variable, their benchmarks are skipped.
 */
const readRecording = (path: string): Recording =>
  Result.getOrThrow(parseRecording(readFileSync(path, "utf8"))).recording

/** Checks a history, and verifies the linearization or the evidence of the violation. */
const prove = (recording: Recording) => {
  if (recording.model === "key-value") return checkLinearizable(keyValue(), recording.history)
  if (recording.model === "cas-register") return checkLinearizable(casRegister(), recording.history)
  throw new Error(`Porcupine has no history of ${recording.model}`)
}

const checkingRecordings = (
  name: string,
  recordings: readonly Recording[],
  check: (recording: Recording) => { readonly verdict: string },
): Workload => {
  const verdicts = recordings.map((recording) => checkRecording(recording).verdict)
  return {
    name,
    run: (size) => {
      for (let pass = 0; pass < size; pass++) {
        const wrong = recordings.filter((recording, nth) => check(recording).verdict !== verdicts[nth])
        assertCount(`${name}: wrong verdicts`, wrong.length, 0)
      }
      return size * recordings.length
    },
  }
}

export interface RealHistories {
  readonly name: string
  readonly proved: Workload
  /** Porcupine's median time per history in microseconds, measured warm on the machine on which the budgets were set. */
  readonly porcupine: number
}

export const realHistories = (): readonly RealHistories[] => {
  const folder = join(process.env.SNOWGLOBE_HISTORIES ?? "", "porcupine")
  if (process.env.SNOWGLOBE_HISTORIES === undefined || !existsSync(folder)) return []
  const group = (name: string, files: readonly string[], porcupine: number): RealHistories => {
    const recordings = files.map((file) => readRecording(join(folder, file)))
    return {
      name,
      proved: checkingRecordings(name, recordings, prove),
      porcupine,
    }
  }
  const logs = readdirSync(join(folder, "jepsen")).map((name) => join("jepsen", name))
  const maps = Object.entries({ "c01-ok": 47, "c01-bad": 27, "c10-ok": 376, "c10-bad": 175 })
  return [
    group(`one of ${logs.length} logs of etcd`, logs, 3310),
    ...maps.map(([name, porcupine]) => group(name, [join("kv", `${name}.txt`)], porcupine)),
  ]
}

/** The number of concurrent clients in a transaction history. */
const clients = 10

interface OpenTransaction {
  readonly index: number
  readonly calledAt: number
  readonly steps: MicroOperation[]
  readonly snapshot: ReadonlyMap<string, number>
  readonly own: Map<string, Element[]>
}

/**
 * Generates a list-append history under snapshot isolation, where the first committer wins. A transaction has up to 4 reads and
 * appends, and a key is retired after `appendsOfKey` appends.
 */
const snapshotHistory = (transactions: number, { keys = 20, appendsOfKey = 64 } = {}): TransactionHistory => {
  const stream = hashText("transactions")
  let draws = 0
  const pick = (bound: number): number => below(draw(1, stream, draws++), bound)
  const lists = new Map<string, Element[]>()
  const appended = new Map<string, number>()
  const names = Array.from({ length: keys }, (_, nth) => `k${nth}`)
  const running: (OpenTransaction | undefined)[] = Array.from({ length: clients })
  const history: RecordedTransaction[] = []
  let begun = 0
  let finished = 0

  const stepOf = ({ snapshot, own }: OpenTransaction, key: string): MicroOperation => {
    const mine = own.get(key) ?? []
    if (pick(2) === 0) {
      return { _tag: "read", key, seen: [...(lists.get(key) ?? []).slice(0, snapshot.get(key)), ...mine] }
    }
    const element = (appended.get(key) ?? 0) + 1
    appended.set(key, element)
    own.set(key, [...mine, element])
    return { _tag: "append", key, element }
  }

  const begin = (calledAt: number): OpenTransaction => {
    for (const [nth, name] of names.entries()) {
      if ((appended.get(name) ?? 0) >= appendsOfKey) names[nth] = `k${Number(name.slice(1)) + keys}`
    }
    const chosen = Array.from({ length: 1 + pick(4) }, () => names[pick(keys)] as string)
    const snapshot = new Map(chosen.map((key) => [key, lists.get(key)?.length ?? 0]))
    const open: OpenTransaction = { index: begun++, calledAt, steps: [], snapshot, own: new Map() }
    for (const key of chosen) open.steps.push(stepOf(open, key))
    return open
  }

  const commit = (
    client: number,
    { index, calledAt, steps, snapshot, own }: OpenTransaction,
    returnedAt: number,
  ): void => {
    const hasConflict = [...own.keys()].some((key) => (lists.get(key)?.length ?? 0) !== snapshot.get(key))
    if (!hasConflict) for (const [key, elements] of own) lists.set(key, [...(lists.get(key) ?? []), ...elements])
    const outcome = hasConflict
      ? ({ _tag: "refused", reason: "conflict with another transaction" } as const)
      : ({ _tag: "ok", value: steps } as const)
    history[index] = { id: `t${index}`, process: `c${client}`, calledAt, returnedAt, input: steps, outcome }
    finished++
  }

  for (let now = 0; finished < transactions; now++) {
    const client = pick(clients)
    const open = running[client]
    if (open !== undefined) commit(client, open, now)
    running[client] = open === undefined && begun < transactions ? begin(now) : undefined
  }
  return history
}

/** Formats the `:f` and `:value` of an operation's invocation or completion. */
type FormatOperation<Input> = (operation: Recorded<Input>, isCompleted: boolean) => string

const types = { ok: "ok", refused: "fail", unknown: "info" }

/** Makes timestamps as long as Jepsen's, which are in nanoseconds. */
const nanosPerTick = 100_000

const ednOf = <Input>(history: History<Input>, format: FormatOperation<Input>): string =>
  [
    // At equal times, invocations come first.
    ...history.map((operation) => ({ operation, at: operation.calledAt, type: "invoke" })),
    ...history.map((operation) => ({ operation, at: operation.returnedAt, type: types[operation.outcome._tag] })),
  ]
    .sort((one, other) => one.at - other.at)
    .map(
      ({ operation, at, type }, index) =>
        `{:type :${type}, ${format(operation, type === "ok")}, :time ${at * nanosPerTick}, :process ${operation.process}, :index ${index}}\n`,
    )
    .join("")

export interface CheckCost {
  /** The size of the file. */
  readonly megabytes: number
  readonly rounds: readonly Cost[]
}

const timeCheck = (text: string, rounds: number, ...flags: readonly string[]): CheckCost => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-"))
  try {
    const file = join(folder, "history.edn")
    writeFileSync(file, text)
    const costs = Array.from({ length: rounds }, () => costOf(["check", file, ...flags]))
    assertCount("checks that did not hold", costs.filter(({ code }) => code !== 0).length, 0)
    return { megabytes: text.length / 1e6, rounds: costs }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

export const largeRegister = (operations: number, rounds: number): CheckCost => {
  const text = ednOf(uniqueRegister(operations), ({ input, outcome }, isCompleted) => {
    const seen = isCompleted && outcome._tag === "ok" ? outcome.value : null
    return `:f :${input._tag}, :value ${input._tag === "write" ? input.value : (seen ?? "nil")}`
  })
  return timeCheck(text, rounds)
}

/** The maximum length of a list, as in Elle. */
const appendsOfKey = 256

export const largeLists = (transactions: number, rounds: number): CheckCost => {
  const format = (step: MicroOperation, isCompleted: boolean): string =>
    step._tag === "append"
      ? `[:append ${step.key} ${step.element}]`
      : `[:r ${step.key} ${isCompleted ? `[${step.seen?.join(" ")}]` : "nil"}]`
  const text = ednOf(
    snapshotHistory(transactions, { keys: 200, appendsOfKey }),
    ({ input }, isCompleted) => `:f :txn, :value [${input.map((step) => format(step, isCompleted)).join(" ")}]`,
  )
  return timeCheck(text, rounds, "--level", "snapshot-isolation")
}
