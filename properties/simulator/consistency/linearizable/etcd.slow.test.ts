/**
 * Checks the histories that Jepsen recorded from etcd, whose verdicts are known from Porcupine's tests. They are not in this repository.
 * SNOWGLOBE_HISTORIES names a folder whose VERDICTS.tsv lists each file, its model and whether it is linearizable.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import {
  type CasRegisterInput,
  casRegister,
  checkLinearizable,
  type HistoryEntry,
  ok,
  unknown,
} from "#simulator/consistency"

const folder = process.env.SNOWGLOBE_HISTORIES
const linesOf = (file: string): readonly string[] =>
  readFileSync(join(folder ?? "", file), "utf8")
    .trim()
    .split("\n")

/** Parses lines such as `INFO jepsen.util - 3 :invoke :cas [1 4]`. The line number is the time. */
const parse = (lines: readonly string[]): readonly HistoryEntry<CasRegisterInput>[] => {
  const history: HistoryEntry<CasRegisterInput>[] = []
  /** The index in `history` of each process's latest call. */
  const latest = new Map<string, number>()
  for (const [time, line] of lines.entries()) {
    const [, process, type, _tag, values = ""] = / - (\d+)\s+:(\w+)\s+:(read|write|cas)\s+(.*)/.exec(line) ?? []
    if (process === undefined) throw new Error(`Line ${time + 1} is not an event: ${line}`)
    const numbers = values.match(/\d+/g)?.map(Number) ?? []
    const value = numbers.at(-1) ?? null
    if (type === "invoke") {
      const input = { _tag, value, expected: numbers[0] } as CasRegisterInput
      const outcome = unknown("timed out")
      latest.set(process, history.length)
      history.push({ id: `${time}`, process, calledAt: time, returnedAt: Number.POSITIVE_INFINITY, input, outcome })
    } else if (values !== ":timed-out") {
      const index = latest.get(process) as number
      const outcome = ok(_tag === "cas" ? type === "ok" : value)
      history[index] = { ...(history[index] as HistoryEntry<CasRegisterInput>), returnedAt: time, outcome }
    }
  }
  return history
}

describe.skipIf(folder === undefined)("the histories of etcd in the folder SNOWGLOBE_HISTORIES", () => {
  const rows = (folder === undefined ? [] : linesOf("VERDICTS.tsv")).filter((row) => /\/etcd_\d+\.log\t/.test(row))

  it("number 52", () => {
    expect(rows).toHaveLength(52)
  })

  it.each(rows.map((row) => row.split("\t")))("%s (%s) is linearizable: %s", (file = "", _model, isValid) => {
    const { verdict } = checkLinearizable(casRegister(), parse(linesOf(file)))
    expect(verdict).toBe(isValid === "true" ? "holds" : "violated")
  })
})
