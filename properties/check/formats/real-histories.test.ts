/**
 * Checks real histories with known verdicts. They belong to other projects and are not in this repository. The
 * environment variable SNOWGLOBE_HISTORIES names a folder with two files. VERDICTS.tsv lists each history, its model
 * and whether it is linearizable. list-append-cases.json has small transaction histories and the anomalies that Elle
 * finds in them.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { checkRecording, type IsolationLevel, parseRecording, type Recording, writeRecording } from "#check"

const folder = process.env.SNOWGLOBE_HISTORIES
const absent = folder === undefined
const where = absent ? "skipped, because SNOWGLOBE_HISTORIES is not set" : "in the folder of SNOWGLOBE_HISTORIES"
const textOf = (file: string): string => readFileSync(join(folder ?? "", file), "utf8")

const read = (text: string): Recording => Result.getOrThrow(parseRecording(text)).recording

/** The expected recording for each model name in VERDICTS.tsv. */
const models: Readonly<Record<string, object>> = {
  "cas-register(init nil)": { model: "cas-register", initial: null },
  // Knossos's histories start at 0, but none of them distinguishes that from nil.
  "cas-register init 0": { model: expect.stringMatching(/^(cas-)?register$/), initial: null },
  "mutex init free": { model: "mutex" },
  'kv get/put/append (init "")': { model: "key-value" },
}

const rows = absent ? [] : textOf("VERDICTS.tsv").trim().split("\n").slice(1)

describe.skipIf(absent)(`real histories (${where})`, () => {
  it("number more than 100", () => {
    expect(rows.length).toBeGreaterThan(100)
  })

  it.each(rows.map((row) => row.split("\t")))("%s (%s) is linearizable: %s", (file = "", model = "", valid) => {
    const recording = read(textOf(file))
    expect(recording).toMatchObject(models[model] ?? {})
    const { verdict, anomaly, evidence } = checkRecording(recording)
    expect(verdict).toBe(valid === "true" ? "holds" : "violated")
    expect({ anomaly: anomaly !== undefined, proved: evidence.length > 0 }).toEqual({
      anomaly: verdict === "violated",
      proved: verdict === "violated",
    })
    expect(checkRecording(read(writeRecording(recording))).verdict).toBe(verdict)
  })
})

interface Case {
  readonly name: string
  /** A process, an outcome and micro-operations: `0:ok:ax1ry12` appends 1 to x and reads [1 2] from y. */
  readonly txns: readonly string[]
  /** Whether all transactions are concurrent. */
  readonly conc?: boolean
  readonly level: IsolationLevel
}

const cases: readonly Case[] = absent ? [] : JSON.parse(textOf("list-append-cases.json")).cases

/** Formats a case as Jepsen EDN. Each concurrent transaction gets its own process. */
const formatCase = ({ txns, conc }: Case): string => {
  const events = txns.map((txn, place) => {
    const [process, type, micros = ""] = txn.split(":")
    const value = [...micros.matchAll(/([ar])([a-z])(\d*)/g)].map(([, f, key, digits = ""]) =>
      f === "a" ? `[:append ${key} ${digits}]` : `[:r ${key} ${digits === "" ? "nil" : `[${[...digits].join(" ")}]`}]`,
    )
    const of = `:process ${conc ? place : process}, :f :txn, :value [${value.join(" ")}]`
    return [`{:type :invoke, ${of}}`, `{:type :${type}, ${of}}`]
  })
  const order = conc ? [...events.map(([call]) => call), ...events.map(([, end]) => end)] : events.flat()
  return order.join("\n")
}

describe.skipIf(absent)(`transactions with anomalies (${where})`, () => {
  it.each(cases.map((each) => [each.name, each.level, each] as const))("%s violates %s", (_, level, each) => {
    const recording = read(formatCase(each))
    expect(recording.model).toBe("transactions")
    expect(checkRecording(recording, { level })).toMatchObject({ verdict: "violated", engine: "transactions" })
  })
})
