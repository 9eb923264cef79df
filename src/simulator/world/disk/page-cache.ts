/**
 * The page cache of one file. A file has cached contents, which programs read, and durable contents, which survive a power loss.
 *
 * The difference is an ordered list of pending changes. A sync applies them to the durable contents, and a power loss decides which
 * unsynced ones survive. File names are in directory-tree.ts.
 */
import { uniformBelow } from "#simulator/kernel"

/** Which unsynced changes survive a power loss: none (`lost`), a prefix (`torn`), random sectors (`scattered`) or all (`kept`). */
export type PowerLoss = "lost" | "torn" | "scattered" | "kept"

/** The unit that a disk writes atomically. */
export const sectorBytes = 512

/** Returns 32 random bits for the next decision in a power loss. */
export type NextRandom = () => number

/** Counts the outcomes of unsynced changes in a power loss. */
export class LossReport {
  lost = 0
  torn = 0
  kept = 0
  /** The paths with a lost or torn change. */
  readonly paths = new Set<string>()

  count(outcome: "lost" | "torn" | "kept", ...paths: readonly string[]): void {
    this[outcome]++
    if (outcome !== "kept") for (const path of paths) this.paths.add(path)
  }
}

/** A byte buffer that grows by doubling. Bytes past `length` are zero, so a hole reads as zeros. */
class Bytes {
  #buffer = new Uint8Array(0)
  length = 0

  #reserve(length: number): void {
    if (length <= this.#buffer.length) return
    const grown = new Uint8Array(Math.max(length, this.#buffer.length * 2, 256))
    grown.set(this.#buffer.subarray(0, this.length))
    this.#buffer = grown
  }

  write(offset: number, bytes: Uint8Array): void {
    const end = offset + bytes.length
    this.#reserve(end)
    this.#buffer.set(bytes, offset)
    if (end > this.length) this.length = end
  }

  resize(length: number): void {
    if (length < this.length) this.#buffer.fill(0, length, this.length)
    this.#reserve(length)
    this.length = length
  }

  flip(offset: number, mask: number): void {
    this.#buffer[offset] = (this.#buffer[offset] ?? 0) ^ mask
  }

  /** A copy of the bytes in [from, to). */
  read(from = 0, to = this.length): Uint8Array {
    return this.#buffer.slice(from, Math.min(to, this.length))
  }

  copy(): Bytes {
    const copy = new Bytes()
    copy.write(0, this.#buffer.subarray(0, this.length))
    return copy
  }
}

/** A write at an offset. Without `bytes`, it truncates or extends the file to that offset. */
interface Change {
  readonly at: number
  readonly bytes: Uint8Array | undefined
}

const apply = (bytes: Bytes, change: Change): void =>
  change.bytes === undefined ? bytes.resize(change.at) : bytes.write(change.at, change.bytes)

/** The metadata of a file or directory. Times are in microseconds. */
export class Attributes {
  readonly number: number
  mode: number
  readonly born: number
  modified: number
  accessed: number

  constructor(number: number, mode: number, now: number) {
    this.number = number
    this.mode = mode
    this.born = now
    this.modified = now
    this.accessed = now
  }
}

/** The contents of a file, independent of its name. */
export class Inode extends Attributes {
  #cached = new Bytes()
  readonly #durable = new Bytes()
  #pending: Change[] = []
  #flushed = 0

  get length(): number {
    return this.#cached.length
  }

  get durableLength(): number {
    return this.#durable.length
  }

  get pending(): number {
    return this.#pending.length
  }

  get pendingBytes(): number {
    return this.#pending.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0)
  }

  /** The total number of changes so far. A sync records it when it starts, and passes it to `flush`. */
  get changes(): number {
    return this.#flushed + this.#pending.length
  }

  cached(from?: number, to?: number): Uint8Array {
    return this.#cached.read(from, to)
  }

  durable(): Uint8Array {
    return this.#durable.read()
  }

  /** Gives a new file the contents that the machine came with. They are durable, and count as no change. */
  install(bytes: Uint8Array): void {
    this.#durable.write(0, bytes)
    this.#cached.write(0, bytes)
  }

  /** Takes ownership of `bytes`, so the caller must pass a copy. */
  write(at: number, bytes: Uint8Array): void {
    this.#change({ at, bytes })
  }

  resize(at: number): void {
    if (at !== this.length) this.#change({ at, bytes: undefined })
  }

  #change(change: Change): void {
    apply(this.#cached, change)
    this.#pending.push(change)
  }

  /** Makes the first `mark` changes durable. Returns the number of bytes written. */
  flush(mark: number): number {
    const flushed = this.#pending.splice(0, Math.max(0, mark - this.#flushed))
    this.#flushed += flushed.length
    let bytes = 0
    for (const change of flushed) {
      apply(this.#durable, change)
      bytes += change.bytes?.length ?? 0
    }
    return bytes
  }

  /** Flips bits of a durable byte, and of its cached copy unless an unsynced change has replaced that. */
  flip(offset: number, mask: number): void {
    this.#durable.flip(offset, mask)
    const changed = this.#pending.some(({ at, bytes }) =>
      bytes === undefined ? at <= offset : at <= offset && offset < at + bytes.length,
    )
    if (!changed) this.#cached.flip(offset, mask)
  }

  /** If `isOrdered` is true, only overwrites can be scattered, and a journal has already applied the truncations that survive. */
  powerLoss(mode: PowerLoss, isOrdered: boolean, random: NextRandom, path: string, report: LossReport): void {
    const pending = this.#pending
    if (pending.length === 0) return
    const truncation = isOrdered ? pending.findIndex(({ bytes }) => bytes === undefined) : -1
    const possible = truncation < 0 ? pending.length : truncation
    const isTorn = mode === "torn" || (isOrdered && mode === "scattered")
    const tornAt = isTorn ? uniformBelow(random(), possible + 1) : 0
    const keptCount = mode === "kept" ? pending.length : tornAt
    const allocated = this.#durable.length
    pending.forEach((change, i) => {
      const isUnordered = !isOrdered || (i < possible && change.at + (change.bytes?.length ?? 0) <= allocated)
      if (mode === "scattered" && isUnordered) report.count(this.#scatter(change, random), path)
      else if (i < keptCount) report.count(this.#keep(change), path)
      else if (i === keptCount && isTorn) report.count(this.#tear(change, random), path)
      else report.count("lost", path)
    })
    this.#pending = []
    this.#flushed += pending.length
    this.#cached = this.#durable.copy()
  }

  #keep(change: Change): "kept" {
    apply(this.#durable, change)
    return "kept"
  }

  #tear({ at, bytes }: Change, random: NextRandom): "lost" | "torn" {
    const left = bytes === undefined ? 0 : uniformBelow(random(), bytes.length)
    if (bytes === undefined || left === 0) return "lost"
    this.#durable.write(at, bytes.subarray(0, left))
    return "torn"
  }

  #scatter({ at, bytes }: Change, random: NextRandom): "lost" | "torn" | "kept" {
    if (bytes === undefined) return uniformBelow(random(), 2) === 0 ? "lost" : this.#keep({ at, bytes })
    let kept = 0
    for (let from = 0; from < bytes.length; ) {
      const to = Math.min(bytes.length, from + sectorBytes - ((at + from) % sectorBytes))
      if (uniformBelow(random(), 2) === 1) {
        this.#durable.write(at + from, bytes.subarray(from, to))
        kept += to - from
      }
      from = to
    }
    if (kept === 0) return "lost"
    return kept < bytes.length ? "torn" : "kept"
  }
}
