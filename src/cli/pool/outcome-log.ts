/**
 * The file through which workers share the outcomes of shrink candidates. A worker cannot receive messages while it shrinks, but it can
 * read a file. Each line is a claim or an outcome. The first claim of a candidate wins.
 *
 * A line can be lost or damaged if the disk is full, or if appends are not atomic, as on NFS. That costs only time, because a worker that
 * gets no outcome runs the candidate itself.
 */
import { hash } from "node:crypto"
import { readSync, writeSync } from "node:fs"
import { StringDecoder } from "node:string_decoder"
import type { CandidateOutcome, SharedOutcomes } from "#search"
import { isRunning } from "../process/events.ts"

type Line = readonly [id: string, pid: number, outcome?: CandidateOutcome]

const idOf = (key: string): string => hash("sha256", key, "base64")

const parseLine = (text: string): readonly Line[] => {
  try {
    return [JSON.parse(text)]
  } catch {
    return []
  }
}

/** How long a worker waits for an outcome, whose line may have been lost, in real milliseconds. */
const maxWaitMillis = 10_000

const sleeper = new Int32Array(new SharedArrayBuffer(4))

/** One worker's view of the log. */
export class OutcomeLog implements SharedOutcomes {
  readonly #descriptor: number
  readonly #owners = new Map<string, number>()
  readonly #outcomes = new Map<string, CandidateOutcome>()
  readonly #buffer = Buffer.alloc(65_536)
  readonly #decoder = new StringDecoder()
  readonly #parent = process.ppid
  #position = 0
  #partialLine = ""

  constructor(descriptor: number) {
    this.#descriptor = descriptor
  }

  claim(key: string): boolean {
    const id = idOf(key)
    if (!this.#owners.has(id)) this.#append([id, process.pid])
    this.#read()
    return (this.#owners.get(id) ?? process.pid) === process.pid
  }

  publish(key: string, outcome: CandidateOutcome): void {
    this.#append([idOf(key), process.pid, outcome])
  }

  get(key: string): CandidateOutcome | undefined {
    this.#read()
    return this.#outcomes.get(idOf(key))
  }

  wait(key: string, millis = maxWaitMillis): CandidateOutcome | undefined {
    const owner = this.#owners.get(idOf(key))
    // After the parent's death, a dead owner may stay a zombie, which looks like a running process.
    const canPublish = () => owner !== undefined && isRunning(owner) && process.ppid === this.#parent
    const deadline = performance.now() + millis
    while (this.get(key) === undefined && canPublish() && performance.now() < deadline) Atomics.wait(sleeper, 0, 0, 1)
    return this.get(key)
  }

  #append(line: Line): void {
    try {
      writeSync(this.#descriptor, `${JSON.stringify(line)}\n`)
    } catch {
      // The other workers do without this line.
    }
  }

  #read(): void {
    for (;;) {
      const length = readSync(this.#descriptor, this.#buffer, { position: this.#position })
      if (length === 0) return
      this.#position += length
      const lines = (this.#partialLine + this.#decoder.write(this.#buffer.subarray(0, length))).split("\n")
      this.#partialLine = lines.pop() ?? ""
      for (const [id, pid, outcome] of lines.flatMap(parseLine)) {
        if (outcome !== undefined) this.#outcomes.set(id, outcome)
        else if (!this.#owners.has(id)) this.#owners.set(id, pid)
      }
    }
  }
}
