/**
 * Real histories with known verdicts, beside what Porcupine (Go) takes for the verdict alone. They belong to others: the
 * environment variable SNOWGLOBE_HISTORIES names their folder, and without it there are none. An operation is a history.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import * as Result from "effect/Result"
import { judgeRecording, parseRecording, type Recording } from "#check"
import { casRegister, checkLinearizable, keyValue } from "#consistency"
import { claim, type Workload } from "../measure.ts"

const read = (path: string): Recording => Result.getOrThrow(parseRecording(readFileSync(path, "utf8"))).recording

/** The verdict with its order or its evidence, checked again. */
const prove = (recording: Recording) => {
  if (recording.model === "key-value") return checkLinearizable(keyValue(), recording.history)
  if (recording.model === "cas-register") return checkLinearizable(casRegister(), recording.history)
  throw new Error(`Porcupine has no history of ${recording.model}`)
}

const judged = (
  name: string,
  recordings: readonly Recording[],
  judge: (recording: Recording) => { readonly verdict: string },
): Workload => {
  const verdicts = recordings.map((recording) => judgeRecording(recording).verdict)
  return {
    name,
    play: (size) => {
      for (let pass = 0; pass < size; pass++) {
        const wrong = recordings.filter((recording, nth) => judge(recording).verdict !== verdicts[nth])
        claim(`${name}: wrong verdicts`, wrong.length, 0)
      }
      return size * recordings.length
    },
  }
}

export interface RealHistories {
  readonly name: string
  readonly proved: Workload
  /** What Porcupine took for one, in microseconds: the median, warm, on the machine on which the budgets were set. */
  readonly porcupine: number
}

export const realHistories = (): readonly RealHistories[] => {
  const folder = join(process.env.SNOWGLOBE_HISTORIES ?? "", "porcupine")
  if (process.env.SNOWGLOBE_HISTORIES === undefined || !existsSync(folder)) return []
  const some = (name: string, files: readonly string[], porcupine: number): RealHistories => {
    const recordings = files.map((file) => read(join(folder, file)))
    return {
      name,
      proved: judged(name, recordings, prove),
      porcupine,
    }
  }
  const logs = readdirSync(join(folder, "jepsen")).map((name) => join("jepsen", name))
  const maps = Object.entries({ "c01-ok": 47, "c01-bad": 27, "c10-ok": 376, "c10-bad": 175 })
  return [
    some(`one of ${logs.length} logs of etcd`, logs, 3310),
    ...maps.map(([name, porcupine]) => some(name, [join("kv", `${name}.txt`)], porcupine)),
  ]
}
