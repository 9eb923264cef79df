/**
 * Checks small histories that are each easy to misinterpret in one way. They are in the subfolder `made` of
 * SNOWGLOBE_HISTORIES.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { alternativeVerdicts, checkRecording, parseRecording } from "#check"

const folder = process.env.SNOWGLOBE_HISTORIES
const where =
  folder === undefined ? "skipped, because SNOWGLOBE_HISTORIES is not set" : "in the folder of SNOWGLOBE_HISTORIES"

const checkFile = (file: string) => {
  const reading = Result.getOrThrow(parseRecording(readFileSync(join(folder ?? "", "made", file), "utf8")))
  const result = checkRecording(reading.recording, { unit: reading.unit })
  return { ...result, notes: alternativeVerdicts(reading, result) }
}

describe.skipIf(folder === undefined)(`the expected verdict (${where})`, () => {
  it.each<readonly [file: string, answer: object]>([
    ["01-long-fork-valid.edn", { model: "rw-register", verdict: "holds" }],
    ["02-causal-reverse-valid.edn", { model: "linearizable-set", verdict: "holds" }],
    ["03-bank-reads-valid.edn", { model: "bank", verdict: "holds" }],
    [
      "04-lost-write-nil.edn",
      { verdict: "violated", anomaly: "stale read", notes: ["If a read of nil says nothing, it would hold."] },
    ],
    [
      "05-fresh-key-cas-from-0.edn",
      {
        verdict: "violated",
        notes: ["If the register holds 0 at first (--model cas-register:0), it would hold."],
      },
    ],
    ["06-queue-ten-producers.edn", { verdict: "holds" }],
    ["07-unordered-queue.edn", { model: "unordered-queue", verdict: "holds" }],
    ["08-evidence-five-where-three-do.jsonl", { verdict: "violated", evidence: [{}, {}, {}] }],
    ["09-aborted-read-from-the-future.jsonl", { verdict: "violated", anomaly: "thin-air read" }],
    ["10-array.json", { model: "list-append", verdict: "holds", level: "strict-serializable" }],
    ["12-completions-only.edn", { verdict: "violated", anomaly: "G1c" }],
    ["13-history.txt", { model: "register", verdict: "holds" }],
    ["14-jepsen.log", { verdict: "violated", anomaly: "stale read" }],
    ["15-porcupine-operations.jsonl", { model: "key-value", verdict: "holds" }],
    ["11-rw-register-lost-update.edn", { verdict: "violated", anomaly: "lost-update" }],
    ["16-nothing-answered.edn", { verdict: "unknown" }],
    [
      "17-micro-operations-under-read-and-write.edn",
      { model: "list-append", verdict: "holds", level: "strict-serializable" },
    ],
  ])("for %s", (file, answer) => {
    expect(checkFile(file)).toMatchObject(answer)
  })
})
