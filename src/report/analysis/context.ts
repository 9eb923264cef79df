/**
 * Finds the entries that a reader needs beside the proof of a violation: the messages right before it, the changes of leader, and
 * what each node stored. Entries are given and returned by their index in the trace.
 */
import { isStateFact } from "#kit"
import { canonicalJson, fileOperationOf, mentionsOperation, type RunResult, turningPointsOf } from "#run"
import { type Entry, Kind, type Trace } from "#sim"
import { MessageKind } from "#world"
import { lossesIn } from "./disk-model.ts"
import { longTransit } from "./fault-attribution.ts"
import type { CausalPast } from "./happened-before.ts"

const maxMessages = 2
const maxTurningPoints = 6
const maxWrites = 6
const maxReadsAfterCrash = 2

/** The last message that the node of an entry received shortly before it. */
const lastDeliveryTo = (trace: Trace, index: number): Entry | undefined => {
  const { node, at } = trace.entry(index)
  for (let before = index - 1; before >= 0; before--) {
    const entry = trace.entry(before)
    if (at - entry.at > longTransit) break
    if (entry.kind === Kind.deliver && entry.node === node) return entry
  }
  return undefined
}

/** For each fact among the entries, the last message that its node had received, such as the vote that completes an election. */
export const triggersOf = (trace: Trace, entries: readonly number[]): readonly number[] =>
  entries.flatMap((index) => (trace.entry(index).kind === Kind.fact ? (lastDeliveryTo(trace, index)?.index ?? []) : []))

/** The deliveries of the last few messages that lead to an entry. */
export const messagesBefore = (trace: Trace, key: number): readonly number[] => {
  const found: number[] = []
  for (let index = key; index >= 0 && found.length < maxMessages; ) {
    const { kind, cause } = trace.entry(index)
    if (kind === Kind.deliver && index !== key) found.push(index)
    // A background loop keeps the cause of its node's start, so the trace does not link it to the response that it waited for.
    const isInLoop = cause >= 0 && trace.entry(cause).kind === Kind.boot
    const last = isInLoop ? lastDeliveryTo(trace, index) : undefined
    index = last?.detail === MessageKind.answer ? last.index : cause
  }
  return found
}

/**
 * Divides the key events of the causal `past`, such as elections. The latest are `essential` if any follows the first fault, together
 * with the last one before that fault. Much earlier ones are too `old` to show.
 */
export const turningPointsIn = (
  result: RunResult,
  past: readonly number[],
): { readonly essential: readonly number[]; readonly old: ReadonlySet<number> } => {
  const { trace, input } = result
  const isTurningPoint = turningPointsOf(result)
  const all = past.filter((index) => isTurningPoint(trace.entry(index)))
  const start = Math.min(...input.faults.map(({ at }) => at))
  const first = all.findIndex((index) => trace.entry(index).at >= start)
  return {
    essential: first < 0 ? [] : all.slice(Math.max(0, first - 1)).slice(-maxTurningPoints),
    old: new Set(all.slice(0, -2 * maxTurningPoints)),
  }
}

/** All objects inside plain data, at any depth. */
const objectsIn = (value: unknown): readonly object[] =>
  typeof value === "object" && value !== null ? [value, ...Object.values(value).flatMap(objectsIn)] : []

/** The latest durable writes and deletions of the values that the facts of the `proof` contain, or that mention one of the `operations`. */
export const writesOf = (
  trace: Trace,
  past: readonly number[],
  proof: readonly number[],
  operations: readonly { readonly id: string }[],
): readonly number[] => {
  const facts = proof.map((index) => trace.entry(index)).filter(({ kind }) => kind === Kind.fact)
  const values = new Set(
    facts.flatMap(({ value }) => objectsIn(value)).flatMap((each) => (Array.isArray(each) ? [] : canonicalJson(each))),
  )
  const isInQuestion = (item: unknown) =>
    item !== undefined && (values.has(canonicalJson(item)) || operations.some(({ id }) => mentionsOperation(item, id)))
  const writes = past.filter((index) => {
    const { kind, value } = trace.entry(index)
    if (kind !== Kind.fact || !isStateFact(value)) return false
    return (
      (value.durable === "written" || value.durable === "deleted") &&
      value.things.some(([, item]) => isInQuestion(item))
    )
  })
  return writes.slice(-maxWrites)
}

/** The path of a disk entry. */
export const pathOf = ({ value }: Entry): string => (value as { readonly path: string }).path
const processOf = (entry: Entry): string | undefined => fileOperationOf(entry)?.match(/^process \d+:/)?.[0]

/** Libraries look for these paths to inspect the machine, to find a native addon, or to quote the source of a stack frame. */
const ofRuntime = /^\/(proc|sys|usr\/bin)\/|(^|\/)node:|\/node_modules\//

/** For the last crash that lost changes, the write that was waiting for its sync. Plain Node programs show their system calls instead. */
export const unsyncedWriteIn = (result: RunResult, past: CausalPast): number | undefined => {
  const { index: crash = 0, node, paths } = lossesIn(result, past).at(-1) ?? {}
  for (let index = crash - 1; index >= 0; index--) {
    const entry = result.trace.entry(index)
    const isOnDisk = entry.node === node && (entry.kind === Kind.write || entry.kind === Kind.sync)
    if (isOnDisk && paths?.includes(pathOf(entry)))
      return entry.kind === Kind.write && fileOperationOf(entry) === undefined ? index : undefined
  }
  return undefined
}

/** The SQLite statement that is recorded right after a series of operations on one file, if `operation` is in such a series. */
const statementAfter = (trace: Trace, operation: Entry): Entry | undefined => {
  for (let index = operation.index + 1; index < trace.length; index++) {
    const { path, _tag } = Object(trace.entry(index).value)
    if (path !== pathOf(operation)) return _tag === "SQLite" ? trace.entry(index) : undefined
  }
  return undefined
}

/** The last check-then-act race among file operations: a process reads a path, other processes change it, and then the first does too. */
const lastRaceIn = (operations: readonly Entry[]): readonly Entry[] => {
  for (const write of operations
    .filter(({ kind }) => kind === Kind.write)
    .slice(-maxWrites)
    .reverse()) {
    const earlier = operations.filter(
      (entry) => entry.index < write.index && entry.node === write.node && pathOf(entry) === pathOf(write),
    )
    const read = earlier.findLast((entry) => processOf(entry) === processOf(write))
    if (read?.kind !== Kind.read) continue
    const between = earlier.filter(({ index, kind }) => index > read.index && kind === Kind.write)
    if (between.length > 0) return [read, ...between.slice(-maxWrites), write]
  }
  return []
}

/**
 * The file operations of plain Node programs in the causal past. A recent race between processes is `essential`. So are the operations
 * around a crash that lost changes: the last ones before it, and the first reads of the affected paths after it. `recent` has the last
 * ones of all, with the statements of SQLite in place of the operations on its files.
 */
export const fileOperationsIn = (
  result: RunResult,
  past: CausalPast,
): { readonly essential: readonly number[]; readonly recent: ReadonlySet<number> } => {
  const all = result.trace.filter((entry) => past.has(entry.index) && fileOperationOf(entry) !== undefined)
  const essential = lossesIn(result, past).flatMap(({ index, node, paths }) => {
    const own = all.filter((entry) => entry.node === node)
    const isLost = (entry: Entry) => paths.includes(pathOf(entry))
    const before = own.filter((entry) => entry.index < index && entry.kind !== Kind.read)
    const after = own.filter((entry) => entry.index > index && entry.kind === Kind.read && isLost(entry))
    return [
      ...before.filter((entry) => isLost(entry) || entry.kind === Kind.sync).slice(-maxWrites),
      ...after.slice(0, maxReadsAfterCrash),
    ]
  })
  // Each statement starts with an `fstat` of its database, which sets that file apart from the program's own.
  const isStart = (entry: Entry) => fileOperationOf(entry)?.includes("fstat ") && statementAfter(result.trace, entry)
  const databases = new Set(all.filter(isStart).map(pathOf))
  const recent = all
    .filter((entry) => !ofRuntime.test(pathOf(entry)))
    .slice(-2 * maxWrites)
    .flatMap((entry) => (databases.has(pathOf(entry)) ? (statementAfter(result.trace, entry) ?? []) : entry))
  const indexesOf = (entries: readonly Entry[]) => entries.map(({ index }) => index)
  return {
    essential: indexesOf([...essential, ...lastRaceIn(all)]),
    recent: new Set(indexesOf(recent)),
  }
}
