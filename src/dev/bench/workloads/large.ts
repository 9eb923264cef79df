/** Large histories in files as Jepsen writes them, read and judged by the command. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import type { MicroOperation } from "#check"
import type { History, Recorded } from "#consistency"
import { type Cost, costOf } from "../command.ts"
import { claim } from "../measure.ts"
import { uniqueRegister } from "./linearizable.ts"
import { snapshotHistory } from "./transactions.ts"

/** The `:f` and `:value` of an operation, as it is called or as it is answered. */
type Spell<Input> = (operation: Recorded<Input>, isAnswered: boolean) => string

const types = { ok: "ok", refused: "fail", unknown: "info" }

/** Times are as long as Jepsen's, which are in nanoseconds. */
const nanosOfTick = 100_000

const ednOf = <Input>(history: History<Input>, spell: Spell<Input>): string =>
  [
    // At one instant calls come first.
    ...history.map((operation) => ({ operation, at: operation.calledAt, type: "invoke" })),
    ...history.map((operation) => ({ operation, at: operation.returnedAt, type: types[operation.outcome._tag] })),
  ]
    .sort((one, other) => one.at - other.at)
    .map(
      ({ operation, at, type }, index) =>
        `{:type :${type}, ${spell(operation, type === "ok")}, :time ${at * nanosOfTick}, :process ${operation.process}, :index ${index}}\n`,
    )
    .join("")

export interface Checked {
  /** How large the file is. */
  readonly megabytes: number
  readonly rounds: readonly Cost[]
}

const checked = (text: string, rounds: number, ...flags: readonly string[]): Checked => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-"))
  try {
    const file = join(folder, "history.edn")
    writeFileSync(file, text)
    const costs = Array.from({ length: rounds }, () => costOf(["check", file, ...flags]))
    claim("checks that did not hold", costs.filter(({ code }) => code !== 0).length, 0)
    return { megabytes: text.length / 1e6, rounds: costs }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

export const largeRegister = (operations: number, rounds: number): Checked => {
  const text = ednOf(uniqueRegister(operations), ({ input, outcome }, isAnswered) => {
    const seen = isAnswered && outcome._tag === "ok" ? outcome.value : null
    return `:f :${input._tag}, :value ${input._tag === "write" ? input.value : (seen ?? "nil")}`
  })
  return checked(text, rounds)
}

/** Lists get as long as Elle lets them. */
const appendsOfKey = 256

export const largeLists = (transactions: number, rounds: number): Checked => {
  const spell = (step: MicroOperation, isAnswered: boolean): string =>
    step._tag === "append"
      ? `[:append ${step.key} ${step.element}]`
      : `[:r ${step.key} ${isAnswered ? `[${step.seen?.join(" ")}]` : "nil"}]`
  const text = ednOf(
    snapshotHistory(transactions, { keys: 200, appendsOfKey }),
    ({ input }, isAnswered) => `:f :txn, :value [${input.map((step) => spell(step, isAnswered)).join(" ")}]`,
  )
  return checked(text, rounds, "--level", "snapshot-isolation")
}
